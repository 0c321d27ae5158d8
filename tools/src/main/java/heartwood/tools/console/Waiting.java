package heartwood.tools.console;

import heartwood.server.threads.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Shows the time of a step that cannot tell how much of it is done. Stateless. */
public final class Waiting {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Work that blocks its thread. */
  public interface Step<T, E extends Exception> {
    T run() throws E;
  }

  private Waiting() {}

  /** Runs a step on the calling thread, while another thread reports. */
  public static <T, E extends Exception> T during(String label, Step<T, E> step) throws E {
    CompletableFuture<Boolean> cleared = new CompletableFuture<>();
    Thread reporter = Daemons.start("progress", () -> report(label, cleared));
    try {
      return step.run();
    } finally {
      reporter.interrupt();
      cleared.join();
    }
  }

  private static void report(String label, CompletableFuture<Boolean> cleared) {
    try (Progress progress = Progress.begin(label, Progress.UNKNOWN)) {
      while (!Thread.interrupted()) {
        progress.add(0);
        LockSupport.parkNanos(TICK_NANOS);
      }
    } finally {
      cleared.complete(true);
    }
  }

  /** Sleeps between two attempts. An interrupt ends the command. */
  public static void pause(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      throw Failure.interrupted();
    }
  }
}
