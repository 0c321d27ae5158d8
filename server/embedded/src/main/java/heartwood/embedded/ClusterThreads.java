package heartwood.embedded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the threads of one cluster in a thread group, so that closing can wait for all of them. A
 * thread inherits the group of its creator, so nodes are started and stopped from here.
 * Thread-safe.
 */
final class ClusterThreads {
  /** Limits the wait for a thread that is not ours, such as one that a log appender has started. */
  private static final long END_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** LMDB's binding starts this daemon once in a JVM, to free native memory. It cannot be ended. */
  static final String BINDING_THREAD = "jnr.ffi.util.ref.internal.Finalizer";

  /** Netty's shared thread. It ends after an idle second, or when it is idle and interrupted. */
  private static final String NETTY_THREAD = "globalEventExecutor";

  private static final int POLL_MILLIS = 10;

  private final ThreadGroup group = new ThreadGroup("heartwood");
  private final Executor inGroup = task -> new Thread(group, task, "heartwood-control").start();

  /** Runs the action for all items in parallel. Returns or throws when all runs have ended. */
  <T> void forEach(List<T> items, Consumer<T> action) {
    List<CompletableFuture<Void>> runs = new ArrayList<>();
    items.forEach(item -> runs.add(CompletableFuture.runAsync(() -> action.accept(item), inGroup)));
    try {
      CompletableFuture.allOf(runs.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Waits until the threads of the stopped nodes have ended. An interrupt ends the wait. */
  void awaitEnd() {
    long deadlineNanos = System.nanoTime() + END_NANOS;
    try {
      for (List<Thread> left = alive();
          !left.isEmpty() && System.nanoTime() - deadlineNanos < 0;
          left = alive()) {
        left.stream()
            .filter(each -> each.getName().contains(NETTY_THREAD))
            .forEach(Thread::interrupt);
        left.get(0).join(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<Thread> alive() {
    Thread[] threads = new Thread[group.activeCount() + 1];
    return Arrays.stream(threads, 0, group.enumerate(threads))
        .filter(thread -> !thread.getName().equals(BINDING_THREAD))
        .toList();
  }
}
