package heartwood.server.dispatch.blocking;

import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.dispatch.blocking.Waiter.State;
import heartwood.server.dispatch.client.BlockedState.Ending;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.dispatch.consensus.WritePath;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.Deadlines;
import heartwood.server.replication.EntryProposal.Tries;
import heartwood.server.replication.Ticket;
import heartwood.server.replication.apply.BlockedExecution.Supply;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.NodeStatistics.CacheQueue;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The clients in blocking commands such as BLPOP. They wait on the leader, and waiting writes
 * nothing to the log but a {@link BlockingRequest.Arrival}. Confined to the raft loop, except where
 * a method says any thread.
 *
 * <p>Some commands only read, such as XREAD. Their clients never appear in an entry; see {@link
 * BlockedReader}.
 *
 * <p>When a command is proposed that may add elements to a key, the entry also contains the
 * commands of the clients that wait for the key, oldest first, directly after that command. So a
 * client is served before any later command sees the element, as in Redis:
 *
 * <pre>
 *   entry    LPUSH queue job │ blocked|retry BLPOP queue 0 │ LLEN queue …
 * </pre>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A client is in at most one open entry. Its timeout, CLIENT UNBLOCK and a disconnection wait
 *       for the end of that entry.
 *   <li>No client gets an empty reply before it has been checked once, however short its timeout
 *       is.
 *   <li>No client waits while an element is available. All its keys are checked when it begins to
 *       wait. After that a queue is checked when its key is written, when its timer is due, and
 *       when a client that should have taken an element has come back: see {@link WaitQueue}.
 *   <li>No entry tries a client that is known to have disconnected, and only entries of one term
 *       try a client. The client's node relies on both: see {@code ForwardOutcomes}.
 * </ol>
 */
public final class BlockedClients implements WritePath.Retries {
  private final RaftNode node;
  private final Executor raftLoop;
  private final Executor apply;
  private final BatchCompletion completion;
  private final WritePath writes;
  private final LongPredicate hasAppliedTerm;
  private final CommandSpec retrySpec;
  private final WaitQueues queues;
  private final QueueChecks checks;
  private final Waiters waiters;
  private final BlockedReader.Shared readers;
  private final CacheQueues cacheQueues;

  /** The clients that the next entry retries. It also has some that are no longer due. */
  private final ArrayDeque<BlockedClient> due = new ArrayDeque<>();

  /** The size of the largest retry since the last time that no client waited. */
  private int longestRetryBytes;

  public BlockedClients(
      RaftNode node,
      EngineThreads threads,
      BatchCompletion completion,
      WritePath writes,
      ReplicatedKeyspace state,
      CommandTable table,
      Waiters waiters) {
    this.node = node;
    this.raftLoop = threads.raftLoop();
    this.apply = threads.apply();
    this.completion = completion;
    this.writes = writes;
    this.waiters = waiters;
    this.queues = waiters.queues;
    this.checks = waiters.checks;
    this.hasAppliedTerm = term -> state.forwardOutcomes().appliedTerm() >= term;
    this.retrySpec = BlockedRetry.of(table);
    this.readers = new BlockedReader.Shared(raftLoop, apply, writes, state.blocking(), waiters);
    this.cacheQueues = new CacheQueues(() -> state.cache().status().settings());
    state.listeners().onWrites(new KeySignals(queues, waiters, raftLoop, checks::signal));
  }

  /** The command that tries a client's command again. */
  CommandSpec retrySpec() {
    return retrySpec;
  }

  /** How many clients wait. Any thread. */
  public int count() {
    return waiters.count();
  }

  /** How many keys clients wait for. Any thread. */
  public int keyCount() {
    return queues.keyCount();
  }

  /** How many keys clients wait for in XREADGROUP. Any thread. */
  public int groupKeyCount() {
    return queues.groupKeyCount();
  }

  /** The cache key that a client has last blocked on, if any. Any thread. */
  public @Nullable CacheQueue cacheQueue() {
    return cacheQueues.latest();
  }

  /**
   * Adds a blocked client.
   *
   * @param batch has only the client's command
   * @param beginNanos when the wait began, by the monotonic clock
   */
  public void add(CommandBatch batch, BlockingRequest asked, Ticket ticket, long beginNanos) {
    if (!batch.isWrite(0)) {
      BlockedReader reader = new BlockedReader(readers, batch, asked);
      cacheQueues.onBlocked(reader, beginNanos);
      if (waiters.tryAdd(reader, beginNanos)) {
        reader.begin(node);
      }
      return;
    }
    BlockedClient blocked = new BlockedClient(this, batch, asked, ticket);
    cacheQueues.onBlocked(blocked, beginNanos);
    longestRetryBytes = Math.max(count() == 0 ? 0 : longestRetryBytes, blocked.retryBytes());
    if (!waiters.tryAdd(blocked, beginNanos) || waiters.tryEnd(blocked)) {
      return;
    }
    if (hasAppliedTerm.test(batch.term())) {
      checkAllKeys(blocked, true);
    } else {
      checkAfterEarlierTerms(blocked);
    }
  }

