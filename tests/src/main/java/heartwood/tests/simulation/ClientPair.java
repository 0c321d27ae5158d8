package heartwood.tests.simulation;

import heartwood.simulation.Workload;

/** Runs a second client beside the one whose replies count. Confined to the simulation. */
record ClientPair(Workload.User counted, Workload.User beside) implements Workload.User {
  @Override
  public void begin() {
    counted.begin();
    beside.begin();
  }

  @Override
  public void end() {
    counted.end();
    beside.end();
  }

  @Override
  public long writes() {
    return counted.writes();
  }

  @Override
  public long reads() {
    return counted.reads();
  }
}
