import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Holds a thread of Ozone at named places, so that one method becomes several steps. */
final class Gate {
  static final String IDLE = "idle";

  private final Semaphore arrived = new Semaphore(0);
  private final Semaphore released = new Semaphore(0);
  private volatile String place = IDLE;
  private volatile boolean killed;

  /** Returns where the thread is held, or IDLE. */
  String place() {
    return place;
  }

  boolean isAt(String other) {
    return place.equals(other);
  }

  /** Holds the calling thread until the test calls pass or kill. */
  void hold(String at) {
    place = at;
    arrived.release();
    released.acquireUninterruptibly();
    if (killed) {
      throw new CancellationException("the test has killed this thread");
    }
  }

  /** Waits until a task that has just begun is held or over. */
  void follow(CompletableFuture<?> task) throws Exception {
    task.whenComplete((result, failure) -> {
      place = IDLE;
      arrived.release();
    });
    await();
  }

  /** Lets the thread continue until it is held again or its task is over. */
  void pass(String at) throws Exception {
    expect(at);
    released.release();
    await();
  }

  void expect(String at) {
    if (!isAt(at)) {
      throw new IllegalStateException("the thread is at " + place + ", not at " + at);
    }
  }

  /** Ends the task with an exception, so that it does nothing more. */
  void kill() throws Exception {
    killed = true;
    while (!isAt(IDLE)) {
      pass(place);
    }
    killed = false;
  }

  private void await() throws Exception {
    if (!arrived.tryAcquire(1, TimeUnit.MINUTES)) {
      throw new TimeoutException("the thread hangs after " + place);
    }
  }
}
