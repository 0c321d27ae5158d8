package heartwood.simulation;

/**
 * Simulates a process dying in the middle of a task. Propagates to the executor that ran the task.
 */
public final class SimCrash extends Error {
  private static final long serialVersionUID = 1L;

  public SimCrash() {
    super("simulated crash", null, false, false);
  }
}
