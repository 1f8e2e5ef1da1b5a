import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.TimeDuration;

/** Three Ratis servers, configured like Ozone Manager, with a {@link Database} as their state machine. */
final class RatisCluster extends Cluster {
  private final Map<String, RaftServer> servers = new ConcurrentHashMap<>();
  private final Map<String, Relay> relays = new ConcurrentHashMap<>();
  private final RaftProperties properties = new RaftProperties();
  private RaftGroup group;
  private RaftClient client;

  public static void main(String[] args) throws Exception {
    Replay.serve(RatisCluster::new);
  }

  @Override
  List<String> create(Map<String, String> more) throws Exception {
    Map.of("raft.server.log.appender.install.snapshot.enabled", "false", "raft.server.log.purge.upto.snapshot.index", "true",
        "raft.server.log.log-metadata.enabled", "false", "raft.grpc.server.host", "127.0.0.1",
        "raft.client.rpc.request.timeout", "600s").forEach(properties::set);
    more.forEach(properties::set);
    List<String> ids = List.of("node-1", "node-2", "node-3");
    List<RaftPeer> peers = new ArrayList<>();
    for (String id : ids) {
      relays.put(id, new Relay());
      peers.add(RaftPeer.newBuilder().setId(id).setAddress(relays.get(id).address()).build());
    }
    group = RaftGroup.valueOf(RaftGroupId.randomId(), peers);
    for (String id : ids) {
      start(id);
    }
    client = RaftClient.newBuilder().setProperties(properties).setRaftGroup(group)
        .setRetryPolicy(RetryPolicies.retryForeverWithSleep(TimeDuration.valueOf(100, TimeUnit.MILLISECONDS))).build();
    return ids;
  }

  @Override
  void boot(String id) throws Exception {
    RaftProperties own = new RaftProperties(properties);
    own.set("raft.server.storage.dir", Path.of(id).toAbsolutePath().toString());
    RaftServer server = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf(id)).setGroup(group).setProperties(own)
        .setOption(StartupOption.RECOVER).setStateMachine(new Database(Path.of(id + ".db"), this)).build();
    servers.put(id, server);
    server.start();
    relays.get(id).forwardTo(server.getServerRpc().getInetSocketAddress().getPort());
  }

  @Override
  void halt(String id) throws IOException {
    servers.get(id).close();
  }

  @Override
  void erase(String id) throws IOException {
    FileUtils.deleteFully(Path.of(id));
    FileUtils.deleteFully(Path.of(id + ".db"));
  }

  @Override
  RaftServer.Division server(String id) throws IOException {
    return servers.get(id).getDivision(group.getGroupId());
  }

  @Override
  void write() throws IOException {
    if (!client.io().send(Message.valueOf("write")).isSuccess()) {
      throw new IOException("a write has failed");
    }
  }

  @Override
  long dbIndex(String id) throws IOException {
    return database(id).last().getIndex();
  }

  Database database(String id) throws IOException {
    return (Database) server(id).getStateMachine();
  }

  @Override
  Installer installer() {
    return Database.INSTALLER;
  }

  @Override
  void cut(String id) throws IOException {
    relays.get(id).cut();
  }
}
