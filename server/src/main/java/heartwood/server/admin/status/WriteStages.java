package heartwood.server.admin.status;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import heartwood.server.report.DurationMeter;
import java.util.Map;

/**
 * Measures the time that writes spend in each stage on the leader. Each write counts once in each
 * stage, so the means of the stages add up to a write's mean time in the node. All commands of a
 * batch are timed from when its first command was read. Thread-safe.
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
    for (CommandBatch batch : entry.executedBatches()) {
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

  /** The totals of the stages, keyed by metric name. */
  Map<String, DurationMeter.Totals> totals() {
    return Map.of(
        "write_queue", queue.totals(),
        "write_commit", commit.totals(),
        "write_apply", apply.totals());
  }
}
