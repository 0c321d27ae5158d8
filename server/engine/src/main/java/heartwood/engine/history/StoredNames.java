package heartwood.engine.history;

import heartwood.engine.keyspace.FreedKeys;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.Namespaces;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Lists the names of all keys that a database has or had since the horizon. That includes flushed
 * keys, expired ones, and those without history, unless their names are gone. Confined to the
 * thread of its keyspace, for one page.
 *
 * <p>A cursor is the position of a metadata row. It is empty at both ends.
 */
public final class StoredNames {
  private final Keyspace keyspace;
  private final Past past;

  public StoredNames(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.past = keyspace.history().past();
  }

  /** Visits about {@code count} names, or until the page is full. Returns the next cursor. */
  public byte[] page(byte[] cursor, int count, Consumer<byte[]> visitor, BooleanSupplier isFull) {
    int database = keyspace.databases().selected();
    int[] namespaces =
        Namespaces.spans(past, database, past.horizon(), keyspace.history().lastRevision()).stream()
            .mapToInt(Namespaces.Span::namespace)
            .sorted()
            .toArray();
    for (int namespace : namespaces) {
      byte[] begin = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
      byte[] end = KeyLayout.after(begin);
      if (Arrays.compareUnsigned(cursor, end) < 0) {
        byte[] from = Arrays.compareUnsigned(cursor, begin) < 0 ? begin : cursor;
        return page(namespace, from, end, count, visitor, isFull);
      }
    }
    return new byte[0];
  }

  private byte[] page(
      int namespace,
      byte[] from,
      byte[] end,
      int count,
      Consumer<byte[]> visitor,
      BooleanSupplier isFull) {
    NavigableSet<byte[]> rawKeys = new TreeSet<>(Arrays::compareUnsigned);
    rawKeys.addAll(
        past.keys(from, end, past.horizon(), keyspace.history().lastRevision(), count + 1));
    try (Cursor rows = keyspace.reads().scan(from, end)) {
      for (int i = 0; i <= count && rows.next(); i++) {
        rawKeys.add(KeyLayout.bytes(rows.key()));
      }
    }
    FreedKeys freed = FreedKeys.read(keyspace.history().latest(), namespace);
    List<byte[]> freedKeys = freed == null ? List.of() : freed.knownKeys();
    freedKeys.stream()
        .filter(each -> Arrays.compareUnsigned(each, from) >= 0)
        .forEach(rawKeys::add);
    int visited = 0;

    for (byte[] rawKey : rawKeys) {
      // The cursor ends before the name, which the user may have no right to read.
      byte[] position = Arrays.copyOf(rawKey, KeyLayout.DIRECTORY_HEAD);
      if ((visited++ >= count || isFull.getAsBoolean())
          && Arrays.compareUnsigned(position, from) > 0) {
        return position;
      }

      visit(rawKey, visitor);
    }
    return end;
  }

  /**
   * Visits the name of a raw key. A long name must be read from a current or an old version of the
   * row.
   */
  private void visit(byte[] rawKey, Consumer<byte[]> visitor) {
    Row row = keyspace.reads().get(rawKey);
    if (row != null) {
      visitor.accept(MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row.value()));
      return;
    }
    try (Past.Versions versions =
        past.versions(rawKey, past.horizon(), keyspace.history().lastRevision())) {
      if (versions.next()) {
        visitor.accept(MetadataRow.keyOf(ByteBuffer.wrap(rawKey), versions.value()));
      } else if (!KeyLayout.isHashed(rawKey.length, KeyLayout.DIRECTORY_HEAD)) {
        visitor.accept(KeyLayout.tail(ByteBuffer.wrap(rawKey), KeyLayout.DIRECTORY_HEAD));
      }
    }
  }
}
