package heartwood.storage.checked;

import heartwood.storage.Table;
import heartwood.storage.TablesView;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sums of all tables, in the row {@code sums} of the table {@code meta}. Once that row exists,
 * each commit rewrites it. Big endian:
 *
 * <pre>
 *   commits(8), then for each table that is not empty:
 *   length(2) name  count(8) sum(8)  length(2) last key      length -1: the first walk has ended
 * </pre>
 *
 * <p>The row itself is counted, with a hash of 0. Confined to the thread of its transaction.
 */
final class StoredSums {
  static final String TABLE = "meta";
  private static final byte[] KEY = "sums".getBytes(StandardCharsets.UTF_8);

  private final Map<String, TableSum> sums = new LinkedHashMap<>();

  /** How often the row was written. It shows a file that has gone back to an earlier commit. */
  private long commits;

  /** Sums whose first walk has not begun. */
  StoredSums(Collection<String> tables) {
    tables.forEach(table -> sums.put(table, new TableSum(table)));
  }

  /** Null if the tables have no sums. */
  static @Nullable StoredSums read(TablesView plain, Table meta) {
    ByteBuffer row = plain.get(meta, key());
    if (row == null) {
      return null;
    }
    new RowChecksum().require(meta, key(), row);
    return decode(row);
  }

  static StoredSums decode(ByteBuffer row) {
    ByteBuffer value = RowChecksum.valueOf(row);
    StoredSums found = new StoredSums(List.of());
    found.commits = value.getLong();
    while (value.hasRemaining()) {
      TableSum sum = TableSum.decode(value);
      found.sums.put(sum.table, sum);
    }
    return found;
  }

  /** Counts a commit, and returns the value that it must store. */
  ByteBuffer nextValue() {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    value.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(++commits).array());
    all().stream().filter(sum -> !sum.isEmpty()).forEach(sum -> value.writeBytes(sum.encode()));
    return ByteBuffer.wrap(value.toByteArray());
  }

  static ByteBuffer key() {
    return ByteBuffer.wrap(KEY);
  }

  static boolean isOwnRow(String table, byte[] key) {
    return Arrays.equals(key, KEY) && table.equals(TABLE);
  }

  TableSum of(String table) {
    return sums.computeIfAbsent(table, TableSum::ofEmpty);
  }

  Collection<TableSum> all() {
    return sums.values();
  }

  boolean isWhole() {
    return all().stream().allMatch(TableSum::isWhole);
  }

  long commits() {
    return commits;
  }
}
