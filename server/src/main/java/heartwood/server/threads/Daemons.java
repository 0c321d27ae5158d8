package heartwood.server.threads;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates threads that do not keep the JVM alive, and waits for their end. Stateless. */
public final class Daemons {
  private Daemons() {}

  /** A thread that is not started yet. */
  public static Thread of(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  public static Thread start(String name, Runnable task) {
    Thread thread = of(name, task);
    thread.start();
    return thread;
  }

  public static ThreadFactory named(String name) {
    return task -> of(name, task);
  }

  /** One thread that ends when it has been idle for so long, and starts again when needed. */
  public static ExecutorService worker(String name, int idleSeconds) {
    return new ThreadPoolExecutor(
        0, 1, idleSeconds, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(name));
  }

  /** Waits for threads to end. An interrupt ends the wait, and stays set. */
  public static void join(Iterable<Thread> threads) {
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether an executor has ended in time. An interrupt ends the wait, and stays set. */
  public static boolean awaitEnd(ExecutorService executor, long seconds) {
    try {
      return executor.awaitTermination(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Removes a shutdown hook. Returns false if the JVM is ending, so that the hook runs anyway. */
  public static boolean tryRemoveHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }
}
