package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.ImportRunningException;
import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Whether an import is running, and how far it has come. Confined to the thread of its keyspace.
 *
 * <p>While an import runs, only the importer changes keys, and expired keys are not deleted. The
 * importer's commands still see them, as the commands from a Redis master do on its replica. It may
 * lag behind its source, which may have extended a key's life meanwhile.
 *
 * <pre>
 *   01 │ 1B   →   format 1 (1 byte) │ the importer's position, which only it understands
 * </pre>
 */
public final class ImportMode implements RevisionParticipant {
  private static final byte FORMAT = 1;

  private final RunningCommand command;
  private final RowWriter rows;

  /** Whether the row exists, including the open revision. */
  private boolean isOn;

  private boolean isOnAtLastCommit;
  private boolean isImporterWriting;

  ImportMode(RunningCommand command, RowWriter rows) {
    this.rows = rows;
    this.command = command;
  }

  @Override
  public void onLoad(ReadTxn txn) {
    isOn = txn.get(rawKey()) != null;
    afterCommit();
  }

  public boolean isOn() {
    return isOn;
  }

  /** The importer's position; null if no import is running. */
  public byte @Nullable [] position() {
    Row row = command.reads().get(rawKey());
    if (row == null) {
      return null;
    }
    ByteBuffer value = row.value();
    return KeyLayout.bytes(value.slice(value.position() + 1, value.remaining() - 1));
  }

  /** Begins an import, or stores its progress. */
  public void setPosition(byte[] position) {
    byte[] row = new byte[1 + position.length];
    row[0] = FORMAT;
    System.arraycopy(position, 0, row, 1, position.length);
    rows.putRow(rawKey(), row);
    isOn = true;
  }

  public void end() {
    rows.deleteRow(rawKey());
    isOn = false;
  }

  /** Lets the rest of this revision change keys. No key or field has expired for it. */
  public void writeAsImporter() {
    isImporterWriting = true;
    command.clock.suspendExpiry();
  }

  /** Whether this command has succeeded at a source, whose checks may be weaker than ours. */
  public boolean trustsSource() {
    return isImporterWriting && command.has(Feature.LENIENT_STREAM_IMPORT);
  }

  /** Called before every change of keys or indexes. */
  public void requireWritable() {
    if (isOn && !isImporterWriting) {
      throw new ImportRunningException();
    }
  }

  @Override
  public void afterCommit() {
    isOnAtLastCommit = isOn;
    isImporterWriting = false;
  }

  @Override
  public void onDiscard() {
    isOn = isOnAtLastCommit;
    isImporterWriting = false;
  }

  private static byte[] rawKey() {
    return KeyLayout.metaKey(KeyLayout.META_IMPORT);
  }
}
