package heartwood.storage.version;

import heartwood.storage.Applied;
import heartwood.storage.ChecksummedRow;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code meta} of the state. Each row is framed by {@link ChecksummedRow}. The bodies, in
 * big endian:
 *
 * <pre>
 *   "format"    version of all tables (4)
 *   "history"   horizon(8) written bytes(8)
 *   "applied"   index(8) term(8) revision(8) stamp(8) digest(8) configuration ...
 * </pre>
 *
 * <p>Stateless.
 */
final class MetaRows {
  /**
   * Since version 3 every row of every table has a checksum after its value. Each later version has
   * the same layout and only records that newer rules were used to apply entries: see {@link
   * VersionedStore#rules}.
   */
  private static final int FIRST_FORMAT = 3;

  private static final int LAST_FORMAT = FIRST_FORMAT + VersionedStore.LAST_RULES;

  /** The length of the row {@code format} before rows had such checksums. */
  private static final int UNCHECKED_FORMAT_BYTES = 9;

  private static final byte VERSION = 1;
  private static final int APPLIED_FIXED_BYTES = 40;

  private MetaRows() {}

  static void putFormat(TablesWriter writer, Table meta, int rules) {
    put(writer, meta, "format", ByteBuffer.allocate(4).putInt(0, FIRST_FORMAT + rules).array());
  }

  /**
   * Refuses tables of a version without checksums, because every row would count as damaged.
   *
   * @param unchecked the plain tables
   * @throws StorageException when the tables have such a version
   */
  static void requireChecksums(Tables unchecked) {
    Table meta = unchecked.open("meta");
    try (TablesReader reader = unchecked.read()) {
      ByteBuffer row = reader.get(meta, keyOf("format"));
      if (row != null && row.remaining() == UNCHECKED_FORMAT_BYTES) {
        requireFormat(ChecksummedRow.decode("format", VERSION, row));
      }
    }
  }

  /** False if the tables are new. Throws if they have another format. */
  static boolean hasFormat(TablesView view, Table meta) {
    ByteBuffer body = get(view, meta, "format");
    if (body == null) {
      return false;
    }
    requireFormat(body);
    return true;
  }

  /** The version of the rules by which entries were applied to the state. */
  static int rules(TablesView view, Table meta) {
    ByteBuffer body = get(view, meta, "format");
    if (body == null) {
      throw new StorageException.Corrupt("row format: missing");
    }
    return body.getInt() - FIRST_FORMAT;
  }

  private static void requireFormat(ByteBuffer body) {
    int format = body.getInt();
    if (format < FIRST_FORMAT || format > LAST_FORMAT) {
      throw new StorageException(
          "state: format version "
              + format
              + " (expected: "
              + FIRST_FORMAT
              + " to "
              + LAST_FORMAT
              + "). Another version of heartwood wrote it. Use that version to read it");
    }
  }

  static void putApplied(TablesWriter writer, Table meta, Applied applied) {
    byte[] body = new byte[APPLIED_FIXED_BYTES + applied.configuration().length];
    ByteBuffer.wrap(body)
        .putLong(applied.index())
        .putLong(applied.term())
        .putLong(applied.revision())
        .putLong(applied.stamp())
        .putLong(applied.digest())
        .put(applied.configuration());
    put(writer, meta, "applied", body);
  }

  static Applied applied(TablesView view, Table meta) {
    ByteBuffer body = get(view, meta, "applied");
    if (body == null) {
      throw new StorageException.Corrupt("row applied: missing");
    }
    long index = body.getLong();
    long term = body.getLong();
    long revision = body.getLong();
    long stamp = body.getLong();
    long digest = body.getLong();
    byte[] configuration = new byte[body.remaining()];
    body.get(configuration);
    return new Applied(index, term, revision, stamp, digest, configuration);
  }

  static void putHistory(TablesWriter writer, Table meta, HistoryMark mark) {
    byte[] body = new byte[16];
    ByteBuffer.wrap(body).putLong(mark.horizon()).putLong(mark.writtenBytes());
    put(writer, meta, "history", body);
  }

  static HistoryMark history(TablesView view, Table meta) {
    ByteBuffer body = get(view, meta, "history");
    return body == null ? HistoryMark.NONE : new HistoryMark(body.getLong(), body.getLong());
  }

  private static void put(TablesWriter writer, Table meta, String name, byte[] body) {
    byte[] row = ChecksummedRow.encode(name, VERSION, body);
    writer.put(meta, keyOf(name), ByteBuffer.wrap(row));
  }

  private static @Nullable ByteBuffer get(TablesView view, Table meta, String name) {
    ByteBuffer row = view.get(meta, keyOf(name));
    return row == null ? null : ChecksummedRow.decode(name, VERSION, row);
  }

  private static ByteBuffer keyOf(String name) {
    return ByteBuffer.wrap(name.getBytes(StandardCharsets.UTF_8));
  }
}
