package heartwood.engine.keyspace.settings;

import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Names the keys of the cache, and limits their size. Part of the state since cluster version 10.
 * Immutable.
 *
 * <pre>
 *   01 │ 0A   →   format 1 (1 byte) │ limit 8 │ evicts only expiring keys 1 │ a bit for each
 *                 database 4, then for each pattern: length 2 │ pattern
 * </pre>
 *
 * A state without this row has {@link #NONE}.
 */
public final class CacheSettings {
  public static final CacheSettings NONE = new CacheSettings(List.of(), 0, 0, false);

  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 14;

  private final List<String> patterns;
  private final GlobPattern[] globs;
  private final boolean isMisread;
  private final int databaseBits;
  private final long maxBytes;
  private final boolean evictsOnlyExpiring;

  private CacheSettings(
      List<String> patterns, int databaseBits, long maxBytes, boolean evictsOnlyExpiring) {
    this.patterns = List.copyOf(patterns);
    this.databaseBits = databaseBits;
    this.maxBytes = maxBytes;
    this.evictsOnlyExpiring = evictsOnlyExpiring;
    globs = rawPatterns().stream().map(GlobPattern::new).toArray(GlobPattern[]::new);
    isMisread = PatternList.indexOfLoneStar(patterns) >= 0;
  }

  private CacheSettings(CacheSettings keys, long maxBytes, boolean evictsOnlyExpiring) {
    patterns = keys.patterns;
    globs = keys.globs;
    isMisread = keys.isMisread;
    databaseBits = keys.databaseBits;
    this.maxBytes = maxBytes;
    this.evictsOnlyExpiring = evictsOnlyExpiring;
  }

  public static CacheSettings read(ReadTxn txn) {
    ByteBuffer row = SettingRow.CACHE.read(txn);
    if (row == null) {
      return NONE;
    }
    byte format = row.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of the cache settings: " + format);
    }
    long maxBytes = row.getLong();
    boolean evictsOnlyExpiring = row.get() != 0;
    int databaseBits = row.getInt();
    return new CacheSettings(
        HistorySettings.readPatterns(row), databaseBits, maxBytes, evictsOnlyExpiring);
  }

  public byte[] encode() {
    byte[] tail = HistorySettings.encodePatterns(rawPatterns());
    return ByteBuffer.allocate(HEAD_BYTES + tail.length)
        .put(FORMAT)
        .putLong(maxBytes)
        .put((byte) (evictsOnlyExpiring ? 1 : 0))
        .putInt(databaseBits)
        .put(tail)
        .array();
  }

  /**
   * Keys that match one of these are cache keys, in any database. Each is spelled as in a {@link
   * PatternList}.
   */
  public List<String> patterns() {
    return patterns;
  }

  public List<byte[]> rawPatterns() {
    return patterns.stream().map(PatternList::bytesOf).toList();
  }

  /** The databases that have only cache keys, in ascending order. */
  public List<Integer> databases() {
    return IntStream.range(0, Integer.SIZE).filter(this::hasDatabase).boxed().toList();
  }

  /** The size above which the leader evicts keys; 0: it evicts none. */
  public long maxBytes() {
    return maxBytes;
  }

  public boolean evictsOnlyExpiring() {
    return evictsOnlyExpiring;
  }

  public CacheSettings withPatterns(List<String> others) {
    return others.equals(patterns)
        ? withMaxBytes(maxBytes)
        : new CacheSettings(others, databaseBits, maxBytes, evictsOnlyExpiring);
  }

  public CacheSettings withDatabases(List<Integer> others) {
    int bits = others.stream().mapToInt(each -> 1 << each).reduce(0, (a, b) -> a | b);
    return bits == databaseBits
        ? withMaxBytes(maxBytes)
        : new CacheSettings(patterns, bits, maxBytes, evictsOnlyExpiring);
  }

  public CacheSettings withMaxBytes(long other) {
    return new CacheSettings(this, other, evictsOnlyExpiring);
  }

  public CacheSettings withOnlyExpiring(boolean other) {
    return new CacheSettings(this, maxBytes, other);
  }

  /**
   * Whether a lone star makes every key a cache key by mistake. Only entries before cluster version
   * 11 store such a list. The leader then chooses no victims.
   */
  public boolean isMisread() {
    return isMisread;
  }

  /** Whether the user has accepted the loss of cache keys, by naming them and setting a limit. */
  public boolean allowsEviction() {
    return maxBytes > 0 && namesKeys() && !isMisread;
  }

  /** Whether any key can be a cache key. */
  public boolean namesKeys() {
    return databaseBits != 0 || globs.length > 0;
  }

  /** Whether these settings were derived from earlier ones, and no step has named other keys. */
  @SuppressWarnings("ArrayEquals") // Each change of the keys creates another array.
  public boolean keepsKeysOf(CacheSettings earlier) {
    return globs == earlier.globs;
  }

  /** Whether the cluster has never had a value for any of the settings. */
  @SuppressWarnings("ReferenceEquality") // Each value, even a default, creates another instance.
  public boolean isUnset() {
    return this == NONE;
  }

  /** Whether all keys of a database are cache keys. */
  public boolean hasDatabase(int database) {
    return database >= 0 && (databaseBits >>> database & 1) != 0;
  }

  /** Whether a database can have cache keys. */
  public boolean mayCover(int database) {
    return globs.length > 0 || hasDatabase(database);
  }

  /** Whether a key is a cache key. */
  public boolean covers(int database, byte[] key) {
    if (hasDatabase(database)) {
      return true;
    }
    for (GlobPattern each : globs) {
      if (each.matches(key)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a cache key with or without an expiry may be evicted now. */
  public boolean mayEvict(boolean hasExpiry) {
    return maxBytes > 0 && (hasExpiry || !evictsOnlyExpiring);
  }
}
