package heartwood.tools.console;

import org.jspecify.annotations.Nullable;

/** Ends a command with a message that tells the user why, and if possible what to do. Immutable. */
public final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  private Failure(int exitCode, String message, @Nullable Throwable cause) {
    super(message, cause, false, false);
    this.exitCode = exitCode;
  }

  public static Failure failed(String message) {
    return new Failure(ExitCode.FAILED, message, null);
  }

  public static Failure failed(String message, @Nullable Throwable cause) {
    return new Failure(ExitCode.FAILED, message, cause);
  }

  public static Failure usage(String message) {
    return new Failure(ExitCode.USAGE, message, null);
  }

  public static Failure unhealthy(String message) {
    return new Failure(ExitCode.UNHEALTHY, message, null);
  }

  /** For a caught {@link InterruptedException}. Sets the thread's interrupt again. */
  public static Failure interrupted() {
    Thread.currentThread().interrupt();
    return failed("interrupted");
  }

  public int exitCode() {
    return exitCode;
  }
}
