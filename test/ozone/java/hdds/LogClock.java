import org.apache.log4j.PatternLayout;
import org.apache.log4j.spi.LoggingEvent;
import org.apache.logging.log4j.core.util.Clock;

/** Stamps the lines of the log and the audit log with the time of the spec, if a test lets that pass faster. */
public class LogClock extends PatternLayout implements Clock {
  private static volatile long ahead; // milliseconds

  static void advance(long millis) {
    ahead += millis;
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis() + ahead;
  }

  @Override
  public String format(LoggingEvent e) {
    return super.format(new LoggingEvent(e.getFQNOfLoggerClass(), e.getLogger(), e.getTimeStamp() + ahead, e.getLevel(),
        e.getMessage(), null));
  }
}
