package heartwood.engine.version;

/**
 * What a node accepts, as it reports that to its peers. Immutable.
 *
 * @param version the highest cluster version
 * @param budgetBytes the largest command budget that its heap and its operator allow
 * @param affordableBytes the largest command budget that its heap allows
 */
public record NodeLimits(int version, long budgetBytes, long affordableBytes, OldData oldData) {
  /** What a node does with data below {@link ClusterVersion#FLOOR}. */
  public enum OldData {
    /** The node runs the previous release, which serves such data. */
    SERVES,
    /** The node does not raise the data's version: a member's maximum is below the floor. */
    WAITS,
    /** The node counts toward the majority that raises the data's version to the floor. */
    RAISES
  }
}
