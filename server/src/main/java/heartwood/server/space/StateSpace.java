package heartwood.server.space;

/**
 * The disk space for a node's state. Immutable.
 *
 * @param tableBytes the size of the current rows, with deleted values that are not swept yet
 * @param maxBytes a state of up to this size leaves enough space to accept writes; may be negative
 * @param marginBytes the part of that which stays free for checkpoints, merges and bursts
 * @param hasReserve whether enough is free outside the state's file. If not, no smaller state helps
 * @param missingBytes by how much the state is too large for a requested copy that may drop
 *     history, as with {@code defrag --shorten-history}. It is negative if that copy fits, and
 *     {@link #NO_COPY} without one
 */
public record StateSpace(
    long tableBytes,
    long maxBytes,
    long marginBytes,
    boolean hasReserve,
    Dumps dumps,
    long missingBytes) {
  public static final long NO_COPY = Long.MIN_VALUE;

  /** History leaves 1/8 of max-data-bytes free. */
  private static final int QUOTA_MARGIN = 8;

  /**
   * The files in Redis' formats that a drop-in exports.
   *
   * @param count how many copies of the live data exist during an export
   * @param presentBytes the size of those files now
   * @param marginBytes an export also leaves its own size free, up to this limit
   */
  public record Dumps(int count, long presentBytes, long marginBytes) {
    public static final Dumps NONE = new Dumps(0, 0, 0);
  }

  public StateSpace(long tableBytes, long maxBytes, long marginBytes, boolean hasReserve) {
    this(tableBytes, maxBytes, marginBytes, hasReserve, Dumps.NONE, NO_COPY);
  }

  public StateSpace withTableBytes(long bytes) {
    return new StateSpace(bytes, maxBytes, marginBytes, hasReserve, dumps, missingBytes);
  }

  /** The size of the state above which history is dropped for max-data-bytes. */
  public static long targetOfQuota(long quotaBytes) {
    return quotaBytes - quotaBytes / QUOTA_MARGIN;
  }

  /** The size of the state above which history is dropped to save disk space. */
  public long targetBytes() {
    return maxBytes - marginBytes;
  }

  /**
   * The space below the target that history leaves free for exports. History keeps at least a
   * quarter of what the live data leaves, because the exports may never fit.
   */
  long dumpBytes(long liveBytes) {
    long wantedBytes =
        dumps.count * liveBytes + Math.min(liveBytes, dumps.marginBytes) - dumps.presentBytes;
    return Math.max(0, Math.min(wantedBytes, (targetBytes() - liveBytes) / 4 * 3));
  }
}
