package heartwood.engine.search.find;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.Slots;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.Documents;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of the selected database as documents, without the rows of an index. Unlike a
 * command's lookup, it counts no hits. Confined to one command.
 */
record KeyReader(Keyspace keyspace, IndexDefinition definition, SearchMeter meter) {
  private static final int STEPS_A_KEY = 4 * ReadBudget.STEPS_A_ROW;

  boolean isPast() {
    return keyspace.present() != keyspace;
  }

  int namespace() {
    return keyspace.databases().counts().namespace;
  }

  byte[] rawKey(byte[] key) {
    return keyspace.layout().metadataKey(namespace(), key);
  }

  boolean mayBeCovered(ByteBuffer rawKey) {
    return KeyLayout.isHashed(rawKey.remaining(), KeyLayout.DIRECTORY_HEAD)
        || definition.covers(KeyLayout.tail(rawKey, KeyLayout.DIRECTORY_HEAD));
  }

  /** Throws if the history of a covered key may be trimmed or excluded at this moment. */
  void requireHistory() {
    MomentGuard guard = keyspace.history().guard();
    if (guard != null) {
      guard.requireKept(
          namespace(),
          definition.prefixes().stream().map(ByteStrings::bytes).toList(),
          rawKey -> {
            meter.onRow();
            return mayBeCovered(rawKey);
          });
    }
  }

  /** Whether purges may hide keys, even unchanged ones. */
  boolean mayHide() {
    return keyspace.history().guard() != null;
  }

  boolean isHidden(byte[] key) {
    MomentGuard guard = keyspace.history().guard();
    if (guard == null) {
      return false;
    }
    meter.steps(STEPS_A_KEY);
    return guard.isPurged(keyspace.reads(), rawKey(key), key);
  }

  /** Opens a key that is known to be a document. */
  KeyEntry entry(byte[] key) {
    byte[] rawKey = rawKey(key);
    return decode(key, rawKey, requireNonNull(keyspace.reads().get(rawKey)));
  }

  /** Null if the key has expired or has another type. */
  @Nullable Document document(KeyEntry entry) {
    return Documents.extract(definition, keyspace, entry);
  }

  /** Visits a key if the index covers it. Its document may be a failed one. */
  void visit(byte[] rawKey, BiConsumer<byte[], Document> visitor) {
    meter.onRow();
    Row row = keyspace.reads().get(rawKey);
    if (row != null) {
      visit(ByteBuffer.wrap(rawKey), row, visitor);
    }
  }

  private void visit(ByteBuffer rawKey, Row row, BiConsumer<byte[], Document> visitor) {
    byte[] key = MetadataRow.keyOf(rawKey, row.value());
    if (definition.covers(key) && !isHidden(key)) {
      Document document = document(decode(key, KeyLayout.bytes(rawKey), row));
      if (document != null) {
        visitor.accept(key, document);
      }
    }
  }

  /** Visits the covered keys from a raw key on, in stored order. */
  void visitFrom(byte[] rawKey, BiConsumer<byte[], Document> visitor) {
    byte[] end = KeyLayout.directoryPosition(namespace(), Slots.COUNT, 0);
    try (Cursor cursor = keyspace.reads().scan(rawKey, end)) {
      while (cursor.next()) {
        meter.onRow();
        visit(cursor.key(), new Row(cursor.born(), cursor.value()), visitor);
      }
    }
  }

  private KeyEntry decode(byte[] key, byte[] rawKey, Row row) {
    meter.steps(STEPS_A_KEY + key.length);
    KeyEntry entry =
        keyspace.types().decode(key, rawKey, row, keyspace.clock().expiredUntilMillis());
    if (entry.exists() && entry.goneAt() != KeyEntry.NO_EXPIRY) {
      keyspace.clock().dependOn(entry.goneAt());
    }
    return entry;
  }
}
