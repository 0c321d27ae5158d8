package heartwood.simulation;

/** A simulation that one seed decides. Confined to one thread. */
public interface SeededRun {
  /**
   * Runs a phase with faults, and then one without.
   *
   * @param faultySteps the number of steps in the first phase
   * @throws SimulationFailure if an invariant was broken; the message has the details
   */
  Simulation.Result run(long faultySteps);

  /** The rare events of the run. */
  Coverage coverage();
}
