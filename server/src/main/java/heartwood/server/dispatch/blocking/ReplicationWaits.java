package heartwood.server.dispatch.blocking;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Acknowledgements;
import heartwood.raft.core.RaftCore;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.RaftNode;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.replication.Deadlines;
import heartwood.server.replication.Deadlines.Deadline;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The clients in WAIT and WAITAOF, which wait until enough nodes hold what they wrote. Each
 * connection has at most one wait. Confined to the raft loop, except where a method says any
 * thread.
 *
 * <p>The wait begins when all earlier commands of the client are answered, so the leader's log has
 * all its writes by then. It is enough to wait until the nodes hold that whole log: then no node
 * has to remember which client wrote which entry, not even across a change of the leader.
 */
public final class ReplicationWaits {
  private final RaftNode node;
  private final NodeId self;
  private final NodeClock clock;
  private final Executor apply;
  private final BatchCompletion completion;

  private final Map<DispatchedClient, Waiting> waiting = new LinkedHashMap<>();
  private volatile int count;
  private final Deadlines<DispatchedClient> timeouts = new Deadlines<>();

  /** How much of the log was on this node's disk at the last {@link #check}. */
  private long checkedDurableIndex;

  /**
   * The waits for the same numbers of nodes, in the order of arrival. Indexes only grow, so no wait
   * is over before the one ahead of it.
   */
  private final TreeMap<Acknowledgements, Set<DispatchedClient>> queues =
      new TreeMap<>(
          Comparator.comparingLong(Acknowledgements::followers)
              .thenComparingLong(Acknowledgements::ownDisks));

  /** A wait, and the index up to which nodes must hold the log. */
  private record Waiting(
      ReplicationWait asked, long index, @Nullable Deadline<DispatchedClient> timeout) {
    /** The wanted numbers, clamped so that waits with the same meaning share a queue. */
    Acknowledgements wanted() {
      return new Acknowledgements(
          Math.max(0, Math.min(2, asked.wanted().ownDisks())),
          Math.max(0, asked.wanted().followers()));
    }
  }

  public ReplicationWaits(
      RaftNode node, NodeId self, NodeClock clock, Executor apply, BatchCompletion completion) {
    this.node = node;
    this.self = self;
    this.clock = clock;
    this.apply = apply;
    this.completion = completion;
  }

  /** How many clients wait. Any thread. */
  public int count() {
    return count;
  }

  public void add(ReplicationWait wait) {
    long deadline = Deadlines.after(wait.beginNanos(), wait.timeoutMillis());
    Waiting added =
        new Waiting(wait, node.core().lastIndex(), timeouts.add(deadline, wait.client()));
    waiting.put(wait.client(), added);
    count = waiting.size();
    queues.computeIfAbsent(added.wanted(), absent -> new LinkedHashSet<>()).add(wait.client());
    if (node.isLeader()) {
      node.replicateNow();
      check();
    } else {
      onLeadershipLost();
    }
  }

  /**
   * To be called when nodes may hold more entries than before, and regularly, because waits time
   * out.
   */
  public void check() {
    if (waiting.isEmpty()) {
      return;
    }
    checkedDurableIndex = node.core().durableIndex();
    while (timeouts.first() <= clock.monotonicNanos()) {
      tryUnblock(timeouts.removeFirst(), false);
    }
    Acknowledgements tooMany =
        new Acknowledgements(0, node.core().configuration().members().size() + 1L);
    for (Set<DispatchedClient> queue : List.copyOf(queues.headMap(tooMany).values())) {
      while (!queue.isEmpty() && isOver(queue.iterator().next())) {
        tryUnblock(queue.iterator().next(), false);
      }
    }
  }

  /**
   * For how long after {@code sinceNanos} {@link #check} needs no tick. A message from a peer
   * causes a check, but the end of this node's own fsync does not.
   */
  public long idleNanos(long sinceNanos) {
    return !waiting.isEmpty() && checkedDurableIndex < node.core().lastIndex()
        ? 0
        : Deadlines.until(timeouts.first(), sinceNanos);
  }

  private boolean isOver(DispatchedClient client) {
    Waiting each = requireNonNull(waiting.get(client));
    return holding(each.index()).cover(each.wanted());
  }

  /** Removes a client that has disconnected, if it waits here. */
  public void onLeft(DispatchedClient client) {
    remove(client);
  }

  private @Nullable Waiting remove(DispatchedClient client) {
    Waiting ended = waiting.remove(client);
    if (ended != null) {
      count = waiting.size();
      timeouts.remove(ended.timeout());
      Set<DispatchedClient> queue = requireNonNull(queues.get(ended.wanted()));
      if (queue.remove(client) && queue.isEmpty()) {
        queues.remove(ended.wanted());
      }
    }
    return ended;
  }

  private void answer(Waiting each) {
    Acknowledgements present = holding(each.index());
    ReplicationWait wait = each.asked();
    apply.execute(
        () -> completion.answer(wait.ask(), reply -> wait.command().reply(present, reply)));
  }

  private Acknowledgements holding(long index) {
    RaftCore core = node.core();
    int followers = 0;
    for (Member member : core.configuration().members()) {
      if (!member.id().equals(self) && core.matchIndex(member.id()) >= index) {
        followers++;
      }
    }
    return new Acknowledgements(core.durableIndex() >= index ? 1 : 0, followers);
  }

  /**
   * Gives all waits back, because the other nodes no longer report to this one what they hold. They
   * begin again at the next leader.
   */
  public void onLeadershipLost() {
    for (Waiting each : List.copyOf(waiting.values())) {
      remove(each.asked().client());
      apply.execute(() -> completion.giveBack(each.asked().ask()));
    }
  }

  /**
   * Ends a client's wait, with an error or as if it had timed out. False if the client is not
   * waiting.
   */
  public boolean tryUnblock(DispatchedClient client, boolean withError) {
    Waiting ended = remove(client);
    if (ended != null && withError) {
      apply.execute(
          () ->
              completion.answer(ended.asked().ask(), reply -> reply.error(ErrorReplies.UNBLOCKED)));
    } else if (ended != null) {
      answer(ended);
    }
    return ended != null;
  }
}
