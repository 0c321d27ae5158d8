package heartwood.server.admin.status;

import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import heartwood.server.trace.Span;
import heartwood.server.trace.SpanIds;
import heartwood.server.trace.Tracer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the leader's spans of traced writes from timestamps. Thread-safe; the monitor is never
 * held during I/O. {@link NodeMeter} calls it only while tracing is on.
 *
 * <pre>
 *   SET  ├─ queue ─┬─ sync ──────┤      the commit of {@link WriteStages} is sync and replicate
 *                  ├─ replicate ─┬─ apply ─┤
 *                  └─ replicate ──────────────┤
 * </pre>
 *
 * A write is known to be slow only when it ends, so the stages of all recent entries are kept. A
 * majority commits an entry, so the fsync or a follower may end after the write. Such a stage gets
 * its span when it ends.
 */
final class WriteSpans {
  private static final Logger logger = LoggerFactory.getLogger(WriteSpans.class);

  /** A stage that ends after this many newer entries gets no span. */
  private static final int MAX_ENTRIES = 1024;

  private static final long WARNING_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Tracer tracer;

  /** By index. Guarded by this. */
  private final TreeMap<Long, Entry> entries = new TreeMap<>();

  /** The highest index that each follower has accepted. Guarded by this. */
  private final Map<NodeId, Long> matchIndexes = new HashMap<>();

  /** Confined to the apply thread. */
  private long lastWarningNanos = System.nanoTime() - WARNING_GAP_NANOS;

  private record Stage(String name, long beginNanos, long endNanos, Map<String, Object> facts) {}

  private static final class Entry {
    final long term;
    final Map<NodeId, Long> sentNanos = new HashMap<>();
    final List<Stage> stages = new ArrayList<>();
    final List<SpanIds> writes = new ArrayList<>();

    Entry(long term) {
      this.term = term;
    }
  }

  WriteSpans(Tracer tracer) {
    this.tracer = tracer;
  }

  synchronized void onSynced(List<LogEntry> written, long beginNanos, long endNanos) {
    Stage sync = new Stage("sync", beginNanos, endNanos, Map.of());
    written.forEach(each -> add(entryOf(each), sync));
  }

  /** If an entry is sent again, its span still begins with the first attempt. */
  synchronized void onSent(NodeId to, List<LogEntry> sent, long nanos) {
    for (LogEntry each : sent) {
      entryOf(each).sentNanos.putIfAbsent(to, nanos);
      matchIndexes.merge(to, each.index() - 1, Math::min);
    }
  }

  synchronized void onAccepted(NodeId from, long matchIndex, long nanos) {
    long before = matchIndexes.getOrDefault(from, matchIndex);
    if (before >= matchIndex) {
      return;
    }
    matchIndexes.put(from, matchIndex);
    for (Entry entry : entries.subMap(before, false, matchIndex, true).values()) {
      Long sent = entry.sentNanos.remove(from);
      if (sent != null) {
        add(entry, new Stage("replicate", sent, nanos, Map.of("heartwood.peer", from.toString())));
      }
    }
  }

  /** Called on the apply thread. Of an entry's slow writes, only the oldest is traced. */
  void onApplied(LogEntry entry, EntryProposal proposal, long beginNanos, long endNanos) {
    Stage apply = new Stage("apply", beginNanos, endNanos, Map.of());
    CommandBatch oldest = null;
    for (CommandBatch batch : proposal.executedBatches()) {
      for (int i = 0; batch.hasTraces() && i < batch.count(); i++) {
        SpanIds ids = batch.trace(i);
        if (ids != null) {
          finish(ids, batch, i, entry, proposal, apply);
        }
      }
      if (batch.writeCount() > 0
          && (oldest == null || batch.begunNanos() - oldest.begunNanos() < 0)) {
        oldest = batch;
      }
    }
    if (oldest != null && tracer.isSlow(endNanos - oldest.begunNanos())) {
      onSlow(oldest, entry, proposal, apply);
    }
  }

  private void onSlow(CommandBatch batch, LogEntry entry, EntryProposal proposal, Stage apply) {
    int first = 0;
    while (!batch.isWrite(first)) {
      first++;
    }
    SpanIds ids = batch.trace(first);
    if (ids == null) {
      ids = SpanIds.root();
      finish(ids, batch, first, entry, proposal, apply);
    }
    if (apply.endNanos - lastWarningNanos >= WARNING_GAP_NANOS) {
      lastWarningNanos = apply.endNanos;
      logger.warn(
          "slow write command={} index={} durationMs={} traceId={}",
          batch.spec(first).name(),
          entry.index(),
          TimeUnit.NANOSECONDS.toMillis(apply.endNanos - batch.begunNanos()),
          ids.traceId());
    }
  }

  private synchronized void finish(
      SpanIds write,
      CommandBatch batch,
      int operation,
      LogEntry applied,
      EntryProposal proposal,
      Stage apply) {
    String name = batch.spec(operation).name().toUpperCase(Locale.ROOT).replace('|', ' ');
    Map<String, Object> facts =
        Map.of(
            "db.operation.name",
            name,
            "heartwood.raft.index",
            applied.index(),
            "heartwood.raft.term",
            applied.term(),
            "heartwood.entry.bytes",
            (long) applied.payload().length);
    long beginNanos = batch.begunNanos();
    tracer.finish(new Span(name, Span.Kind.SERVER, write, beginNanos, apply.endNanos, facts));
    finish(write, new Stage("queue", beginNanos, proposal.madeNanos(), Map.of()));
    Entry entry = entryOf(applied);
    entry.stages.forEach(stage -> finish(write, stage));
    entry.writes.add(write);
    finish(write, apply);
  }

  private void add(Entry entry, Stage stage) {
    entry.stages.add(stage);
    entry.writes.forEach(write -> finish(write, stage));
  }

  private void finish(SpanIds write, Stage stage) {
    tracer.finish(
        new Span(
            stage.name,
            Span.Kind.INTERNAL,
            write.child(),
            stage.beginNanos,
            stage.endNanos,
            stage.facts));
  }

  private Entry entryOf(LogEntry logged) {
    Entry entry = entries.get(logged.index());
    if (entry == null || entry.term != logged.term()) {
      entry = new Entry(logged.term());
      entries.put(logged.index(), entry);
      if (entries.size() > MAX_ENTRIES) {
        entries.pollFirstEntry();
      }
    }
    return entry;
  }
}
