package heartwood.simulation;

import heartwood.raft.message.Configuration;

/**
 * Makes logs lose their end, or all of their entries, in a quarter of the runs. Confined to the
 * simulation.
 */
final class LogLosses {
  private final Simulation simulation;
  private final SimRandom random;

  /** The chance that a crash damages the log. */
  private final double chance;

  LogLosses(Simulation simulation) {
    this.simulation = simulation;
    this.random = new SimRandom(~simulation.seed());
    this.chance = random.chance(0.25) ? 0.5 : 0;
  }

  /** Random crashes seldom meet a change of members, so this adds some. */
  void onJoint(SimNode node) {
    if (random.chance(chance / 4)) {
      simulation.events().schedule(random.skewedUpTo(20_000), () -> maybeCrash(node));
    }
  }

  private void maybeCrash(SimNode node) {
    if (!simulation.isCalm()) {
      node.crash();
    }
  }

  /** Mostly spares a majority. Without one the cluster stops, but must still lose nothing. */
  void onCrash(SimNode node) {
    if (simulation.isCalm()
        || !random.chance(chance)
        || !(simulation.canSpare(node) || random.chance(0.02))) {
      return;
    }
    SimDisk disk = node.disk();
    disk.loseAfter(random.chance(0.2) ? 0 : random.between(disk.baseIndex(), disk.lastIndex()));
    simulation.coverage().hit("log lost its end");
    if (simulation.invariants().possibleConfigurations().stream()
        .anyMatch(Configuration::isJoint)) {
      simulation.coverage().hit("log lost its end in a change of members");
    }
  }
}
