import java.io.FileWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.log4j.Hierarchy;
import org.apache.log4j.Layout;
import org.apache.log4j.Level;
import org.apache.log4j.LogManager;
import org.apache.log4j.Logger;
import org.apache.log4j.PatternLayout;
import org.apache.log4j.spi.LoggingEvent;
import org.apache.log4j.spi.RootLogger;

/** Writes the log of each server to SERVER.log, and makes any log statement a place to hold a thread. */
final class Logs {
  private record Hook(String server, String text, Consumer<String> action) {}

  private static final Pattern SERVER = Pattern.compile("(omNode|node)-\\d");
  private static final Layout LAYOUT = new PatternLayout("%d{ISO8601} [%t] %p %c: %m%n");
  private static final List<Hook> hooks = new CopyOnWriteArrayList<>();
  private static final ThreadLocal<String> current = ThreadLocal.withInitial(() -> "other");

  /** Must be called before anything logs. The files have level INFO; hooks also see DEBUG of three classes. */
  static void install() {
    // Not an appender: log4j calls those under a lock, so one waiting thread would stop all servers.
    Hierarchy loggers = new Hierarchy(new RootLogger(Level.INFO)) {
      @Override
      public Logger getLogger(String name) {
        return getLogger(name, n -> new Logger(n) {
          @Override
          public void callAppenders(LoggingEvent e) {
            handle(e);
          }
        });
      }
    };
    loggers.getLogger("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker").setLevel(Level.DEBUG);
    loggers.getLogger("org.apache.ratis.server.RaftServer$Division").setLevel(Level.DEBUG);
    loggers.getLogger("org.apache.ratis.grpc.server.GrpcLogAppender").setLevel(Level.DEBUG);
    LogManager.setRepositorySelector(() -> loggers, null);
  }

  /** Passes each message of a server that contains a text to an action, on the thread that logs it. */
  static void at(String server, String text, Consumer<String> action) {
    hooks.add(new Hook(server, text, action));
  }

  private static void handle(LoggingEvent e) {
    String message = String.valueOf(e.getRenderedMessage());
    Matcher inThread = SERVER.matcher(e.getThreadName()), inMessage = SERVER.matcher(message);
    if (inThread.find()) {
      current.set(inThread.group());
    } else if (inMessage.lookingAt()) {
      current.set(inMessage.group());
    } else if (e.getThreadName().equals("main")) {
      current.remove();
    }
    String server = current.get(); // a thread of a pool works for the server that it named last
    if (e.getLevel().isGreaterOrEqual(Level.INFO)) {
      write(server, e);
    }
    for (Hook h : hooks) {
      if (h.server.equals(server) && message.contains(h.text)) {
        h.action.accept(message);
      }
    }
  }

  private static synchronized void write(String server, LoggingEvent e) {
    String stack = e.getThrowableStrRep() == null ? "" : String.join("\n", e.getThrowableStrRep()) + "\n";
    try (var out = new FileWriter(server + ".log", StandardCharsets.UTF_8, true)) { // a channel would close at an interrupt
      out.write(LAYOUT.format(e) + stack);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
