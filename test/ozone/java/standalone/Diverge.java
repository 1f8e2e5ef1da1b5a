import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Shows that a Ratis follower can apply a write that was never committed, and acknowledge a write
 * that it never appends (finding-22).
 *
 * <p>NavigableIndices.append takes a request for a duplicate if a request with the same first index
 * waits in the append chain. It compares neither the terms nor the last indices. appendEntriesAsync
 * then drops the request, but replies SUCCESS and advances commitIndex.
 *
 * <p>With the argument "control", the old leader's last request does not reach the follower.
 */
public class Diverge {
  /** The election timeouts of Ozone. */
  static final Map<String, String> TIMEOUTS = Map.of(
      "raft.server.rpc.timeout.min", "5000ms",
      "raft.server.rpc.timeout.max", "5200ms");

  public static void main(String[] args) {
    Group.run(args, List.of("L1", "L2", "F"), Diverge::run);
  }

  static void run(Group group, boolean control) throws Exception {
    Server l2 = group.start("L2", TIMEOUTS);
    Server f = group.start("F", TIMEOUTS);
    Server l1 = group.start("L1", TIMEOUTS);
    group.deliverOnly(request -> request.isFrom(l1));
    group.awaitLeader(l1);
    group.write(l1, "first").get();
    Group.await("F applies \"first\"", () -> f.applied.contains("first"));

    System.out.println("F's disk stalls.");
    f.stallDisk();
    group.write(l1, "second").get();
    Group.await("F appends \"second\"", () -> f.hasInLog("second"));

    System.out.println(control ? "L1 reaches nobody." : "L1 reaches only F.");
    group.deliverOnly(request -> request.isFrom(l1) && request.isTo(f) && !control);
    group.write(l1, "abandoned");
    Group.await("L1 appends \"abandoned\"", () -> l1.hasInLog("abandoned"));
    if (!control) {
      Group.await("F accepts \"abandoned\"", () -> f.hasAccepted("abandoned"));
    }

    System.out.println("L2 asks for votes. Only its requests arrive.");
    group.deliverOnly(request -> request.isFrom(l2));
    Group.awaitOrGiveUp(() -> l2.hasLed() || f.hasInLog("abandoned"));
    CompletableFuture<?> reply = CompletableFuture.completedFuture(null);
    if (l2.hasLed()) {
      // L2 commits its first entry with L1, at the index of "abandoned". Its requests to F time
      // out, so it sends that entry again, together with "contested".
      group.awaitLeader(l2);
      System.out.println("L2 reaches only F.");
      group.deliverOnly(request -> request.isFrom(l2) && request.isTo(f));
      reply = group.write(l2, "contested");
      Group.await("F accepts \"contested\"", () -> f.hasAccepted("contested"));
    }

    System.out.println("L2 reaches nobody. F's disk works, and its replies still reach L2.");
    group.deliverOnly(request -> false);
    f.resumeDisk();
    reply.get();

    System.out.println("L1 and F go on without L2.");
    long term = l2.term();
    group.deliverOnly(request -> !request.isFrom(l2) && !request.isTo(l2));
    Group.await("L1 or F leads", () -> l1.leadsInOrAfter(term) || f.leadsInOrAfter(term));
    group.report(l1.leadsInOrAfter(term) ? l1 : f);
  }
}
