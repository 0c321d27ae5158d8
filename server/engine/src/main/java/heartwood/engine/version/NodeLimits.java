package heartwood.engine.version;

/**
 * What a node accepts, as it reports that to its peers. Immutable.
 *
 * @param version the highest cluster version
 * @param budgetBytes the largest command budget that its heap and its operator allow
 * @param affordableBytes the largest command budget that its heap allows; {@code Long.MAX_VALUE} if
 *     its release does not report that
 */
public record NodeLimits(int version, long budgetBytes, long affordableBytes, OldData oldData) {
  /** What a node does with data below {@link ClusterVersion#FLOOR}. */
  public enum OldData {
    /** It runs the previous release, which serves such data. */
    SERVES,
    /** It has heard of a member whose maximum is below the floor, so it raises nothing. */
    WAITS,
    /** It counts toward the majority that raises such data. */
    RAISES
  }
}
