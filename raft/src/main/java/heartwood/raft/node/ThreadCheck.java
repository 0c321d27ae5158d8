package heartwood.raft.node;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Lets the entry points of confined state check their thread, in a JVM with assertions. Only an
 * executor from {@link #checked} has a thread to check, so the simulation and programs with their
 * own executors are not affected. Not part of the API. Stateless.
 */
public final class ThreadCheck {
  private static final boolean IS_ON = ThreadCheck.class.desiredAssertionStatus();

  private record Checked(String name, Executor executor, BooleanSupplier isCurrent)
      implements Executor {
    @Override
    public void execute(Runnable task) {
      executor.execute(task);
    }
  }

  private ThreadCheck() {}

  /**
   * @param isCurrent whether the calling thread is running a task of the executor
   */
  public static Executor checked(String name, Executor executor, BooleanSupplier isCurrent) {
    return IS_ON ? new Checked(name, executor, isCurrent) : executor;
  }

  /** Throws if the executor is checked, and the caller is not one of its tasks. */
  public static void requireOn(Executor executor) {
    if (IS_ON && executor instanceof Checked checked && !checked.isCurrent().getAsBoolean()) {
      throw new AssertionError("called outside " + checked.name());
    }
  }
}
