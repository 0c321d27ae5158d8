package heartwood.server.admin.status;

import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message.AppendEntries;
import heartwood.raft.message.NodeId;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Step;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Records when single entries are sent, stored, committed and applied, for people who watch the
 * dashboard. Thread-safe. While no entry is traced, each step only reads one field.
 */
final class EntryTracer {
  private static final int MAX_ENTRIES = 8;

  /**
   * The shortest time between two traced entries. Under load there are thousands of entries a
   * second, but people can follow only a few.
   */
  private static final long MIN_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long NONE = Long.MAX_VALUE;

  private final NodeId owner;
  private final Clock clock;
  private final ArrayDeque<Trace> traces = new ArrayDeque<>();

  /** The index of the traced entry. */
  private volatile long followed = NONE;

  /** The last index on the disk of this node. */
  private volatile long ownIndex;

  private static final class Trace {
    final NodeReport.Entry entry;
    final long beginNanos = System.nanoTime();
    final List<Step> steps = new ArrayList<>();

    /** Starts a trace. It keeps only the length of the payload, which may be large. */
    Trace(LogEntry entry, long atMillis) {
      this.entry =
          new NodeReport.Entry(
              entry.index(),
              entry.term(),
              entry.kind().name().toLowerCase(Locale.ROOT),
              entry.payload().length,
              atMillis,
              List.of());
    }

    NodeReport.Entry report() {
      return new NodeReport.Entry(
          entry.index(),
          entry.term(),
          entry.kind(),
          entry.bytes(),
          entry.atMillis(),
          List.copyOf(steps));
    }
  }

  EntryTracer(NodeId owner, Clock clock) {
    this.owner = owner;
    this.clock = clock;
  }

  /**
   * Called when a leader sends entries. Starts to trace the last of them if the previous trace is
   * old enough.
   */
  synchronized void sent(NodeId to, AppendEntries append) {
    if (append.entries().isEmpty()) {
      return;
    }
    LogEntry last = append.entries().get(append.entries().size() - 1);
    Trace newest = traces.peekLast();
    if (newest == null
        || (last.index() != newest.entry.index()
            && System.nanoTime() - newest.beginNanos > MIN_GAP_NANOS)) {
      if (traces.size() == MAX_ENTRIES) {
        traces.removeFirst();
      }
      traces.addLast(new Trace(last, clock.millis()));
      followed = last.index();
    }
    if (last.index() >= followed) {
      step("sent", to);
      if (ownIndex >= followed) {
        step("stored", owner); // A leader may store an entry before it can send it.
      }
    }
  }

  /** Called when a node has all entries up to an index on disk. */
  void stored(NodeId node, long index) {
    if (node.equals(owner)) {
      ownIndex = index;
    }
    if (index >= followed) {
      step("stored", node);
    }
  }

  void committed(NodeId self, long index) {
    if (index == followed) {
      step("committed", self);
    }
  }

  void applied(NodeId self, long index) {
    if (index == followed) {
      step("applied", self);
    }
  }

  private synchronized void step(String what, NodeId node) {
    Trace trace = traces.peekLast();
    String name = node.toString();
    if (trace != null && !has(trace, what, name)) {
      double afterMillis = Math.round((System.nanoTime() - trace.beginNanos) / 1e4) / 100.0;
      trace.steps.add(new Step(what, name, afterMillis));
    }
  }

  private static boolean has(Trace trace, String what, String node) {
    return trace.steps.stream()
        .anyMatch(step -> step.what().equals(what) && step.node().equals(node));
  }

  synchronized void clear() {
    followed = NONE;
    traces.clear();
  }

  synchronized List<NodeReport.Entry> entries() {
    return traces.stream().map(Trace::report).toList();
  }
}
