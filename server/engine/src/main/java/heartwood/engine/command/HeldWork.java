package heartwood.engine.command;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a connection's held command has begun, and finds when it runs again. The dispatcher drops it
 * however the command ends, so no later command finds it. Confined to the connection's event loop.
 */
public final class HeldWork {

  private final Runnable wake;
  private @Nullable Object begun;

  /**
   * @param wake lets the held command run again. Any thread may call it
   */
  public HeldWork(Runnable wake) {
    this.wake = wake;
  }

  /**
   * Begins the work at the first call, and returns its result at the last.
   *
   * @throws HeldException until the work has ended
   * @throws CompletionException if it has failed, unless with a {@link CommandException}
   */
  public <T> T await(Supplier<CompletableFuture<T>> work) {
    boolean isNew = begun == null;
    CompletableFuture<T> result = beginOnce(work);
    if (!result.isDone()) {
      if (isNew) {
        result.whenComplete((value, failure) -> wake.run());
      }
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
