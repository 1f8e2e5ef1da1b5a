import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** The state machine of a server. It records the writes that it applies, and can stall a flush. */
class Server extends BaseStateMachine {
  final String name;
  final List<String> applied = new CopyOnWriteArrayList<>();
  /** The AppendEntries requests that have passed this server's checks, as text. */
  final List<String> accepted = new CopyOnWriteArrayList<>();
  RaftServer.Division division;
  private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);
  private volatile boolean hasLed;

  Server(String name) {
    this.name = name;
  }

  /** The log worker waits for the result in each flush. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    return disk;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    applied.add(text(transaction.getLogEntry()));
    return super.applyTransaction(transaction);
  }

  void stallDisk() {
    disk = new CompletableFuture<>();
  }

  void resumeDisk() {
    disk.complete(null);
  }

  boolean hasAccepted(String write) {
    return accepted.stream().anyMatch(request -> request.contains(write));
  }

  boolean hasInLog(String write) throws IOException {
    return writesInLog().contains(write);
  }

  List<String> writesInLog() throws IOException {
    List<String> writes = new ArrayList<>();
    for (long index = 0; index < log().getNextIndex(); index++) {
      LogEntryProto entry = log().get(index);
      if (entry != null && entry.hasStateMachineLogEntry()) {
        writes.add(text(entry));
      }
    }
    return writes;
  }

  /** Reports whether this or an earlier call has found the server to be the leader. */
  boolean hasLed() {
    hasLed |= division.getInfo().isLeader();
    return hasLed;
  }

  boolean leadsInOrAfter(long term) {
    return division.getInfo().isLeader() && term() >= term;
  }

  boolean isReadyLeader() {
    return division.getInfo().isLeaderReady();
  }

  boolean isCandidate() {
    return division.getInfo().isCandidate();
  }

  boolean follows(Server leader) {
    return leader.division.getId().equals(division.getInfo().getLeaderId());
  }

  /** Returns when the server became a follower, a candidate or the leader. */
  Instant roleStart() {
    return Instant.now().minusMillis(division.getInfo().getRoleInfoProto().getRoleElapsedTimeMs());
  }

  /** Returns how long a pre-vote lasts at least, if it gets no reply. */
  Duration preVoteTimeout() {
    RaftProperties properties = division.getRaftServer().getProperties();
    long request = Rpc.requestTimeout(properties).toLong(TimeUnit.MILLISECONDS);
    long election = Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS);
    return Duration.ofMillis(Math.min(request, election));
  }

  RaftLog log() {
    return division.getRaftLog();
  }

  long term() {
    return division.getInfo().getCurrentTerm();
  }

  boolean hasAppliedAllCommitted() {
    long commitIndex = log().getLastCommittedIndex();
    return division.getInfo().getLastAppliedIndex() >= commitIndex;
  }

  private static String text(LogEntryProto entry) {
    return entry.getStateMachineLogEntry().getLogData().toStringUtf8();
  }
}
