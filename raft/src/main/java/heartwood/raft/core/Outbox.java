package heartwood.raft.core;

import static heartwood.raft.core.Ensure.ensure;

import heartwood.raft.core.Effect.Persist;
import heartwood.raft.core.Effect.Send;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the effects of a step, in order, and knows which writes are not durable yet. Confined to
 * the core.
 *
 * <p>Everything a message claims must be durable before the message is sent. So no part of the core
 * sends directly: {@link #send} checks which writes are still pending, and attaches the message to
 * the persist that it depends on.
 */
final class Outbox {
  private final RaftState state;

  // The results of the current step.

  private List<Effect> effects = new ArrayList<>();
  private List<LogEntry> appended = new ArrayList<>();
  private List<Send> afterPersist = new ArrayList<>();

  // The writes that are not durable yet.

  private long persistSequence;

  /** The sequence of the last persist that changed the term or the vote. */
  private long hardStateSequence;

  private long durableSequence;

  /**
   * Persists that are not durable yet: the sequence of each, and the index up to which it makes the
   * log durable.
   *
   * <p>The ABA case: an entry may be truncated and later appended again with the same index and
   * term, while its first write is still pending. So a truncation lowers the index of every pending
   * persist. Only the second write proves that the second entry is durable.
   */
  private final ArrayDeque<long[]> persists = new ArrayDeque<>();

  Outbox(RaftState state) {
    this.state = state;
  }

  /** Begins a step. */
  void begin() {
    effects = new ArrayList<>();
  }

  List<Effect> effects() {
    return effects;
  }

  void add(Effect effect) {
    effects.add(effect);
  }

  /** Sends a message as soon as the current term and vote are durable. */
  void send(NodeId to, Message message) {
    if (state.hardStateChanged() || hardStateSequence > durableSequence) {
      afterPersist.add(new Send(to, message));
    } else {
      effects.add(new Send(to, message));
    }
  }

  /** Sends a message as soon as all entries appended so far are durable. */
  void sendOnceWritten(NodeId to, Message message) {
    afterPersist.add(new Send(to, message));
  }

  /** Whether the current term and vote are durable. */
  boolean isHardStateDurable() {
    return hardStateSequence <= durableSequence;
  }

  /** Adds an appended entry to the next persist. */
  void append(LogEntry entry) {
    appended.add(entry);
  }

  /** Handles truncation of the log: the entry at {@code fromIndex} and all later ones are gone. */
  void truncate(long fromIndex) {
    state.setDurableIndex(Math.min(state.durableIndex(), fromIndex - 1));
    persists.forEach(persist -> persist[1] = Math.min(persist[1], fromIndex - 1));
    appended.removeIf(entry -> entry.index() >= fromIndex);
  }

  /**
   * Handles the replacement of the log by a snapshot. Pending writes prove nothing about the new
   * log.
   */
  void reset(long index) {
    persists.forEach(persist -> persist[1] = 0);
    state.setDurableIndex(index);
  }

  /** A durable snapshot includes all entries up to an index. */
  void onSnapshotDurable(long index) {
    state.setDurableIndex(Math.max(state.durableIndex(), index));
  }

  void onPersisted(long sequence) {
    ensure(sequence <= persistSequence, "a finished persist was requested", state);
    durableSequence = Math.max(durableSequence, sequence);
    while (!persists.isEmpty() && persists.getFirst()[0] <= sequence) {
      long[] done = persists.removeFirst();
      state.setDurableIndex(Math.max(state.durableIndex(), done[1]));
    }
  }

  /** Adds the persist of this step, with the messages that wait for it. */
  void gatherPersist() {
    boolean hardStateChanged = state.hardStateChanged();
    if (!hardStateChanged && appended.isEmpty() && afterPersist.isEmpty()) {
      return;
    }
    persistSequence++;
    if (hardStateChanged) {
      hardStateSequence = persistSequence;
    }
    long lastIndex = appended.isEmpty() ? 0 : appended.get(appended.size() - 1).index();
    persists.addLast(new long[] {persistSequence, lastIndex});
    effects.add(
        new Persist(
            persistSequence,
            appended,
            hardStateChanged,
            state.currentTerm(),
            state.votedFor(),
            state.commitIndex(),
            afterPersist));
    state.onHardStateHandedOut();
    appended = new ArrayList<>();
    afterPersist = new ArrayList<>();
  }

  /** Adds the effect that applies the newly committed entries. */
  void gatherApply() {
    long commitIndex = state.commitIndex();
    if (commitIndex > state.appliedIndex()) {
      effects.add(new Effect.Apply(state.appliedIndex() + 1, commitIndex));
      state.onApplied(commitIndex);
    }
  }
}
