package heartwood.tests.simulation.founding;

import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.SnapshotId;
import heartwood.simulation.SimulationFailure;
import org.jspecify.annotations.Nullable;

/** The snapshots of a node whose log is never compacted. Using one fails the run. Stateless. */
final class NoSnapshots implements SnapshotStore {
  private static SimulationFailure unexpected() {
    return new SimulationFailure("a complete log needs no snapshot");
  }

  @Override
  public @Nullable SnapshotId offered() {
    return null;
  }

  @Override
  public @Nullable SnapshotId receiving() {
    return null;
  }

  @Override
  public SnapshotId stage() {
    throw unexpected();
  }

  @Override
  public byte @Nullable [] read(SnapshotId snapshot, long offset, int maxBytes) {
    throw unexpected();
  }

  @Override
  public boolean checkOffered() {
    throw unexpected();
  }

  @Override
  public void withdraw() {
    throw unexpected();
  }

  @Override
  public void discardReceived() {
    throw unexpected();
  }

  @Override
  public long receivedBytes(SnapshotId snapshot) {
    throw unexpected();
  }

  @Override
  public void receive(SnapshotId snapshot, long offset, byte[] bytes) {
    throw unexpected();
  }

  @Override
  public Configuration install(SnapshotId snapshot) {
    throw unexpected();
  }
}
