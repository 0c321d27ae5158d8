package heartwood.storage.version;

import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state at one revision, with its history, for reads that run beside the apply thread. While it
 * is open, memory and pages of the tables cannot be reused, and the store must not be closed.
 *
 * <p>Confined to one thread at a time.
 */
public final class StoreSnapshot implements ReadTxn, AutoCloseable {
  private final long revision;
  private final Layers layers;
  private final Past past;
  private final Runnable onClose;

  StoreSnapshot(long revision, Layers layers, Past past, Runnable onClose) {
    this.revision = revision;
    this.layers = layers;
    this.past = past;
    this.onClose = onClose;
  }

  /** The last revision that is visible. */
  public long revision() {
    return revision;
  }

  /** The history as it was when the snapshot was taken. */
  public Past past() {
    return past;
  }

  /**
   * From now on, reports the size of each value that is read, also from the history.
   *
   * @param listener may throw to end the read before it copies the value
   */
  public void reportValuesTo(IntConsumer listener) {
    layers.reportValuesTo(listener);
  }

  /** Begins writes that only their own transaction sees. It cannot be committed. */
  public WriteTxn writePrivately(long newRevision, int operation) {
    return new VersionedWriteTxn(null, layers, new RedoBuffer(), newRevision, operation);
  }

  /** Hints that these rows will be read soon. */
  public void readAhead(List<byte[]> keys) {
    layers.readAhead(keys);
  }

  /** About how many pages the calling thread has read from a disk so far. */
  public long diskReads() {
    return layers.reader().diskReads();
  }

  Layers layers() {
    return layers;
  }

  /** See {@link VersionedStore#scanSteps}. */
  long scanSteps() {
    return layers.scanSteps();
  }

  @Override
  public @Nullable Row get(byte[] key) {
    return layers.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return layers.scan(from, to, true, null);
  }

  @Override
  public Cursor scanReverse(byte[] from, byte[] to) {
    return layers.scan(from, to, false, null);
  }

  @Override
  public void close() {
    layers.requireNoCursor();
    layers.close();
    onClose.run();
  }
}
