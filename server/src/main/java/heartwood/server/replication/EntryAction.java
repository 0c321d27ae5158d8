package heartwood.server.replication;

import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.TimeGaps.Gap;
import heartwood.engine.keyspace.settings.DataTraits;
import java.nio.ByteBuffer;

/**
 * What an entry does before its commands and its sweep. {@link EntryFormat#action} decodes it, and
 * {@code EntryActions} carries it out. Only {@link None} and {@link SetBudget} can be followed by
 * commands.
 */
public sealed interface EntryAction {
  EntryAction NONE = new None();

  /** An ordinary entry: it has commands, sweeps, or only moves the log's time. */
  record None() implements EntryAction {}

  /**
   * Sets the memory that one command may hold. A cluster's first entry does that, and so does each
   * entry that raises the cluster version.
   *
   * @param traits used only in a cluster's first entry
   */
  record SetBudget(long bytes, DataTraits traits) implements EntryAction {}

  /** Gives the cluster a new incarnation, and skips revisions. The seed determines both. */
  record NewIncarnation() implements EntryAction {}

  /** Skips revisions as {@link NewIncarnation} does, but keeps the incarnation. */
  record SkipRevisions() implements EntryAction {}

  /**
   * Updates the subscriber counts that scripts see.
   *
   * @param reports a sequence of encoded {@code SubscriberReport}s
   */
  record CountSubscribers(ByteBuffer reports) implements EntryAction {}

  /**
   * Evicts cache keys.
   *
   * @param victims the keys, as {@code Eviction} encodes them
   */
  record Evict(ByteBuffer victims) implements EntryAction {}

  /** Sets how much history fits on the disks. */
  record SetDiskLimit(DiskLimit limit) implements EntryAction {}

  /** Sets the {@code HistoryFactor}. */
  record SetHistoryFactor(int percent) implements EntryAction {}

  /**
   * Records a gap in log time before this entry, and how far log time is ahead of the clocks.
   *
   * @param clocksMillis the time of the clocks, or 0 if the leader does not know it
   */
  record CheckClocks(long clocksMillis) implements EntryAction {}

  /** Records a gap that the cluster version of its time could not record. */
  record RecordGap(Gap gap) implements EntryAction {}
}
