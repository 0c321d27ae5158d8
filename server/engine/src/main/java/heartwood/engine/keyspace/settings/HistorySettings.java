package heartwood.engine.keyspace.settings;

import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings that limit how much history is kept. Part of the state, so it is the same on all
 * nodes. Immutable.
 *
 * <pre>
 *   01 │ 07   →   format 1 (1 byte) │ retention 8 │ most bytes 8 │ most versions 8,
 *                 then for each pattern: length 2 │ pattern
 * </pre>
 *
 * A state without this row has {@link #DEFAULT}.
 *
 * @param retentionMillis how long a moment can be read; 0: no history is kept
 * @param maxBytes the size of the history; above that, newer moments are dropped too; 0: no limit
 * @param maxVersionsPerKey the most versions of one key, including the present one; 0: no limit
 * @param excludePatterns keys that match one of these patterns have no history, from the revision
 *     that sets them. Each is spelled as in a {@link PatternList}
 */
public record HistorySettings(
    long retentionMillis, long maxBytes, long maxVersionsPerKey, List<String> excludePatterns) {
  public static final HistorySettings DEFAULT =
      new HistorySettings(24 * 3_600_000L, 10L << 30, 0, List.of());

  /** The longest pattern. */
  public static final int MAX_PATTERN_BYTES = 1024;

  /**
   * The highest allowed version limit. It is capped because a write may have to read this many
   * versions.
   */
  public static final int MAX_VERSIONS_PER_KEY = 10_000;

  private static final byte FORMAT = 1;

  /** Whether history is switched off. */
  public boolean isOff() {
    return retentionMillis == 0;
  }

  /** Reads the settings of a state. */
  public static HistorySettings read(ReadTxn txn) {
    ByteBuffer value = SettingRow.HISTORY.read(txn);
    if (value == null) {
      return DEFAULT;
    }

    byte format = value.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of the history settings: " + format);
    }
    long retentionMillis = value.getLong();
    long maxBytes = value.getLong();
    long maxVersionsPerKey = value.getLong();
    return new HistorySettings(retentionMillis, maxBytes, maxVersionsPerKey, readPatterns(value));
  }

  /** Reads the rest of a row: for each pattern, length 2 │ pattern. */
  static List<String> readPatterns(ByteBuffer row) {
    List<String> patterns = new ArrayList<>();
    while (row.hasRemaining()) {
      byte[] pattern = new byte[row.getShort()];
      row.get(pattern);
      patterns.add(PatternList.spell(pattern));
    }
    return List.copyOf(patterns);
  }

  /** The patterns as bytes. */
  public List<byte[]> rawPatterns() {
    return excludePatterns.stream().map(PatternList::bytesOf).toList();
  }

  public byte[] encode() {
    byte[] tail = encodePatterns(rawPatterns());
    ByteBuffer row = ByteBuffer.allocate(25 + tail.length).put(FORMAT);
    return row.putLong(retentionMillis)
        .putLong(maxBytes)
        .putLong(maxVersionsPerKey)
        .put(tail)
        .array();
  }

  static byte[] encodePatterns(List<byte[]> patterns) {
    ByteBuffer row = ByteBuffer.allocate(patterns.stream().mapToInt(each -> 2 + each.length).sum());
    patterns.forEach(each -> row.putShort((short) each.length).put(each));
    return row.array();
  }
}
