import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.util.ExitUtils;

/** A cluster in which no thread is held. One follower has a slow disk, and the servers take snapshots on their own. */
final class SlowFlushes implements Protocol.Subject {
  private final Cluster cluster;
  private final List<String> followers = new ArrayList<>();
  private int writes;

  SlowFlushes(Cluster cluster) throws Exception {
    this.cluster = cluster;
    List<String> ids = cluster.create(Map.of(
        "raft.server.snapshot.auto.trigger.threshold", "100", "raft.server.log.purge.gap", "1",
        "raft.server.log.segment.size.max", "4KB", "raft.server.log.preallocated.size", "4KB",
        "raft.server.rpc.timeout.min", "5s", "raft.server.rpc.timeout.max", "6s"));
    cluster.write();
    for (String id : ids) {
      if (!cluster.server(id).getInfo().isLeader()) {
        followers.add(id);
      }
    }
  }

  /** Write(millis, n) delays each flush of one follower, and writes n times or until a server terminates. */
  @Override
  public void perform(String action, String[] args) throws Exception {
    long delay = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[0]));
    Logs.at(followers.get(0), ": flush ", message -> LockSupport.parkNanos(delay));
    for (; writes < Integer.parseInt(args[1]) && !ExitUtils.isTerminated(); writes++) {
      cluster.write();
    }
  }

  @Override
  public void describe(Map<String, Object> fields) {
    fields.put("Writes", writes);
    fields.put("Outcome", ExitUtils.isTerminated() ? "terminated" : "running");
    fields.put("Exit", ExitUtils.isTerminated() ? ExitUtils.getFirstExitException().getCause() : "");
  }

  @Override
  public void close() {
    throw new IllegalStateException("a JVM serves one cluster");
  }
}
