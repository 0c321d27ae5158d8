package heartwood.resp.netty;

/**
 * The limits for one request. Exceeding one closes the connection. Immutable.
 *
 * @param maxInlineBytes the longest line: an inline request, or a line with a length
 * @param maxArgumentCount the most arguments of one request, the command name included
 * @param maxBulkBytes the longest argument: {@code proto-max-bulk-len}
 * @param maxRequestBytes the longest request, headers included: {@code client-query-buffer-limit}
 * @param maxUnauthenticatedArgumentCount as maxArgumentCount, while the client must still
 *     authenticate
 * @param maxUnauthenticatedBulkBytes as maxBulkBytes, while the client must still authenticate
 */
public record FrameLimits(
    int maxInlineBytes,
    int maxArgumentCount,
    int maxBulkBytes,
    int maxRequestBytes,
    int maxUnauthenticatedArgumentCount,
    int maxUnauthenticatedBulkBytes) {

  /**
   * The defaults of Redis, except that Redis allows 2^31 - 1 arguments: see {@link
   * #withMaxArgumentCount}.
   */
  public static final FrameLimits DEFAULT =
      new FrameLimits(64 << 10, 1 << 20, 512 << 20, 1 << 30, 10, 16 << 10);

  public FrameLimits {
    requirePositive("maxInlineBytes", maxInlineBytes);
    requirePositive("maxArgumentCount", maxArgumentCount);
    requirePositive("maxBulkBytes", maxBulkBytes);
    requirePositive("maxRequestBytes", maxRequestBytes);
    requirePositive("maxUnauthenticatedArgumentCount", maxUnauthenticatedArgumentCount);
    requirePositive("maxUnauthenticatedBulkBytes", maxUnauthenticatedBulkBytes);
  }

  /**
   * A copy with a different argument size limit. Redis accepts any 64-bit size here. In Heartwood a
   * request never exceeds 2 GiB.
   */
  public FrameLimits withMaxBulkBytes(long bytes) {
    return new FrameLimits(
        maxInlineBytes,
        maxArgumentCount,
        clamp(bytes),
        maxRequestBytes,
        maxUnauthenticatedArgumentCount,
        maxUnauthenticatedBulkBytes);
  }

  /**
   * A copy with a different request size limit. Redis accepts any 64-bit size here. In Heartwood a
   * request never exceeds 2 GiB.
   */
  public FrameLimits withMaxRequestBytes(long bytes) {
    return new FrameLimits(
        maxInlineBytes,
        maxArgumentCount,
        maxBulkBytes,
        clamp(bytes),
        maxUnauthenticatedArgumentCount,
        maxUnauthenticatedBulkBytes);
  }

  public FrameLimits withMaxArgumentCount(int count) {
    return new FrameLimits(
        maxInlineBytes,
        count,
        maxBulkBytes,
        maxRequestBytes,
        maxUnauthenticatedArgumentCount,
        maxUnauthenticatedBulkBytes);
  }

  private static int clamp(long bytes) {
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  private static void requirePositive(String name, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
    }
  }
}
