import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Shows that Ratis can lose a write after its client got success (finding-24).
 *
 * <p>An entry that waits in a follower's append chain is not in its log, so it does not count when
 * the follower votes. After the vote, appendEntriesAsync still acknowledges the entry to the old
 * leader, with the old term.
 *
 * <p>With the argument "control", the follower's flush ends before the vote instead of after it.
 */
public class StaleAck {
  public static void main(String[] args) {
    Group.run(args, List.of("L1", "L2", "F"), StaleAck::run);
  }

  static void run(Group group, boolean control) throws Exception {
    // A leader steps down after timeout.max without replies. The bug needs L1 to lead until F has
    // voted and flushed, so a long timeout makes that race repeatable.
    Server l2 = group.start("L2", timeouts("2s"));
    Server f = group.start("F", timeouts("2s"));
    Server l1 = group.start("L1", timeouts("600s"));
    group.deliverOnly(request -> request.isFrom(l1));
    group.awaitLeader(l1);
    group.write(l1, "first").get();
    Group.await("F applies \"first\"", () -> f.applied.contains("first"));

    System.out.println("F's disk stalls.");
    f.stallDisk();
    group.write(l1, "second").get();
    Group.await("F appends \"second\"", () -> f.hasInLog("second"));

    System.out.println("L1 reaches only F.");
    group.deliverOnly(request -> request.isFrom(l1) && request.isTo(f));
    CompletableFuture<?> reply = group.write(l1, "contested");
    Group.await("F accepts \"contested\"", () -> f.hasAccepted("contested"));
    if (control) {
      f.resumeDisk();
      Group.await("F appends \"contested\"", () -> f.hasInLog("contested"));
    }

    // L2's entries are held back, since they would run into another bug: see Diverge.
    System.out.println("L1 reaches nobody, and L2 asks F for its vote.");
    group.deliverOnly(request -> request.isFrom(l2) && request.isTo(f) && request.isVote());
    Group.awaitOrGiveUp(() -> l2.hasLed() || f.hasInLog("contested"));
    System.out.println(l2.hasLed() ? "L2 is elected." : "L2 is not elected.");

    System.out.println("F's disk works. Its replies still reach L1.");
    f.resumeDisk();
    reply.get();

    System.out.println("L2 and F go on without L1.");
    group.deliverOnly(request -> !request.isFrom(l1) && !request.isTo(l1));
    Server leader;
    do { // on a busy machine, the leader may change again
      leader = group.awaitLeader(l2, f);
    } while (!group.write(leader, "last").get());
    group.report(leader);
  }

  static Map<String, String> timeouts(String max) {
    return Map.of(
        "raft.server.rpc.timeout.min", "1s",
        "raft.server.rpc.timeout.max", max,
        "raft.server.rpc.request.timeout", "600s");
  }
}