  /**
   * Checks the keys after a read index, because a new leader may not have applied a push that the
   * last one acknowledged (Raft §8).
   */
  private void checkAfterEarlierTerms(BlockedClient blocked) {
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            checkAgain(blocked);
          }

          @Override
          public void failed() {
            if (isUnchecked(blocked)) {
              waiters.giveBack(blocked);
            }
          }
        });
  }

  /**
   * Checks whether any key of a new client has an element. It does not wait for the open entries,
   * which saves a round trip. If they add an element, its key is signalled. If they take one, the
   * retry does nothing.
   *
   * @param mayDefer whether to check once more if older clients will take all that is found
   */
  private void checkAllKeys(BlockedClient blocked, boolean mayDefer) {
    checks.checkAllKeys(blocked, found -> onAllKeysChecked(blocked, found, mayDefer));
  }

  private void onAllKeysChecked(BlockedClient blocked, FirstCheck found, boolean mayDefer) {
    boolean hasElements = false;
    boolean isDue = found.needsEntry();
    for (int i = 0; i < found.supplies().size(); i++) {
      Supply supply = found.supplies().get(i);
      hasElements |= supply.count() > 0;
      isDue |= checks.tryOffer(blocked.places.get(i).queue, supply); // Older clients come first.
    }
    if (!isUnchecked(blocked)) {
      return;
    }
    if (isDue || (hasElements && !mayDefer)) {
      makeDue(blocked);
    } else if (hasElements) {
      // A retry would find nothing. But the client may time out only once the keys were empty.
      blocked.become(State.IDLE);
      raftLoop.execute(() -> writes.afterOpenEntries(() -> checkAgain(blocked))); // Proposes first.
    } else {
      waiters.rest(blocked);
    }
  }

  /** Repeats the check, unless the client was served or has ended. Apply thread. */
  private void checkAgain(BlockedClient blocked) {
    raftLoop.execute(
        () -> {
          if (isUnchecked(blocked)) {
            checkAllKeys(blocked, false);
          }
        });
  }

  private static boolean isUnchecked(BlockedClient blocked) {
    return blocked.isFirst && (blocked.state() == State.NEW || blocked.state() == State.IDLE);
  }

  /**
   * Lets the next entry retry the client. Its timeout is deferred until then, or the client might
   * get an empty reply although there is an element.
   */
  void makeDue(BlockedClient blocked) {
    blocked.become(State.DUE);
    due.addLast(blocked);
  }

  /** Called on the apply thread after an entry that retries the client's command was applied. */
  void tried(BlockedClient blocked, boolean isDone) {
    raftLoop.execute(isDone ? () -> waiters.remove(blocked) : () -> waiters.rest(blocked));
  }

  /** Called when an entry that retries the client's command has failed. */
  void failed(BlockedClient blocked, boolean isUnknown) {
    if (isUnknown) {
      waiters.remove(blocked);
      apply.execute(() -> completion.unknown(List.of(blocked.batch())));
    } else if (!waiters.tryEnd(blocked)) {
      makeDue(blocked);
    }
  }

  // ---- Entries ----

  @Override
  public int maxRetryBytes() {
    return count() == 0 ? 0 : RetryPlanner.MAX_RETRY_BYTES + longestRetryBytes;
  }

  @Override
  public boolean isEntryDue() {
    return nextDue() != null;
  }

  private @Nullable BlockedClient nextDue() {
    for (BlockedClient next = due.peekFirst(); next != null; next = due.peekFirst()) {
      if (next.state() == State.DUE && next.client().isGone()) {
        waiters.drop(next);
      } else if (next.state() == State.DUE) {
        return next;
      }
      due.removeFirst();
    }
    return null;
  }

  @Override
  public List<Tries> retriesFor(List<CommandBatch> batches) {
    if (count() == 0) {
      return List.of();
    }
    RetryPlanner planner = new RetryPlanner(queues);
    BlockedClient next = nextDue();
    while (next != null && planner.tryAdd(next)) {
      next = nextDue();
    }
    for (CommandBatch batch : batches) {
      for (int i = 0; i < batch.count(); i++) {
        if (batch.isWrite(i)) {
          planner.onWrite(batch, i);
        }
      }
    }
    return planner.end();
  }

  // ---- Ending a wait without an element ----

  /** To be called once a tick. */
  public void tick(long nowNanos) {
    checks.tick();
    waiters.tick(nowNanos);
    cacheQueues.tick(waiters.all(), nowNanos);
  }

  /** For how long after {@code sinceNanos} {@link #tick} has nothing urgent to do. */
  public long idleNanos(long sinceNanos) {
    return checks.needsTicks() ? 0 : Deadlines.until(waiters.firstTimeoutNanos(), sinceNanos);
  }

  /** Ends a client's wait, if it is here. A reply that is in flight still reaches the client. */
  public void unblock(DispatchedClient client, Ending ending) {
    waiters.unblock(client, ending);
  }

  /** Removes a client that has disconnected, if it is blocked here. */
  public void onLeft(DispatchedClient client) {
    waiters.onLeft(client);
  }

  public void onLeadershipLost() {
    waiters.onLeadershipLost();
  }
}
