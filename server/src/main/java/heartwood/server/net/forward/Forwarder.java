package heartwood.server.net.forward;

import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.Login;
import heartwood.raft.message.Member;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.dispatch.Forwarding;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.net.forward.ForwardedCommand.State;
import heartwood.server.replication.Client;
import heartwood.server.replication.Ticket;
import heartwood.server.replication.apply.Origin;
import heartwood.server.trace.SpanIds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the commands of an event loop's clients to the leader, and passes the replies on. Each
 * event loop has one, which is confined to it.
 *
 * <p>A link belongs to one leader. When another node leads, the old link stays until the outcome of
 * everything sent on it is known, from the old leader or from this node's log. Clients that wait
 * for that send nothing to the new leader until then. Commands that the old leader did not execute
 * go to the new one. See {@link ForwardingClient}.
 *
 * <p>A node never forwards to itself. If it becomes the leader, it takes the commands back.
 */
public final class Forwarder implements Forwarding {
  private static final int MAX_FRAME_COMMANDS_BYTES = 256 * 1024;

  private final CommandEngine engine;
  private final Executor loop;
  private final ForwardTransport transport;
  private final Runnable flushReplies;
  private final LongSupplier standstills;
  private final LeadershipView leadership;
  private final LeaderWait leaderWait;
  private final ForwardingClient.Shared shared;

  /** The clients in order of arrival. Blocked clients move to the next leader in this order. */
  private final Map<Long, ForwardingClient> clients = new LinkedHashMap<>();

  private final ArrayDeque<Unsent> unsent = new ArrayDeque<>();
  private long unsentBytes;
  private final ByteBuf frame = Unpooled.buffer(4096);
  private @Nullable LeaderLink link;

  /** Links to earlier leaders that still have commands to answer. */
  private final List<LeaderLink> formerLinks = new ArrayList<>();

  /** When this node last had a link that could send. */
  private long notReadySinceNanos;

  private boolean isSendDue;

  /** The standstills of the process that came before all unsent commands. */
  private long knownStandstills;

  private record Unsent(ForwardingClient from, ForwardedCommand command) {}

  /**
   * @param flushReplies sends the replies that the loop's clients have been given
   * @param standstills how often the process has stood still
   */
  public Forwarder(
      CommandEngine engine,
      Executor loop,
      Origin origin,
      ForwardTransport transport,
      Runnable flushReplies,
      LongSupplier standstills) {
    this.standstills = standstills;
    this.engine = engine;
    this.loop = loop;
    this.transport = transport;
    this.flushReplies = flushReplies;
    this.leadership = engine.leadership();
    this.leaderWait = engine.leaderWait();
    this.shared =
        new ForwardingClient.Shared(
            origin,
            leaderWait,
            engine::isApplyingBacklogAfter,
            engine.observer(),
            transport,
            engine.exchange().uncertain());
    this.notReadySinceNanos = leaderWait.nowNanos();
    leadership.onChange(() -> loop.execute(this::onLeadership));
  }

  // ---- Clients ----

  @Override
  public boolean mustHold(DispatchedClient client, CommandSpec spec) {
    if (!spec.writesOrPublishes() || client.unansweredCount() == 0) {
      return false;
    }
    ForwardingClient forwarding = clients.get(client.id());
    return forwarding != null
        && (forwarding.mustAwaitLoneWrite() || (spec.isWrite() && forwarding.hasQuestion()));
  }

  @Override
  public void forward(DispatchedClient client, CommandSpec spec, Request request) {
    ((ReplyReceiver) client).onForwarded();
    ForwardedCommand command =
        new ForwardedCommand(
            spec,
            client.database(),
            client.userNumber(),
            request,
            client.version(),
            client.isSilent());
    SpanIds trace = spec.isWrite() ? client.nextTrace() : null;
    if (trace != null) {
      command.span = new ForwardSpan(trace, System.nanoTime());
    }
    ForwardingClient forwarding = clients.computeIfAbsent(client.id(), id -> newClient(client));
    if (!forwarding.add(command)) {
      return;
    }
    unsent.addLast(new Unsent(forwarding, command));
    unsentBytes += command.frameBytes();
    if (!isSendDue) {
      isSendDue = true;
      loop.execute(
          () -> {
            isSendDue = false;
            send();
          });
    }
    if (unsentBytes >= MAX_FRAME_COMMANDS_BYTES && standstills.getAsLong() == knownStandstills) {
      writeUnsent(leadership.present());
    }
  }

