import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;

/** Three servers of a Raft group in this JVM, which talk gRPC on loopback. */
abstract class Cluster {
  /** Texts that the installing thread logs before the download, before it replaces the DB, and at its end. */
  record Installer(String download, String replace, String finish) {}

  /** Starts the servers with some properties of Ratis, and returns their ids. */
  abstract List<String> create(Map<String, String> properties) throws Exception;

  /** Starts a stopped server from its configuration and its disk. */
  abstract void boot(String id) throws Exception;

  abstract void halt(String id) throws Exception;

  abstract Division server(String id) throws Exception;

  /** Adds one entry to the log, and returns when it is committed. */
  abstract void write() throws Exception;

  /** Returns the index of the last transaction in a server's DB. */
  abstract long dbIndex(String id) throws Exception;

  abstract Installer installer();

  /** Breaks the connections to a server. */
  void cut(String id) throws Exception {
    throw new UnsupportedOperationException("this cluster cannot break connections");
  }

  /** Deletes all files of a stopped server. */
  void erase(String id) throws Exception {
    throw new UnsupportedOperationException("this cluster cannot erase a server");
  }

  RaftLog log(String id) throws Exception {
    return server(id).getRaftLog();
  }

  /** Returns the SegmentedRaftLog itself, even if its calls are intercepted. */
  Object segmentedLog(String id) throws Exception {
    return Reflect.target(log(id));
  }

  /** Returns the appliedIndex of the StateMachineUpdater. */
  long applied(String id) throws Exception {
    return Reflect.call(Reflect.get(server(id), "state.stateMachineUpdater.value.appliedIndex"), "get");
  }

  File logDirectory(String id) throws Exception {
    return server(id).getRaftStorage().getStorageDir().getCurrentDir();
  }

  /** Takes a snapshot and purges the closed segments that end below an index. It does not wait for the log worker. */
  void snapshotAndPurge(String id, long first) throws Exception {
    Division d = server(id);
    long before = log(id).getStartIndex();
    Reflect.set(segmentedLog(id), "purgePreservation", log(id).getNextIndex() - first);
    d.getRaftServer().snapshotManagement(
        SnapshotManagementRequest.newCreate(ClientId.randomId(), d.getId(), d.getGroup().getGroupId(), 1, 60_000));
    Gate.await(id + " to purge", () -> log(id).getStartIndex() != before);
  }

  void transfer(String from, String to) throws Exception {
    Division d = server(from);
    d.getRaftServer().transferLeadership(new TransferLeadershipRequest(
        ClientId.randomId(), d.getId(), d.getGroup().getGroupId(), 1, RaftPeerId.valueOf(to), 60_000));
    Gate.await(to + " to lead", () -> server(to).getInfo().isLeaderReady());
  }

  void start(String id) throws Exception {
    as(id, () -> {
      boot(id);
      return null;
    });
  }

  void stop(String id) throws Exception {
    as(id, () -> {
      halt(id);
      return null;
    });
  }

  /** Runs a step so that its messages go to the log of a server. */
  private static void as(String id, Callable<Void> step) throws Exception {
    Thread.currentThread().setName(id + "-main");
    try {
      step.call();
    } finally {
      Thread.currentThread().setName("main");
    }
  }
}
