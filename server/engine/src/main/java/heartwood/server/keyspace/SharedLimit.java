package heartwood.server.keyspace;

import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;

/**
 * The limits that all nodes share. They are part of the state, from cluster version 3 on.
 *
 * <pre>
 *   01 │ 19   →   format 1 (1 byte) │ a value of 8 bytes for each limit, in the order below
 * </pre>
 *
 * A new limit goes at the end. A limit that the row lacks has its default.
 */
public enum SharedLimit {
  /** How long a token of ONCE is valid, in milliseconds. */
  ONCE_RETENTION("once-retention", 10 * 60_000),

  /** The most tokens of ONCE that are stored. */
  ONCE_MAX_TOKENS("once-max-tokens", 10_000_000),

  /** The size of the state above which a leader refuses to add data; 0 for no limit. */
  MAX_DATA_BYTES("max-data-bytes", 0);

  private static final byte FORMAT = 1;

  private final String setting;
  private final long defaultValue;

  SharedLimit(String setting, long defaultValue) {
    this.setting = setting;
    this.defaultValue = defaultValue;
  }

  /** The name in CONFIG GET and CONFIG SET. */
  public String setting() {
    return setting;
  }

  /** The values of all limits at one revision. Immutable. */
  public static final class Values {
    public static final Values DEFAULT = new Values(new byte[] {FORMAT});

    private final byte[] row;

    private Values(byte[] row) {
      this.row = row;
    }

    public static Values read(ReadTxn txn) {
      Row stored = txn.get(rawKey());
      return stored == null ? DEFAULT : new Values(KeyLayout.bytes(stored.value()));
    }

    @SuppressWarnings("EnumOrdinal") // The order of the limits is the format of the row.
    public long get(SharedLimit limit) {
      int offset = 1 + limit.ordinal() * Long.BYTES;
      return offset < row.length ? ByteBuffer.wrap(row).getLong(offset) : limit.defaultValue;
    }
  }

  /** Changes this limit. */
  public void write(Keyspace keyspace, long value) {
    if (this == ONCE_RETENTION) {
      OnceTokens.keepFloor(keyspace);
    }
    Values before = Values.read(keyspace.reads());
    ByteBuffer row = ByteBuffer.allocate(1 + values().length * Long.BYTES).put(FORMAT);
    for (SharedLimit each : values()) {
      row.putLong(each == this ? value : before.get(each));
    }
    keyspace.writer().putRow(rawKey(), row.array());
  }

  private static byte[] rawKey() {
    return KeyLayout.metaKey(KeyLayout.META_SHARED_LIMITS);
  }
}
