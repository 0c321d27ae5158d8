package heartwood.server.local;

import heartwood.server.command.CommandException;
import heartwood.server.command.Connection;
import heartwood.server.command.HeldException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a connection's held command has begun, and finds when it runs again. The dispatcher drops it
 * however the command ends, so no later command finds it. Confined to the connection's event loop.
 */
public final class HeldWork {
  /** Every {@link Connection} of a node is one. */
  public interface Owner {
    HeldWork heldWork();
  }

  private @Nullable Object begun;

  public static HeldWork of(Connection connection) {
    return ((Owner) connection).heldWork();
  }

  /** A thread for work that waits for the disk. It ends when it has been idle for so long. */
  public static ExecutorService thread(String name, int idleSeconds) {
    ThreadFactory daemon =
        task -> {
          Thread thread = new Thread(task, name);
          thread.setDaemon(true);
          return thread;
        };
    return new ThreadPoolExecutor(
        0, 1, idleSeconds, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemon);
  }

  /**
   * Begins the work at the first call, and returns its result at the last.
   *
   * @throws HeldException until the work has ended
   * @throws CompletionException if it has failed, unless with a {@link CommandException}
   */
  public <T> T await(Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> result = beginOnce(work);
    if (!result.isDone()) {
      throw new HeldException();
    }
    drop();
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof CommandException refusal ? refusal : e;
    }
  }

  /** Returns what the command has begun. Begins it at the first call. */
  @SuppressWarnings("unchecked") // The same command has stored it.
  public <T> T beginOnce(Supplier<T> work) {
    if (begun == null) {
      begun = work.get();
    }
    return (T) begun;
  }

  public boolean hasBegun(Class<?> kind) {
    return kind.isInstance(begun);
  }

  public void drop() {
    begun = null;
  }
}
