package heartwood.tests.simulation;

import heartwood.simulation.Simulation;
import org.jspecify.annotations.Nullable;

/** A process and the term that it leads, for promises that hold under one leader. Immutable. */
record LeaderTerm(KeyspaceProcess process, long term) {
  /** Null if no leader serves clients now. */
  static @Nullable LeaderTerm find(Simulation simulation, KeyspaceWorkload workload) {
    KeyspaceProcess process = workload.server(simulation.someLeader()).process();
    if (process == null || !process.state().applied().isAtFloor()) {
      return null;
    }
    LeaderTerm found = new LeaderTerm(process, process.engine().leadership().present().term());
    return found.isCurrent() ? found : null;
  }

  /** Whether the process still believes that it leads this term. */
  boolean isCurrent() {
    var present = process.engine().leadership().present();
    return present.isSelf() && present.term() == term;
  }
}
