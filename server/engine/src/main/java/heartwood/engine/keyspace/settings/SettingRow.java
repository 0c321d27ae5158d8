package heartwood.engine.keyspace.settings;

import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The rows that hold settings. They are among the META rows of {@code KeyLayout}. */
public enum SettingRow {
  HISTORY(0x07),
  KEY_EVENTS(0x09),
  CACHE(0x0A),
  STREAM_BLOCK_SIZE(0x10),
  LIMITS(0x19),
  TRAITS(0x1A);

  private static final byte META = 1;

  private final byte kind;

  SettingRow(int kind) {
    this.kind = (byte) kind;
  }

  public byte[] rawKey() {
    return new byte[] {META, kind};
  }

  /** The row's bytes, which are valid until the transaction's next write; null if it is absent. */
  public @Nullable ByteBuffer read(ReadTxn txn) {
    Row row = txn.get(rawKey());
    return row == null ? null : row.value().slice();
  }
}
