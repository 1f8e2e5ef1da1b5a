import java.util.List;
import java.util.Map;

/**
 * Shows that a heartbeat can make a Ratis follower apply a write that was never committed
 * (finding-27).
 *
 * <p>checkInconsistentAppendEntries accepts a heartbeat whose previous entry only waits in the
 * append chain. The heartbeat then advances commitIndex to that index, although the follower's log
 * still has an old leader's entry there.
 *
 * <p>With the argument "control", the follower's flush ends before the election.
 */
public class EarlyCommit {
  static final Map<String, String> TIMEOUTS = Diverge.TIMEOUTS;

  public static void main(String[] args) {
    // L1 and F have the old entry, so L2 needs the votes of two further servers.
    Group.run(args, List.of("L1", "L2", "F", "V1", "V2"), EarlyCommit::run);
  }

  static void run(Group group, boolean control) throws Exception {
    Server l2 = group.start("L2", TIMEOUTS);
    Server f = group.start("F", TIMEOUTS);
    group.start("V1", TIMEOUTS);
    group.start("V2", TIMEOUTS);
    Server l1 = group.start("L1", TIMEOUTS);
    group.deliverOnly(request -> request.isFrom(l1));
    group.awaitLeader(l1);
    group.write(l1, "first").get();
    Group.await("F applies \"first\"", () -> f.applied.contains("first"));
    Group.await("L2 applies \"first\"", () -> l2.applied.contains("first"));

    System.out.println("L1 reaches only F.");
    group.deliverOnly(request -> request.isFrom(l1) && request.isTo(f));
    long index = f.log().getNextIndex();
    group.write(l1, "abandoned");
    Group.await("F flushes \"abandoned\"", () -> f.log().getFlushIndex() >= index);

    System.out.println("F's disk stalls.");
    f.stallDisk();
    group.write(l1, "unflushed");
    Group.await("F appends \"unflushed\"", () -> f.hasInLog("unflushed"));
    if (control) {
      f.resumeDisk();
    }

    // L2 commits its first entry without F, at the index of "abandoned". Its request to F waits
    // behind the flush and times out. The next heartbeat names that entry as its previous one.
    System.out.println("L2 asks for votes. Only its requests arrive.");
    group.deliverOnly(request -> request.isFrom(l2));
    group.awaitLeader(l2);
    Group.awaitOrGiveUp(() -> f.log().getLastCommittedIndex() >= index);

    // A further entry for F would run into another bug: see Diverge.
    System.out.println("L2 goes on without F.");
    group.deliverOnly(request -> request.isFrom(l2) && !request.isTo(f));
    group.write(l2, "last").get();
    group.report(l2);
  }
}
