package heartwood.simulation;

import java.util.function.Supplier;

/**
 * An invariant was broken. This is an {@code Error}, so that the code under test does not catch it
 * as an exception of its own.
 */
public final class SimulationFailure extends AssertionError {
  private static final long serialVersionUID = 1L;

  public SimulationFailure(String message) {
    super(message);
  }

  public SimulationFailure(String message, Throwable cause) {
    super(message, cause);
  }

  public static void require(boolean holds, String fact) {
    if (!holds) {
      throw new SimulationFailure(fact);
    }
  }

  /**
   * Takes the message as a supplier, because the check runs in every step and the text is rarely
   * needed.
   */
  public static void require(boolean holds, Supplier<String> fact) {
    if (!holds) {
      throw new SimulationFailure(fact.get());
    }
  }
}
