package heartwood.tests.simulation.founding;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.simulation.SimSnapshots;
import heartwood.simulation.SimulationFailure;

/** The snapshots of a node whose log is never compacted. Using one fails the run. Stateless. */
final class NoSnapshots extends SimSnapshots {
  NoSnapshots(NodeId node) {
    super(node);
  }

  private static SimulationFailure unexpected() {
    return new SimulationFailure("a complete log needs no snapshot");
  }

  @Override
  public SnapshotId stage() {
    throw unexpected();
  }

  @Override
  public Configuration install(SnapshotId snapshot) {
    throw unexpected();
  }
}
