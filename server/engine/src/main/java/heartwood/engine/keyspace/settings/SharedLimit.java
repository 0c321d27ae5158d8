package heartwood.engine.keyspace.settings;

import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits that all nodes share.
 *
 * <pre>
 *   a row   format 1 (1 byte) │ 8 bytes for each limit of the row, in the order below
 * </pre>
 *
 * A limit that its row lacks has its default. A new limit goes at the end, with a new feature. Rows
 * contain it only once the cluster has that feature, so an old entry writes the same bytes as ever.
 */
public enum SharedLimit {
  /** How many entries form a block of a stream, which decides what trimming with ~ removes. */
  STREAM_BLOCK_SIZE(SettingRow.STREAM_BLOCK_SIZE, 100, Feature.SHARED_LIMITS),

  /** How long a token of ONCE is valid, in milliseconds. */
  ONCE_RETENTION(SettingRow.LIMITS, 10 * 60_000, Feature.SHARED_LIMITS),

  /** The most tokens of ONCE that are stored. */
  ONCE_MAX_TOKENS(SettingRow.LIMITS, 10_000_000, Feature.SHARED_LIMITS),

  /** The size of the state above which a leader refuses to add data; 0 for no limit. */
  MAX_DATA_BYTES(SettingRow.LIMITS, 0, Feature.SHARED_LIMITS),
  /** The dialect of a search that names none. */
  SEARCH_DIALECT(SettingRow.LIMITS, 1, Feature.SEARCH_OPTIONS),

  /** The most steps of one script. A change of the default needs a cluster version. */
  SCRIPT_STEPS(SettingRow.LIMITS, 1_000_000_000, Feature.SCRIPT_STEP_SETTING),

  /** Whether history records the addresses of clients: 0 for no, 1 for yes, and -1 if never set. */
  HISTORY_ADDRESSES(SettingRow.LIMITS, -1, Feature.SENDERS),

  /** Which failures are rolled back: 0 for none, 1 for scripts, 2 for all, and -1 if never set. */
  ROLLBACK_ON_ERROR(SettingRow.LIMITS, -1, Feature.ROLLBACK_ON_ERROR);

  public static final int MAX_DIALECT = 4;

  /** Ordinary scripts keep working if someone mistakes the unit for milliseconds. */
  public static final long MIN_SCRIPT_STEPS = 1_000_000;

  /** Nothing can cancel a script without a trial, so an endless one must end within minutes. */
  public static final long MAX_SCRIPT_STEPS = 5_000_000_000L;

  private static final byte FORMAT = 1;
  private static final List<SharedLimit> ALL = List.of(values());

  /** By ordinal: the number of earlier limits in the same row. A row's limits are neighbours. */
  private static final int[] POSITIONS =
      ALL.stream().mapToInt(SharedLimit::countEarlierInRow).toArray();

  private final SettingRow row;
  private final long defaultValue;
  private final Feature feature;

  SharedLimit(SettingRow row, long defaultValue, Feature feature) {
    this.row = row;
    this.defaultValue = defaultValue;
    this.feature = feature;
  }

  /** The values of all limits at one revision. Immutable. */
  @SuppressWarnings("EnumOrdinal") // The array has a place for each limit.
  public static final class Values {
    public static final Values DEFAULT = new Values();

    private final long[] values = new long[ALL.size()];

    private Values() {
      Arrays.setAll(values, i -> ALL.get(i).defaultValue);
    }

    public static Values read(ReadTxn txn) {
      Values read = new Values();
      ByteBuffer bytes = null;
      for (SharedLimit limit : ALL) {
        bytes = limit.position() == 0 ? limit.row.read(txn) : bytes;
        read.values[limit.ordinal()] = limit.valueIn(bytes);
      }
      return read;
    }

    public long get(SharedLimit limit) {
      return values[limit.ordinal()];
    }

    public boolean isDefault(SharedLimit limit) {
      return get(limit) == limit.defaultValue;
    }
  }

  public long defaultValue() {
    return defaultValue;
  }

  public Feature feature() {
    return feature;
  }

  public SettingRow row() {
    return row;
  }

  public long read(ReadTxn txn) {
    return valueIn(row.read(txn));
  }

  /** The bytes of this limit's row after the limit has changed. */
  public byte[] encode(long value, ReadTxn txn, int clusterVersion) {
    List<SharedLimit> stored =
        ALL.stream()
            .filter(each -> each.row == row)
            .filter(each -> each.compareTo(this) <= 0 || each.feature.isIn(clusterVersion))
            .toList();
    ByteBuffer before = stored.size() == 1 ? null : row.read(txn);
    ByteBuffer after = ByteBuffer.allocate(1 + stored.size() * Long.BYTES).put(FORMAT);
    stored.forEach(each -> after.putLong(each == this ? value : each.valueIn(before)));
    return after.array();
  }

  private long valueIn(@Nullable ByteBuffer bytes) {
    int offset = 1 + position() * Long.BYTES;
    return bytes != null && offset < bytes.limit() ? bytes.getLong(offset) : defaultValue;
  }

  @SuppressWarnings("EnumOrdinal") // The array has a place for each limit.
  private int position() {
    return POSITIONS[ordinal()];
  }

  private int countEarlierInRow() {
    return (int) ALL.stream().filter(each -> each.row == row && each.compareTo(this) < 0).count();
  }
}
