package heartwood.tools.importing;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyScan;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.types.string.StringType;
import heartwood.rdb.ValueVisitor;
import heartwood.storage.Cursor;
import heartwood.storage.Row;

/**
 * An order-free digest of short strings, with their databases, keys and expiries. The source's are
 * added and a node's are subtracted, so one scan compares them all. Confined to one thread.
 */
final class StringSum {
  /** Longer strings cost little more if they are compared one by one. */
  static final int MAX_BYTES = 1024;

  private static final Hasher64 HASHER = Hashing.komihash5_0();

  private final long ignoredUntilMillis;
  private long sum;

  /**
   * @param ignoredUntilMillis keys that expire by then are left out
   */
  StringSum(long ignoredUntilMillis) {
    this.ignoredUntilMillis = ignoredUntilMillis;
  }

  /** Whether the node had exactly the strings that were added. */
  boolean isBalanced() {
    return sum == 0;
  }

  /** Adds a key of the source. False if the caller must compare it. */
  boolean tryAdd(int database, byte[] key, ValueDigest value) {
    boolean isCovered = value.isShortString() && lasts(value.expiry());
    sum += isCovered ? hash(database, key, value) : 0;
    return isCovered;
  }

  void subtractAll(Keyspace keyspace) {
    for (int database = 0; database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      try (Cursor rows = KeyScan.rows(keyspace, 0)) {
        while (rows.next()) {
          if (keyspace.types().ofRow(rows.value()) == StringType.STRING) {
            subtract(keyspace, database, rows);
          }
        }
      }
    }
  }

  private void subtract(Keyspace keyspace, int database, Cursor row) {
    byte[] key = MetadataRow.keyOf(row.key(), row.value());
    KeyEntry entry =
        keyspace
            .types()
            .decode(key, KeyLayout.bytes(row.key()), new Row(row.born(), row.value()), 0);
    if (entry.size() <= MAX_BYTES && lasts(entry.expiry())) {
      ValueDigest value = new ValueDigest(key, entry.expiry(), 0);
      value.stringPart(StringType.STRING.bytesOf(keyspace, entry));
      sum -= hash(database, key, value);
    }
  }

  boolean lasts(long expiry) {
    return expiry == ValueVisitor.NO_EXPIRY || expiry > ignoredUntilMillis;
  }

  private static long hash(int database, byte[] key, ValueDigest value) {
    long name = HASHER.hashLongLongToLong(database, HASHER.hashBytesToLong(key));
    return HASHER.hashLongLongLongToLong(name, value.expiry(), value.hash());
  }
}