  private ForwardingClient newClient(DispatchedClient client) {
    HeldReplies replies =
        new HeldReplies(
            (ReplyReceiver) client, loop, engine::afterCatchUp, () -> onReleased(client.id()));
    return new ForwardingClient(client, replies, shared);
  }

  @Override
  public void unblock(DispatchedClient client, boolean withError) {
    int flags = ForwardFormat.UNBLOCK | (withError ? ForwardFormat.WITH_ERROR : 0);
    ForwardingClient blocked = clients.get(client.id());
    LeaderLink open = link;
    if (blocked == null || blocked.tryUnblockUnsent(flags)) {
      return;
    }
    if (open != null && blocked.isOn(open) && open.wire.isConnected()) {
      ForwardFormat.writeFlags(frame, client.id(), flags);
      writeFrame(open);
    }
  }

  /**
   * Whether the client waits only for commands without side effects, and one may be a long read.
   */
  public boolean mayAwaitLongRead(DispatchedClient client) {
    ForwardingClient forwarding = clients.get(client.id());
    return forwarding != null && forwarding.mayAwaitLongRead();
  }

  @Override
  public boolean awaitsWrites() {
    return clients.values().stream().anyMatch(ForwardingClient::awaitsWrite);
  }

  /** Whether the client has an unanswered command with side effects. */
  public boolean hasPendingEffects(DispatchedClient client) {
    ForwardingClient forwarding = clients.get(client.id());
    return forwarding != null && forwarding.hasPendingEffects();
  }

  private void onReleased(long clientId) {
    ForwardingClient client = clients.get(clientId);
    if (client != null) {
      forgetIfDone(client);
    }
    flushReplies.run();
  }

  private void forgetIfDone(ForwardingClient client) {
    if (client.isDone()) {
      clients.remove(client.id(), client);
    }
  }

  /**
   * Forgets a disconnected client that has forwarded commands. Notifies the leader, which would
   * otherwise keep a record of it.
   */
  public void forget(DispatchedClient client) {
    ForwardingClient gone = clients.remove(client.id());
    if (gone != null) {
      gone.dropCommands();
      unsent.removeIf(each -> each.from() == gone);
    }
    int flags = ForwardFormat.GONE | (client.state().isKilled() ? ForwardFormat.WITH_ERROR : 0);
    List<LeaderLink> links = new ArrayList<>(formerLinks);
    if (link != null) {
      links.add(link);
    }
    for (LeaderLink open : links) {
      open.introduced.remove(client.id());
      if (open.wire.isConnected()) {
        ForwardFormat.writeFlags(frame, client.id(), flags);
        writeFrame(open);
      }
    }
  }

  private void forEachClient(Consumer<ForwardingClient> action) {
    for (ForwardingClient client : List.copyOf(clients.values())) {
      action.accept(client);
      forgetIfDone(client);
    }
    flushReplies.run();
  }

  // ---- Leaders ----

  /** To be called regularly. Commands that have waited too long fail. */
  public void onTick() {
    Leadership present = leadership.present();
    LeaderLink open = link;
    if (open != null && !present.isKnown() && leaderWait.isOver(present.sinceNanos())) {
      link = null;
      lose(open, present.sinceNanos());
    }
    for (LeaderLink former : List.copyOf(formerLinks)) {
      if (leaderWait.isOver(former.formerSinceNanos)) {
        lose(former, former.formerSinceNanos);
      }
    }
    settleByLog();
    send();
    boolean isWaiting = !unsent.isEmpty() && (link == null || !link.wire.isConnected());
    if (isWaiting && leaderWait.isOver(notReadySinceNanos)) {
      unsent.clear();
      unsentBytes = 0;
      forEachClient(ForwardingClient::failUnsent);
    }
  }

  private void onLeadership() {
    send();
    if (leadership.present().isKnown()) {
      maybeCatchUp();
    }
  }

  /** Makes sure that the link goes to the present leader, if one is known. */
  private void followLeader(Leadership present) {
    Member leader = present.leader();
    LeaderLink open = link;
    if (leader == null || (open != null && leader.equals(open.leader))) {
      return; // Without a leader, the old link may still answer.
    }
    link = null;
    if (open != null) {
      notReadySinceNanos = leaderWait.nowNanos();
      open.formerSinceNanos = notReadySinceNanos;
      formerLinks.add(open);
    }
    for (LeaderLink former : List.copyOf(formerLinks)) {
      if (leader.equals(former.leader) && !former.hasIgnoredReplies) {
        formerLinks.remove(former);
        link = former; // That peer is the leader again.
      }
    }
    if (open != null) {
      closeIfDone(open);
    }
  }

