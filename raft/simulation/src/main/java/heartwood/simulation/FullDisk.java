package heartwood.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.raft.log.LogException;
import heartwood.raft.message.SnapshotId;

/**
 * A disk on which some snapshots fit only in place of the state, until the faults end. Confined to
 * the simulation.
 */
public final class FullDisk {
  private final SimNode node;
  private final Simulation simulation;

  /** The cluster's commit index when this process first lacked space. */
  private long fullSinceIndex = Long.MAX_VALUE;

  private boolean isDiscarded;

  FullDisk(SimNode node, Simulation simulation) {
    this.node = node;
    this.simulation = simulation;
  }

  public boolean fits(SnapshotId snapshot) {
    boolean fits =
        simulation.isCalm() || node.server().isStateLost() || snapshot.lastIncludedIndex() % 3 != 0;
    if (!fits) {
      fullSinceIndex = Math.min(fullSinceIndex, simulation.invariants().committedIndex());
    }
    return fits;
  }

  /** Checks that the node may discard its state, and ends its process. */
  public void discardState() {
    require(
        simulation.invariants().committedIndex() > fullSinceIndex,
        () -> node.id() + " discards its state only after the others have committed an entry");
    if (!simulation.canSpare(node)) {
      // Another node has failed since the proof, or will fail for good. No run loses its majority.
      throw new LogException("injected: the state cannot be discarded");
    }
    isDiscarded = true;
    throw new SimCrash();
  }

  void onCrash() {
    if (isDiscarded) {
      simulation.coverage().hit("state discarded for a snapshot");
      node.loseState();
    }
    isDiscarded = false;
    fullSinceIndex = Long.MAX_VALUE;
  }
}
