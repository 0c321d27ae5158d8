package heartwood.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot that a node offers, and the one that it is receiving, as bytes. Confined to the
 * simulation.
 */
public abstract class SimSnapshots implements SnapshotStore {
  private final NodeId node;
  private @Nullable SnapshotId offered;
  private byte[] offeredBytes = new byte[0];
  private @Nullable SnapshotId receiving;
  private ByteArrayOutputStream received = new ByteArrayOutputStream();

  protected SimSnapshots(NodeId node) {
    this.node = node;
  }

  protected SnapshotId offer(long index, long term, byte[] bytes) {
    SnapshotId id = new SnapshotId(node, index, term, bytes.length, Arrays.hashCode(bytes));
    offered = id;
    offeredBytes = bytes;
    return id;
  }

  @Override
  public final @Nullable SnapshotId offered() {
    return offered;
  }

  @Override
  public final @Nullable SnapshotId receiving() {
    return receiving;
  }

  @Override
  public final boolean checkOffered() {
    return true;
  }

  @Override
  public final void withdraw() {
    offered = null;
  }

  @Override
  public final void discardReceived() {
    receiving = null;
  }

  @Override
  public final byte @Nullable [] read(SnapshotId snapshot, long offset, int maxBytes) {
    if (!snapshot.equals(offered)) {
      return null;
    }
    int from = (int) Math.min(offset, offeredBytes.length);
    return Arrays.copyOfRange(offeredBytes, from, Math.min(from + maxBytes, offeredBytes.length));
  }

  @Override
  public final long receivedBytes(SnapshotId snapshot) {
    return snapshot.equals(receiving) ? received.size() : 0;
  }

  @Override
  public final void receive(SnapshotId snapshot, long offset, byte[] bytes) {
    if (offset == 0) {
      receiving = snapshot;
      received = new ByteArrayOutputStream();
    }
    require(offset == receivedBytes(snapshot), () -> node + " receives without a gap");
    received.write(bytes, 0, bytes.length);
  }

  /** The received snapshot. Fails if it is not equal to the one that was sent. */
  protected byte[] take(SnapshotId snapshot) {
    byte[] bytes = received.toByteArray();
    require(snapshot.equals(receiving), () -> node + " installs what it has received");
    require(Arrays.hashCode(bytes) == snapshot.digest(), () -> node + " received what was sent");
    receiving = null;
    return bytes;
  }

  /** Called when the process has died. Each of the two snapshots may or may not survive. */
  protected void maybeLoseSnapshots(SimRandom random) {
    if (random.chance(0.5)) {
      offered = null;
    }
    if (random.chance(0.5)) {
      receiving = null;
    }
  }
}