  private void closeIfDone(LeaderLink former) {
    if (formerLinks.contains(former)
        && clients.values().stream().noneMatch(client -> client.isOn(former))) {
      formerLinks.remove(former);
      former.wire.close();
    }
  }

  // ---- Sending ----

  private void send() {
    long count = standstills.getAsLong();
    if (count != knownStandstills) {
      knownStandstills = count;
      withdrawUnsent(); // The dispatcher decides which of them may still run.
    }
    Leadership present = leadership.present();
    followLeader(present);
    Member leader = present.leader();
    // Clients that still wait for the old leader or for the log will need the link next.
    if (link == null && leader != null && !present.isSelf() && !clients.isEmpty()) {
      link = new LeaderLink(leader);
      notReadySinceNanos = leaderWait.nowNanos();
    }
    writeUnsent(present);
    LeaderLink open = link;
    if (!unsent.isEmpty() && (present.isSelf() || (open != null && open.takesCommands()))) {
      withdrawUnsent();
    }
  }

  /** Takes back the commands that cannot go over the present link. */
  private void withdrawUnsent() {
    List<Unsent> withdrawn = List.copyOf(unsent);
    unsent.clear();
    unsentBytes = 0;
    withdrawn.stream()
        .map(Unsent::from)
        .distinct()
        .forEach(
            client -> {
              client.withdrawUnsent();
              forgetIfDone(client);
            });
    flushReplies.run();
  }

  /**
   * Sends the unsent commands if the link is ready. Leaves those whose clients wait for another
   * link or term.
   */
  private void writeUnsent(Leadership present) {
    LeaderLink open = link;
    if (open == null
        || !open.takesCommands()
        || (present.isKnown() && !open.leader.equals(present.leader()))) {
      return; // This runs again when a link is ready.
    }
    unsentBytes = 0;
    for (int left = unsent.size(); left > 0; left--) {
      Unsent next = unsent.removeFirst();
      ForwardingClient from = next.from();
      ForwardedCommand command = next.command();
      if (command.state != State.UNSENT) {
        continue; // It was withdrawn.
      }
      if (!from.maySend(open, present.term())) {
        unsent.addLast(next);
        continue;
      }
      open.scripts.before(command);
      open.maybeIntroduce(from.id(), from.caller());
      if (command.span != null) {
        ForwardFormat.writeTrace(frame, from.id(), command.span.ids());
      }
      command.writeTo(frame, from.id(), from.send(command, open, present.term()));
      if (command.unblockFlags != 0) {
        ForwardFormat.writeFlags(frame, from.id(), command.unblockFlags);
      }
      maybeWriteFrame(open);
    }
    open.scripts.endBatch();
    if (frame.isReadable()) {
      writeFrame(open);
    }
  }

  private void maybeWriteFrame(LeaderLink to) {
    if (frame.readableBytes() >= MAX_FRAME_COMMANDS_BYTES) {
      writeFrame(to);
    }
  }

  private void writeFrame(LeaderLink to) {
    to.wire.sendCommands(frame.nioBuffer());
    frame.clear();
    if (frame.capacity() > 4 * MAX_FRAME_COMMANDS_BYTES) {
      frame.capacity(4096);
    }
  }

  // ---- Replies, and lost replies ----

  private void onReplies(LeaderLink over, ByteBuffer body) {
    while (body.hasRemaining()) {
      onReply(over, ReplyRecord.read(body), null);
    }
    closeIfDone(over);
    flushReplies.run();
  }

  private void onReply(LeaderLink over, ReplyRecord reply, @Nullable CompositeByteBuf large) {
    ForwardingClient client = clients.get(reply.clientId());
    if (client != null && client.isOn(over)) { // If not, it has left.
      if (large == null) {
        client.onReplies(reply.kind(), reply.count(), reply.bytes().array());
      } else {
        client.onLargeReply(large);
      }
      forgetIfDone(client);
    } else if (large != null) {
      large.release();
    } else if (reply.clientId() == ForwardFormat.NO_CLIENT) {
      maybeCatchUp(); // The fence is committed.
    }
  }

  /** Gives a link up: no more answers will come on it. */
  private void lose(LeaderLink lost, long sinceNanos) {
    formerLinks.remove(lost);
    lost.wire.close();
    beginDoubts(lost, sinceNanos);
  }

  private void beginDoubts(LeaderLink lost, long sinceNanos) {
    forEachClient(
        client -> {
          if (client.isOn(lost)) {
            client.onLinkLost(sinceNanos);
          }
        });
  }

