package heartwood.engine.keyspace.job;

import heartwood.engine.keyspace.limit.Slice;

/**
 * The limits of a {@link Job}. The leader puts them into the log with the command that begins the
 * job, so all nodes use the same ones. Immutable.
 *
 * @param sliceBytes the most work of one slice, see {@link Slice}
 * @param idleMillis the job is abandoned if it gets no slice for this much log time
 */
public record JobLimits(int sliceBytes, int idleMillis) {
  /** A slice has about 1,600 small rows. A job outlasts a long wait for a checkpoint. */
  public static final JobLimits DEFAULT = new JobLimits(256 << 10, 60_000);
}
