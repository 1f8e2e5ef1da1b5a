import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;

/** A TCP relay in front of a server, so that a test can break its connections. */
final class Relay {
  private final ServerSocket front = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
  private final Queue<Socket> connections = new ConcurrentLinkedQueue<>();
  private volatile int port;

  Relay() throws IOException {
    spawn(() -> {
      while (true) {
        Socket in = front.accept();
        connections.add(in);
        spawn(() -> serve(in));
      }
    });
  }

  String address() {
    return "127.0.0.1:" + front.getLocalPort();
  }

  void forwardTo(int port) {
    this.port = port;
  }

  void cut() throws IOException {
    for (int n = connections.size(); n > 0; n--) {
      connections.remove().close();
    }
  }

  private long serve(Socket in) throws IOException {
    try (in; Socket out = new Socket(front.getInetAddress(), port)) {
      spawn(() -> copy(out, in));
      return copy(in, out);
    }
  }

  private static long copy(Socket from, Socket to) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      return from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  /** Runs a task that ends, with an exception that nobody needs, when its socket is closed. */
  private static void spawn(Callable<?> task) {
    new Thread(new FutureTask<>(task), "relay").start();
  }
}
