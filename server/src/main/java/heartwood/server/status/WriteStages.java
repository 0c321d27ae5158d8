package heartwood.server.status;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import heartwood.server.report.DurationMeter;
import java.util.Map;

/**
 * Where the time of writes goes on the leader. Each write counts once in each stage, so the means
 * of the stages add up to its mean time in the node. The commands of a batch count as read together
 * with its first one. Thread-safe.
 *
 * <pre>
 *   read from its socket ─ queue ─► proposed ─ commit ─► applying begins ─ apply ─► reply is ready
 * </pre>
 */
final class WriteStages {
  private final DurationMeter queue = new DurationMeter();
  private final DurationMeter commit = new DurationMeter();
  private final DurationMeter apply = new DurationMeter();

  void onApplied(EntryProposal entry, long beginNanos, long endNanos) {
    for (CommandBatch batch : entry.batches()) {
      int writes = batch.writeCount();
      if (writes > 0) {
        queue.record(entry.madeNanos() - batch.begunNanos(), writes);
        commit.record(beginNanos - entry.madeNanos(), writes);
        apply.record(endNanos - beginNanos, writes);
      }
    }
  }

  /** Must be called once a second. */
  void sample() {
    queue.sample();
    commit.sample();
    apply.sample();
  }

  /** By the names of their metrics. */
  Map<String, DurationMeter.Totals> totals() {
    return Map.of(
        "write_queue", queue.totals(),
        "write_commit", commit.totals(),
        "write_apply", apply.totals());
  }
}
