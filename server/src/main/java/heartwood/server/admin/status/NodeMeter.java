package heartwood.server.admin.status;

import heartwood.raft.core.Role;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.TermStart;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.DigestRing;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.StateMachine;
import heartwood.raft.node.Transport;
import heartwood.server.replication.EntryProposal;
import heartwood.server.report.DurationMeter;
import heartwood.server.report.LatencyEvents;
import heartwood.server.report.LatencyEvents.Event;
import heartwood.server.report.NodeReport;
import heartwood.server.threads.Stall;
import heartwood.server.trace.Tracer;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Measures a node from outside. It wraps the log, the state machine and the peers that {@link
 * heartwood.raft.node.RaftNode} uses, and passes every call on. Thread-safe.
 *
 * <p>Durations are always measured. Single messages and entries are recorded only while someone
 * watches the dashboard.
 */
public final class NodeMeter {
  private final AtomicLong elections = new AtomicLong();
  private final AtomicLong leaderChanges = new AtomicLong();
  private final NodeId self;
  private final DurationMeter syncs = new DurationMeter();
  private final DurationMeter applies = new DurationMeter();
  private final DurationMeter writes = new DurationMeter();
  private final WriteStages stages = new WriteStages();

  private final MessageSampler messages;
  private final EntryTracer entries;
  private final Tracer tracer;
  private final LatencyEvents latency;
  private final WriteSpans spans;
  private volatile boolean isWatched;

  public NodeMeter(NodeId self, Clock clock, Tracer tracer, LatencyEvents latency) {
    this.latency = latency;
    this.tracer = tracer;
    this.spans = new WriteSpans(tracer);
    this.self = self;
    this.messages = new MessageSampler(clock);
    this.entries = new EntryTracer(self, clock);
  }

  /** Counts this node's elections, and the changes of the leader. */
  public void onRoleChanged(Role role, boolean hasNewLeader) {
    elections.addAndGet(role == Role.CANDIDATE ? 1 : 0);
    leaderChanges.addAndGet(hasNewLeader ? 1 : 0);
  }

  long elections() {
    return elections.get();
  }

  long leaderChanges() {
    return leaderChanges.get();
  }

  /** The durations of synced writes to the log. */
  DurationMeter syncs() {
    return syncs;
  }

  DurationMeter applies() {
    return applies;
  }

  /** The time from the proposal of an entry on this node until its clients were answered. */
  DurationMeter writes() {
    return writes;
  }

  WriteStages stages() {
    return stages;
  }

  void watch(boolean isWatchedNow) {
    isWatched = isWatchedNow;
    if (!isWatchedNow) {
      messages.take();
      entries.clear();
    }
  }

  List<NodeReport.Message> takeMessages() {
    return messages.take();
  }

  List<NodeReport.Entry> entries() {
    return entries.entries();
  }

  /** Must be called once a second. */
  void sample() {
    syncs.sample();
    applies.sample();
    writes.sample();
    stages.sample();
  }

  /** Called on the raft loop when a message from a peer has arrived. */
  public void received(NodeId from, Message message) {
    if (tracer.isOn() && message instanceof Message.AppendEntriesAccepted accepted) {
      spans.onAccepted(from, accepted.matchIndex(), System.nanoTime());
    }
    if (isWatched && !(message instanceof Message.HeartbeatReply)) {
      messages.add(from, self, message);
      if (message instanceof Message.AppendEntriesAccepted accepted) {
        entries.stored(from, accepted.matchIndex());
      }
    }
  }

  public Transport transport(Transport transport) {
    return new Transport() {
      @Override
      public void send(NodeId to, Message message) {
        if (isWatched && !(message instanceof Message.Heartbeat)) {
          messages.add(self, to, message);
          if (message instanceof Message.AppendEntries append) {
            entries.sent(to, append);
          }
        }
        if (tracer.isOn() && message instanceof Message.AppendEntries append) {
          spans.onSent(to, append.entries(), System.nanoTime());
        }
        transport.send(to, message);
      }

      @Override
      public void flush() {
        transport.flush();
      }
    };
  }

  public StateMachine state(StateMachine state) {
    return new StateMachine() {
      @Override
      public void apply(LogEntry entry, @Nullable Proposal proposal) {
        long beginNanos = System.nanoTime();
        entries.committed(self, entry.index());
        Stall.APPLY.pass();
        state.apply(entry, proposal);
        long endNanos = System.nanoTime();
        applies.record(endNanos - beginNanos);
        latency.record(Event.APPLY, endNanos - beginNanos);
        if (proposal instanceof EntryProposal own && !own.batches().isEmpty()) {
          writes.record(endNanos - own.madeNanos());
          latency.record(Event.COMMIT, beginNanos - own.madeNanos());
          stages.onApplied(own, beginNanos, endNanos);
          if (tracer.isOn()) {
            spans.onApplied(entry, own, beginNanos, endNanos);
          }
        }
        entries.applied(self, entry.index());
      }

      @Override
      public long appliedIndex() {
        return state.appliedIndex();
      }

      @Override
      public long appliedTerm() {
        return state.appliedTerm();
      }

      @Override
      public long durableIndex() {
        return state.durableIndex();
      }

      @Override
      public DigestRing digests() {
        return state.digests();
      }

      @Override
      public boolean isUnburdened() {
        return state.isUnburdened();
      }

      @Override
      public boolean appliesQuickly(Proposal proposal) {
        return state.appliesQuickly(proposal);
      }

      @Override
      public void runInline(Runnable task) {
        state.runInline(task);
      }

      @Override
      public void requestDurable() {
        state.requestDurable();
      }
    };
  }

  public LogStore log(LogStore log) {
    return new LogStore() {
      @Override
      public long suspectTerm() {
        return log.suspectTerm();
      }

      @Override
      public boolean tryMarkSuspect(long term) {
        return log.tryMarkSuspect(term);
      }

      @Override
      public void write(LogBatch batch) {
        long beginNanos = System.nanoTime();
        Stall.JOURNAL.pass();
        log.write(batch);
        long endNanos = System.nanoTime();
        syncs.record(endNanos - beginNanos);
        latency.record(Event.LOG_FSYNC, endNanos - beginNanos);
        if (tracer.isOn()) {
          spans.onSynced(batch.entries(), beginNanos, endNanos);
        }
        List<LogEntry> written = batch.entries();
        if (!written.isEmpty()) {
          entries.stored(self, written.get(written.size() - 1).index());
        }
      }

      @Override
      public HardState hardState() {
        return log.hardState();
      }

      @Override
      public long baseIndex() {
        return log.baseIndex();
      }

      @Override
      public long baseTerm() {
        return log.baseTerm();
      }

      @Override
      public long lastIndex() {
        return log.lastIndex();
      }

      @Override
      public List<TermStart> termStarts() {
        return log.termStarts();
      }

      @Override
      public long termAt(long index) {
        return log.termAt(index);
      }

      @Override
      public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) {
        return log.read(fromIndex, toIndex, maxBytes);
      }

      @Override
      public void compact(long index) {
        log.compact(index);
      }

      @Override
      public void reset(long index, long term) {
        log.reset(index, term);
      }

      @Override
      public void repair(LogEntry entry) {
        log.repair(entry);
      }

      @Override
      public long sizeBytes() {
        return log.sizeBytes();
      }

      @Override
      public void close() {
        log.close();
      }
    };
  }
}
