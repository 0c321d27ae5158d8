package heartwood.lua.runtime;

/** The script's budget is used up. No script can catch this: the run ends. */
public final class BudgetExceededException extends RuntimeException {
  public BudgetExceededException(String message) {
    super(message, null, false, false);
  }
}