  /**
   * Sends a fence for the writes that are in doubt. If the link broke but the leader did not
   * change, no new term will settle these writes. A fence in the log settles them, because the
   * leader closed their connection before it accepted this one.
   */
  private void maybeSendFence(LeaderLink open) {
    long term = leadership.present().term();
    long last = clients.values().stream().mapToLong(c -> c.lastTicketInDoubt(term)).max().orElse(0);
    if (last != 0) {
      CommandSpec spec = BlockedRetry.of(engine.table());
      new ForwardedCommand(
              spec, 0, Login.DEFAULT_NUMBER, BlockedRetry.fence(last), RespVersion.RESP2, false)
          .writeTo(frame, ForwardFormat.NO_CLIENT, Ticket.NONE);
      writeFrame(open);
    }
  }

  private boolean isLogWanted() {
    return !formerLinks.isEmpty()
        || clients.values().stream().anyMatch(ForwardingClient::isInDoubt);
  }

  /** Asks for the commit index, so that clients need not wait for a heartbeat and a tick. */
  private void maybeCatchUp() {
    if (isLogWanted()) {
      engine.afterCatchUp(() -> loop.execute(this::settleByLog));
    }
  }

  /**
   * Ends the doubts that the log has settled. Also stops waiting for an old leader whose replies
   * are no longer needed, because a paused or partitioned node does not break its link.
   */
  private void settleByLog() {
    if (!isLogWanted()) {
      return;
    }
    forEachClient(
        client -> {
          LeaderLink former = formerLinks.stream().filter(client::isOn).findAny().orElse(null);
          if (former != null && client.isKnownFromLog()) {
            former.hasIgnoredReplies = true;
            client.onLinkLost(former.formerSinceNanos);
          } else if (client.isInDoubt()) {
            client.settle();
          }
        });
    List.copyOf(formerLinks).forEach(this::closeIfDone);
  }

  /** A link to one leader. */
  final class LeaderLink implements ForwardTransport.Listener {
    private final Member leader;
    private final ForwardTransport.Link wire;
    private final ForwardedScripts scripts =
        new ForwardedScripts(engine, frame, () -> maybeWriteFrame(this));

    /** When this link's peer was replaced as the leader. */
    private long formerSinceNanos;

    /**
     * Whether replies may still arrive that no command waits for. It then takes no more commands.
     */
    private boolean hasIgnoredReplies;

    private boolean wasReady;

    /** The name that the leader knows for each client, by the client's id. */
    private final Map<Long, String> introduced = new HashMap<>();

    private LeaderLink(Member leader) {
      this.leader = leader;
      this.wire = transport.open(leader, this);
    }

    /** Sends a client's connection, address and name, unless the leader has them. */
    private void maybeIntroduce(long id, Client client) {
      String name = ForwardFormat.shortName(client.name());
      if (!name.equals(introduced.put(id, name))) {
        ForwardFormat.writeCaller(frame, id, client.sender().connection(), client.address(), name);
      }
    }

    private boolean takesCommands() {
      return wire.isConnected() && !wire.isRenewing();
    }

    /** A blocked client may wait for ever. It moves to the new connection as after a break. */
    @Override
    public boolean isDrained() {
      return clients.values().stream()
          .noneMatch(client -> client.isOn(this) && !client.isBlocked());
    }

    @Override
    public boolean awaitsLongWork() {
      return clients.values().stream()
          .anyMatch(client -> client.isOn(this) && client.awaitsLongWork());
    }

    @Override
    public void onReady() {
      wasReady = true;
      introduced.clear(); // The leader knows no client of a new connection.
      if (link == this) {
        maybeSendFence(this);
        send();
      }
    }

    @Override
    public void onBroken() {
      if (formerLinks.contains(this)) {
        lose(this, formerSinceNanos);
      } else if (link == this && wasReady) {
        wasReady = false;
        notReadySinceNanos = leaderWait.nowNanos();
        clients.values().stream()
            .filter(client -> client.isOn(this))
            .forEach(ForwardingClient::failHeavyReads);
        beginDoubts(this, notReadySinceNanos); // The link reconnects by itself.
      }
    }

    @Override
    public void onReplies(ByteBuffer body) {
      Forwarder.this.onReplies(this, body);
    }

    @Override
    public void onReply(ReplyRecord record, @Nullable CompositeByteBuf large) {
      Forwarder.this.onReply(this, record, large);
      closeIfDone(this);
      flushReplies.run();
    }
  }
}
