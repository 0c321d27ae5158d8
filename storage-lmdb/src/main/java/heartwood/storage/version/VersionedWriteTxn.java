package heartwood.storage.version;

import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.Row;
import heartwood.storage.Sender;
import heartwood.storage.Store;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one revision, over the committed layers. Confined to the thread of those layers.
 */
final class VersionedWriteTxn implements WriteTxn {
  /** Null over a snapshot, where nothing can be committed. */
  private final @Nullable VersionedStore store;

  private final Layers layers;
  private final RedoBuffer redo;
  private final long revision;
  private int author = Past.NO_AUTHOR;
  private Sender sender = Sender.UNKNOWN;
  private long countedBytes;
  private boolean isOver;

  VersionedWriteTxn(
      @Nullable VersionedStore store,
      Layers layers,
      RedoBuffer redo,
      long revision,
      int operation) {
    this.store = store;
    this.layers = layers;
    this.redo = redo;
    this.revision = revision;
    redo.begin(operation);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public void operation(int operation) {
    requireOpen();
    redo.begin(operation);
  }

  @Override
  public void author(int newAuthor) {
    requireOpen();
    if (newAuthor < 0 || newAuthor > Past.MAX_AUTHOR) {
      throw new IllegalArgumentException(
          "author: " + newAuthor + " (expected: 0.." + Past.MAX_AUTHOR + ")");
    }
    author = newAuthor;
  }

  @Override
  public void sender(Sender newSender) {
    requireOpen();
    sender = newSender;
  }

  @Override
  public boolean hasListedChanges() {
    for (int i = 0; i < redo.rowCount(); i++) {
      if (store != null && store.isListed(redo, i)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public @Nullable Row get(byte[] key) {
    requireOpen();
    long hash = Layers.hashOf(key);
    int at = redo.find(key, hash);
    if (at < 0) {
      return layers.getHashed(key, hash);
    }
    byte[] value = redo.value(at);
    return value == null ? null : new Row(revision, ByteBuffer.wrap(value).asReadOnlyBuffer());
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return scan(from, to, true);
  }

  @Override
  public Cursor scanReverse(byte[] from, byte[] to) {
    return scan(from, to, false);
  }

  private Cursor scan(byte[] from, byte[] to, boolean isForward) {
    requireOpen();
    return layers.scan(from, to, isForward, redo.rowCount() == 0 ? null : redo.sorted(revision));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    put(key, value, true);
  }

  @Override
  public void put(byte[] key, byte[] value, boolean isFormerKept) {
    requireWritable(key);
    redo.put(key, value, isFormerKept);
  }

  @Override
  public void delete(byte[] key) {
    delete(key, true);
  }

  @Override
  public void delete(byte[] key, boolean isFormerKept) {
    requireWritable(key);
    Row former = layers.get(key);
    if (former != null) {
      onDeleted(key, former.value().remaining(), isFormerKept);
      redo.delete(key, isFormerKept);
    } else if (redo.find(key, Layers.hashOf(key)) >= 0) {
      redo.cancel(key);
    }
  }

  @Override
  public void deleteExisting(byte[] key, boolean isFormerKept) {
    requireWritable(key);
    if (redo.find(key, Layers.hashOf(key)) < 0) {
      onDeleted(key, 0, isFormerKept);
      redo.delete(key, isFormerKept);
    } else {
      delete(key, isFormerKept); // This revision may have created it.
    }
  }

  @Override
  public void forget(byte[] key) {
    requireWritable(key);
    Row former = layers.get(key);
    if (former != null) {
      onDeleted(key, former.value().remaining(), false);
      redo.forget(key);
    } else if (redo.find(key, Layers.hashOf(key)) >= 0) {
      redo.cancel(key);
    }
  }

  private void onDeleted(byte[] key, int valueBytes, boolean isKept) {
    if (store != null) {
      store.onDeleted(key, valueBytes, isKept);
    }
  }

  @Override
  public void countWritten(int keyBytes, int valueBytes) {
    requireOpen();
    countedBytes += VersionedStore.versionBytes(keyBytes, valueBytes);
  }

  @Override
  public long bytes() {
    return redo.bytes();
  }

  @Override
  public void commit() {
    requireOpen();
    if (store == null) {
      throw new IllegalStateException("writes over a snapshot cannot be committed");
    }
    layers.requireNoCursor();
    isOver = true;
    store.countWritten(countedBytes);
    store.commit(redo, revision, author, sender);
  }

  @Override
  public void close() {
    if (!isOver && store != null) {
      store.discard(redo);
    }
    isOver = true;
  }

  private void requireWritable(byte[] key) {
    requireOpen();
    layers.requireNoCursor();
    if (key.length < 1 || key.length > Store.MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "key: " + key.length + " bytes (expected: 1.." + Store.MAX_KEY_BYTES + ")");
    }
  }

  private void requireOpen() {
    if (isOver) {
      throw new IllegalStateException("the transaction is over");
    }
  }
}
