package heartwood.storage.checked;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the rows that were read from a damaged file with their table's stored sum. Confined to
 * one thread.
 */
public final class TableProof {
  /** The name of the row with the sums, in the table {@code meta}. */
  public static final String SUMS = "sums";

  /** That of CRC-32C, with its bits reversed. */
  private static final int POLYNOMIAL = 0x82F63B78;

  /**
   * The longest row to correct. In a longer one, other damage would look like one flipped bit too
   * often.
   */
  private static final int MAX_CORRECTED_BYTES = 16 << 10;

  private final TableSum found;
  private final @Nullable TableSum stored;

  /**
   * @param sums the intact row {@link #SUMS}, or null
   */
  public TableProof(String table, @Nullable ByteBuffer sums) {
    found = new TableSum(table);
    stored = sums == null ? null : StoredSums.decode(sums.duplicate()).of(table);
  }

  /** The tables that have rows, according to the row {@link #SUMS}. */
  public static List<String> tablesIn(ByteBuffer sums) {
    return StoredSums.decode(sums.duplicate()).all().stream().map(sum -> sum.table).toList();
  }

  public static boolean isIntact(byte[] key, ByteBuffer row) {
    return new RowChecksum().holds(ByteBuffer.wrap(key), row);
  }

  /**
   * Corrects a row or its key in place, if one flipped bit explains the checksum. A CRC is linear,
   * so the difference of the two checksums depends only on that bit's distance from the end.
   */
  public static boolean tryCorrect(byte[] key, ByteBuffer row) {
    if (row.limit() < RowChecksum.BYTES || row.limit() > MAX_CORRECTED_BYTES) {
      return false;
    }
    byte[] value = new byte[row.limit() - RowChecksum.BYTES];
    row.get(0, value);
    int computed = new RowChecksum().of(ByteBuffer.wrap(key), value, value.length);
    int difference = computed ^ row.getInt(value.length);
    if (Integer.bitCount(difference) == 1) {
      row.putInt(value.length, computed);
      return true;
    }
    int effect = 1;
    for (int bit = 8 * (key.length + value.length) - 1; bit >= 0; bit--) {
      effect = (effect >>> 1) ^ ((effect & 1) * POLYNOMIAL);
      if (effect == difference) {
        boolean isInKey = bit / 8 < key.length;
        (isInKey ? key : value)[bit / 8 - (isInKey ? 0 : key.length)] ^= (byte) (1 << (bit % 8));
        row.put(0, value);
        return true;
      }
    }
    return false;
  }

  /** Adds the next row. */
  public void add(byte[] key, ByteBuffer row) {
    found.add(key, row);
  }

  public boolean hasSum() {
    return stored != null && stored.isWhole();
  }

  /** Whether the sum proves that the added rows are exactly those of the table. */
  public boolean holds() {
    return stored != null && stored.isWhole() && stored.hasSameRows(found);
  }
}
