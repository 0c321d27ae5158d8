package heartwood.tests.simulation;

import heartwood.simulation.RegisterWorkload;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import heartwood.simulation.Workload;
import heartwood.storage.StorageException;
import java.util.Locale;

/** Which parts of a node are simulated. */
enum SimulationMode implements Workload.Mode {
  /** Only Raft, with a few registers as state. Fast, so it covers many seeds. */
  CORE,
  /** Everything from the dispatcher of commands to the store. */
  NODE;

  @Override
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  @Override
  public Workload workload(Simulation simulation, SimRandom random) {
    return this == CORE
        ? RegisterWorkload.MODE.workload(simulation, random)
        : new KeyspaceWorkload(simulation, random);
  }

  @Override
  public boolean isDiskFailure(Throwable failure) {
    return Workload.Mode.super.isDiskFailure(failure) || failure instanceof StorageException;
  }
}
