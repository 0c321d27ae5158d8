package heartwood.testsupport;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs a task beside its test. The threads of the JDK's common pool serve all tests: a blocked task
 * delays the others, and each thread has the {@link TestLog} of the test that created it.
 * Stateless.
 */
public final class NewThread {
  private NewThread() {}

  public static CompletableFuture<Void> run(Runnable task) {
    return CompletableFuture.runAsync(task, NewThread::start);
  }

  public static <T> CompletableFuture<T> supply(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, NewThread::start);
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
  }
}
