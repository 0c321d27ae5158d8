package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.Sender;
import heartwood.storage.WriteTxn;
import org.jspecify.annotations.Nullable;

/**
 * The only write transaction that commands can reach. It checks the {@link RevisionMeter} after
 * each write, so no command can bypass the budget. Confined to the thread of its keyspace.
 */
record MeteredTxn(WriteTxn txn, RevisionMeter meter) implements WriteTxn {
  @Override
  public void put(byte[] key, byte[] value) {
    txn.put(key, value);
    meter.check();
  }

  @Override
  public void put(byte[] key, byte[] value, boolean isFormerKept) {
    txn.put(key, value, isFormerKept);
    meter.check();
  }

  /** Writes a row that {@link #bytes} leaves out. */
  void putUncharged(byte[] key, byte[] value) {
    long before = txn.bytes();
    txn.put(key, value);
    meter.onUncharged(txn.bytes() - before);
  }

  @Override
  public void delete(byte[] key) {
    txn.delete(key);
    meter.check();
  }

  @Override
  public void delete(byte[] key, boolean isFormerKept) {
    txn.delete(key, isFormerKept);
    meter.check();
  }

  @Override
  public void deleteExisting(byte[] key, boolean isFormerKept) {
    txn.deleteExisting(key, isFormerKept);
    meter.check();
  }

  @Override
  public void forget(byte[] key) {
    txn.forget(key);
    meter.check();
  }

  @Override
  public void countWritten(int keyBytes, int valueBytes) {
    txn.countWritten(keyBytes, valueBytes);
  }

  @Override
  public void commit() {
    meter.onCommit(this);
    txn.commit();
  }

  @Override
  public long revision() {
    return txn.revision();
  }

  @Override
  public void operation(int operation) {
    txn.operation(operation);
  }

  @Override
  public void author(int author) {
    txn.author(author);
  }

  @Override
  public void sender(Sender sender) {
    txn.sender(sender);
  }

  @Override
  public boolean hasListedChanges() {
    return txn.hasListedChanges();
  }

  @Override
  public @Nullable Row get(byte[] key) {
    return txn.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return txn.scan(from, to);
  }

  @Override
  public Cursor scanReverse(byte[] from, byte[] to) {
    return txn.scanReverse(from, to);
  }

  @Override
  public long bytes() {
    return txn.bytes() - meter.unchargedBytes();
  }

  @Override
  public void close() {
    txn.close();
  }
}
