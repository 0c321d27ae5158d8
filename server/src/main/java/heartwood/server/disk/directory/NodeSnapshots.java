package heartwood.server.disk.directory;

import heartwood.raft.log.LogException;
import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.storage.StorageException;
import heartwood.storage.snapshot.IncomingSnapshot;
import heartwood.storage.snapshot.StagedSnapshot;
import heartwood.storage.version.VersionedStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Stores and sends Raft's snapshots as files of the state. Thread-safe. */
final class NodeSnapshots implements SnapshotStore {
  private final NodeId self;
  private final StateFiles files;
  private final LongSupplier reservedBytes;
  private final BooleanSupplier canStartWithoutState;
  private final Runnable beforeReplaced;
  private final Consumer<VersionedStore> onReplaced;
  private final Consumer<Throwable> onDamage;
  private @Nullable StagedSnapshot staged;
  private @Nullable IncomingSnapshot incoming;

  /**
   * @param beforeReplaced must end all use of the current state; called on the apply thread
   * @param onReplaced receives the new state; called on the apply thread
   * @param onDamage called if the state turns out to be damaged while it is copied for peers
   */
  NodeSnapshots(
      NodeId self,
      StateFiles files,
      LongSupplier reservedBytes,
      BooleanSupplier canStartWithoutState,
      Runnable beforeReplaced,
      Consumer<VersionedStore> onReplaced,
      Consumer<Throwable> onDamage) {
    this.self = self;
    this.files = files;
    this.reservedBytes = reservedBytes;
    this.canStartWithoutState = canStartWithoutState;
    this.beforeReplaced = beforeReplaced;
    this.onReplaced = onReplaced;
    this.onDamage = onDamage;
    this.staged = files.offered();
    this.incoming = files.incoming();
  }

  @Override
  public synchronized @Nullable SnapshotId offered() {
    return staged == null ? null : staged.id();
  }

  @Override
  public synchronized @Nullable SnapshotId receiving() {
    return incoming == null ? null : incoming.id();
  }

  @Override
  public synchronized SnapshotId stage() {
    withdraw();
    StagedSnapshot copy = checkedCopy();
    staged = copy;
    return copy.id();
  }

  private StagedSnapshot checkedCopy() {
    try {
      return files.stage(self, reservedBytes);
    } catch (StorageException.Corrupt damage) {
      onDamage.accept(damage);
      throw damage;
    }
  }

  @Override
  public synchronized boolean checkOffered() {
    StagedSnapshot offer = staged;
    if (offer != null && offer.isSound()) {
      return true;
    }
    withdraw();
    return false;
  }

  @Override
  public synchronized void discardReceived() {
    giveUp();
  }

  @Override
  public synchronized void withdraw() {
    StagedSnapshot former = staged;
    staged = null;
    if (former != null) {
      former.close();
    }
  }

  @Override
  public synchronized byte @Nullable [] read(SnapshotId snapshot, long offset, int maxBytes) {
    StagedSnapshot offer = staged;
    if (offer == null || !snapshot.equals(offer.id())) {
      return null;
    }
    ByteBuffer chunk = ByteBuffer.allocate(maxBytes);
    int length = offer.read(offset, chunk);
    return length == maxBytes ? chunk.array() : Arrays.copyOf(chunk.array(), length);
  }

  @Override
  public synchronized long receivedBytes(SnapshotId snapshot) {
    IncomingSnapshot present = incoming;
    return present == null || !snapshot.equals(present.id()) ? 0 : present.receivedBytes();
  }

  @Override
  public synchronized boolean isOfferStreamed() {
    return staged != null && staged.isStreamed();
  }

  @Override
  public synchronized boolean makeRoom(SnapshotId snapshot) {
    if (files.missingBytes(snapshot) == 0) {
      return true;
    }
    giveUp();
    withdraw();
    long missingBytes = files.missingBytes(snapshot);
    long stateBytes =
        files.bytesAside() + (files.store().applied().isLost() ? 0 : files.usedBytes());
    if (missingBytes > stateBytes) {
      throw new LogException(
          "its disk needs " + (((missingBytes - stateBytes) >> 20) + 1) + " MB more free space");
    }
    return missingBytes == 0;
  }

  @Override
  public boolean tryDiscardStatesAside(SnapshotId snapshot) {
    boolean hasAny = files.bytesAside() > 0;
    files.makeRoom(snapshot);
    return hasAny;
  }

  @Override
  public void discardState() {
    if (!canStartWithoutState.getAsBoolean()) {
      throw new LogException(
          "its disk cannot hold the snapshot beside its state, and it cannot start without a state unless cluster-members names it and the others");
    }
    files.markDamaged("not damaged but outdated, and given up to make space for a snapshot");
  }

  @Override
  public synchronized void receive(SnapshotId snapshot, long offset, byte[] bytes) {
    IncomingSnapshot present = incoming;
    if (offset == 0 || present == null) {
      giveUp();
      present = files.receive(snapshot);
      incoming = present;
    }
    try {
      present.write(offset, ByteBuffer.wrap(bytes));
    } finally {
      if (present.isCondemned()) {
        giveUp();
      }
    }
  }

  private void giveUp() {
    IncomingSnapshot former = incoming;
    incoming = null;
    if (former != null) {
      former.close();
    }
  }

  @Override
  public synchronized Configuration install(SnapshotId snapshot) {
    IncomingSnapshot received = incoming;
    if (received == null || !snapshot.equals(received.id())) {
      throw new LogException("snapshot " + snapshot + " was not received");
    }
    incoming = null;
    try (received) {
      verify(received);
      beforeReplaced.run();
      VersionedStore store = files.replace(received);
      onReplaced.accept(store);
      return ConfigurationCodec.decode(store.applied().configuration());
    }
  }

  private void verify(IncomingSnapshot received) {
    try {
      files.verify(received);
    } catch (StorageException.Corrupt e) {
      throw new LogException.Corrupt(e.getMessage() == null ? "snapshot" : e.getMessage());
    }
  }
}
