package heartwood.tools.console;

/** The exit codes of all commands. Scripts rely on them. */
public final class ExitCode {
  public static final int OK = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;
  public static final int UNHEALTHY = 3;

  /** A command has run, but an undo has left a key possibly wrong, or a listed key is unknown. */
  public static final int POSSIBLY_WRONG = 4;

  private ExitCode() {}
}
