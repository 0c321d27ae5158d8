package heartwood.server.space;

/**
 * The disk space for a node's state. Immutable.
 *
 * @param tableBytes what the current rows take, with deleted values that are not swept yet
 * @param maxBytes a state of up to this size leaves enough space to accept writes; may be negative
 * @param marginBytes the part of that which stays free for checkpoints, merges and bursts
 * @param hasReserve whether enough is free outside the state's file. If not, no smaller state helps
 * @param missingBytes by how much the state is too large for a copy that may shorten history;
 *     negative if that copy fits, and {@link #NO_COPY} without one
 */
public record StateSpace(
    long tableBytes,
    long maxBytes,
    long marginBytes,
    boolean hasReserve,
    Dumps dumps,
    long missingBytes) {
  public static final long NO_COPY = Long.MIN_VALUE;

  /** History leaves this part of the quota free. */
  private static final int QUOTA_MARGIN = 8;

  /**
   * A drop-in's files for Redis.
   *
   * @param count how many copies of the live data exist during an export
   * @param presentBytes what they take now
   * @param marginBytes an export also leaves its own size free, up to this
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

  /** The size of the state above which history gives way to max-data-bytes. */
  public static long targetOfQuota(long quotaBytes) {
    return quotaBytes - quotaBytes / QUOTA_MARGIN;
  }

  /** The size of the state above which history gives way to the disk. */
  public long targetBytes() {
    return maxBytes - marginBytes;
  }

  /** What history leaves below the target. It keeps a quarter, because the dumps may never fit. */
  long dumpBytes(long liveBytes) {
    long wantedBytes =
        dumps.count * liveBytes + Math.min(liveBytes, dumps.marginBytes) - dumps.presentBytes;
    return Math.max(0, Math.min(wantedBytes, (targetBytes() - liveBytes) / 4 * 3));
  }
}
