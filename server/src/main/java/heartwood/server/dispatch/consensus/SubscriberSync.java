package heartwood.server.dispatch.consensus;

import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.pubsub.SubscriberReport;
import heartwood.engine.pubsub.SubscriberReporter;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Cadence;
import heartwood.raft.node.RaftNode;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.AppliedView;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the counts of subscribers in the state up to date. Each node reports its changes to the
 * leader. That logs them before the next script or transaction, or else after a few ticks. Confined
 * to the raft loop.
 *
 * <pre>
 *   to the leader   number(8) [report]     without a report: a heartbeat
 *   to a node       empty                  asks for a whole report
 * </pre>
 *
 * A node numbers its messages. After a gap the leader takes only a whole report, and asks for one.
 * Heartbeats reveal the loss of a last report. A node without subscribers sends nothing.
 */
public final class SubscriberSync {
  private static final int LOG_TICKS = 5;
  private static final int HEARTBEAT_TICKS = 25;

  /**
   * After this many ticks without a message, a node's subscribers no longer count. The limit is
   * high, because the node may only be slow, and its subscribers would still get messages from the
   * log.
   */
  private static final int SILENT_TICKS = 1000;

  /**
   * With more unlogged reports than this, the leader drops new ones. It later asks their nodes for
   * whole reports.
   */
  private static final int MAX_PENDING_BYTES = 2 << 20;

  private final NodeId self;
  private final RaftNode node;
  private final WritePath writes;
  private final AppliedView applied;
  private final SubscriberReporter reporter;
  private BiConsumer<NodeId, ByteBuffer> links = (peer, message) -> {};
  private final Cadence heartbeats = new Cadence(HEARTBEAT_TICKS);
  private final Cadence logging = new Cadence(LOG_TICKS);
  private long ticks;
  private long lastNumber;
  private boolean isWholeWanted;

  // On the leader, for its term. A node without a number must send a whole report.
  private final Map<NodeId, Long> lastNumbers = new HashMap<>();
  private final Map<Integer, Long> heardAtTicks = new HashMap<>();
  private ByteArrayOutputStream pending = new ByteArrayOutputStream();

  /**
   * @param seed differs between starts, so that the leader sees a restart as a gap
   */
  public SubscriberSync(
      RaftNode node,
      WritePath writes,
      AppliedView applied,
      SubscriberRegistry registry,
      Executor raftLoop,
      long seed) {
    this.self = node.core().self();
    this.node = node;
    this.writes = writes;
    this.applied = applied;
    this.lastNumber = seed;
    reporter =
        new SubscriberReporter(
            self.number(), registry, () -> raftLoop.execute(() -> report(false)));
    writes.beforeCommands(this::maybeLogBefore);
  }

  /** Sets the links to the peers. They keep the order of messages, and may lose some. */
  public void attachTo(BiConsumer<NodeId, ByteBuffer> newLinks) {
    links = newLinks;
  }

  /** The term or the leader has changed. */
  public void onRoleChanged() {
    forgetReports();
    heardAtTicks.clear();
    isWholeWanted = !reporter.isEmpty();
  }

  public void tick(int count) {
    ticks += count;
    boolean isHeartbeat = heartbeats.advance(count);
    if (isWholeWanted
        || (isHeartbeat && !(reporter.isEmpty() && applied.subscriberNodes().isEmpty()))) {
      report(isHeartbeat);
    }
    if (logging.advance(count) && node.isLeader()) {
      dropSilentNodes();
      maybeLog();
    }
  }

  public boolean needsTicks() {
    return isWholeWanted || pending.size() > 0;
  }

  private void report(boolean isHeartbeat) {
    NodeId leader = node.core().leader();
    if (leader == null) {
      isWholeWanted |= reporter.next(false, false) != null;
      return;
    }
    boolean isCountedInVain =
        reporter.isEmpty() && applied.subscriberNodes().contains(self.number());
    SubscriberReport report = reporter.next(isWholeWanted || isCountedInVain, isHeartbeat);
    isWholeWanted = false;
    if (report != null || (isHeartbeat && !reporter.isEmpty())) {
      byte[] body = report == null ? new byte[0] : report.encode();
      send(
          leader,
          ByteBuffer.allocate(Long.BYTES + body.length).putLong(++lastNumber).put(body).flip());
    }
  }

  private void send(NodeId to, ByteBuffer message) {
    if (to.equals(self)) {
      onMessage(self, message);
    } else {
      links.accept(to, message);
    }
  }

  public void onMessage(NodeId from, ByteBuffer message) {
    if (!message.hasRemaining()) {
      isWholeWanted = true;
    } else if (node.isLeader() && node.core().configuration().isMember(from)) {
      try {
        onReport(
            from,
            message.getLong(),
            message.hasRemaining() ? SubscriberReport.decode(message) : null);
      } catch (BufferUnderflowException e) {
        throw new MalformedException("report of subscribers is too short");
      }
    }
  }

  private void onReport(NodeId from, long number, @Nullable SubscriberReport report) {
    heardAtTicks.put(from.number(), ticks);
    Long last = lastNumbers.remove(from);
    if (pending.size() > MAX_PENDING_BYTES) {
      return;
    }
    boolean isNext = last != null && number == last + 1;
    if (isNext || (report != null && report.isWhole())) {
      lastNumbers.put(from, number);
      if (report != null) {
        pending.writeBytes(report.encode());
      }
    } else {
      send(from, ByteBuffer.allocate(0));
    }
  }

  private void dropSilentNodes() {
    for (int counted : applied.subscriberNodes()) {
      if (ticks - heardAtTicks.computeIfAbsent(counted, first -> ticks) > SILENT_TICKS) {
        heardAtTicks.remove(counted);
        lastNumbers.keySet().removeIf(each -> each.number() == counted);
        pending.writeBytes(SubscriberReport.none(counted).encode());
      }
    }
  }

  private void maybeLogBefore(Iterable<CommandBatch> batches) {
    if (pending.size() == 0) {
      return;
    }
    for (CommandBatch batch : batches) {
      for (int i = 0; i < batch.count(); i++) {
        if (batch.isWrite(i)
            && (batch.spec(i).has(CommandTrait.RUNS_SCRIPT) || batch.spec(i).carried() != null)) {
          maybeLog();
          return;
        }
      }
    }
  }

  private void maybeLog() {
    // Clients may subscribe while the state is below the floor. Their reports wait for the raise.
    if (pending.size() > 0 && applied.isAtFloor()) {
      ByteArrayOutputStream reports = pending;
      pending = new ByteArrayOutputStream(); // A proposal may call this method again.
      if (!writes.tryProposeSubscribers(reports.toByteArray(), this::forgetReports)) {
        pending = reports;
      }
    }
  }

  /**
   * Drops the unlogged reports, and makes all nodes send whole ones. Their later changes would
   * build on reports that the log may lack.
   */
  private void forgetReports() {
    lastNumbers.clear();
    pending = new ByteArrayOutputStream();
  }
}
