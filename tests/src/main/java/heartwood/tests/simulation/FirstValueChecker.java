package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.raft.message.NodeId;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.Map;

/**
 * Checks that a state has the first values of one node from its first entry on, and keeps them.
 * Each node's quota shows its number. Confined to the simulation.
 */
final class FirstValueChecker {
  private static final long BASE_BYTES = 1L << 40;

  private long founder;

  static Map<SharedSetting, String> valuesOf(NodeId node) {
    return Map.of(SharedSetting.MAX_DATA_BYTES, Long.toString(BASE_BYTES + node.number()));
  }

  void onApplied(ReplicatedKeyspace state) {
    if (state.applied().isBorn()) {
      long number = state.applied().sharedLimits().get(SharedLimit.MAX_DATA_BYTES) - BASE_BYTES;
      require(number > 0, () -> "a state has the first values from its first entry on");
      require(founder == 0 || founder == number, () -> "the first values stay those of " + founder);
      founder = number;
    }
  }

  /** The number of the node whose values the cluster has; 0 before the first entry. */
  long founder() {
    return founder;
  }
}
