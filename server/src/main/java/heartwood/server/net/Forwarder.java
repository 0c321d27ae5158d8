package heartwood.server.net;

import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.Member;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.command.BlockedRetry;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.Login;
import heartwood.server.dispatch.DispatchedClient;
import heartwood.server.dispatch.Forwarding;
import heartwood.server.dispatch.Leadership;
import heartwood.server.dispatch.LeadershipView;
import heartwood.server.net.ForwardedCommand.State;
import heartwood.server.net.peer.PeerFrames;
import heartwood.server.net.peer.PeerLink;
import heartwood.server.net.peer.PeerNetwork;
import heartwood.server.replication.WaitOutcomes;
import heartwood.server.replication.WaitTicket;
import heartwood.server.trace.SpanIds;
import heartwood.storage.FileFault;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the commands of an event loop's clients to the leader, and passes the replies on. Each
 * event loop has one, which is confined to it.
 *
 * <p>A link belongs to one leader. When another node leads, the old link stays until everything
 * sent on it is answered, because the old leader knows which commands it executed. Clients that
 * wait for these answers send nothing to the new leader until then. Commands that the old leader
 * did not execute go to the new one. The result of a write is unknown only when its link breaks, or
 * does not answer for as long as a command may wait for a leader. See {@link ForwardingClient}.
 *
 * <p>When a newer link of the same stream connects, the leader discards whatever it has not read
 * from the older one, and serves none of the clients that waited on it.
 */
final class Forwarder implements Forwarding {
  private static final Logger logger = LoggerFactory.getLogger(Forwarder.class);

  private static final int MAX_FRAME_COMMANDS_BYTES = 256 * 1024;

  private final PeerNetwork network;
  private final EventLoop loop;
  private final int stream;
  private final LeadershipView leadership;
  private final LongSupplier leaderWaitMillis;
  private final WaitOutcomes outcomes;
  private final Executor afterCatchUp;
  private final CommandSpec fenceSpec;

  /** The clients in order of arrival. Blocked clients move to the next leader in this order. */
  private final Map<Long, ForwardingClient> clients = new LinkedHashMap<>();

  /** Starts at a random value, so that tickets differ between loops, nodes and restarts. */
  private long lastTicket = new SecureRandom().nextLong() >>> 1;

  private final ArrayDeque<Unsent> unsent = new ArrayDeque<>();
  private long unsentBytes;
  private final ByteBuf frame = Unpooled.buffer(4096);
  private @Nullable Link link;

  /** Links to earlier leaders that still have commands to answer. */
  private final List<Link> formerLinks = new ArrayList<>();

  /** When this node last had a link that could send. */
  private long notReadySinceNanos = System.nanoTime();

  private boolean isSendDue;
  private LoopContext context;

  private record Unsent(ForwardingClient from, ForwardedCommand command) {}

  @SuppressWarnings("NullAway") // attachTo() is called before any other method.
  Forwarder(
      PeerNetwork network,
      EventLoop loop,
      int stream,
      LeadershipView leadership,
      LongSupplier leaderWaitMillis,
      WaitOutcomes outcomes,
      Executor afterCatchUp,
      CommandSpec fenceSpec) {
    this.afterCatchUp = afterCatchUp;
    this.network = network;
    this.loop = loop;
    this.stream = stream;
    this.leadership = leadership;
    this.leaderWaitMillis = leaderWaitMillis;
    this.outcomes = outcomes;
    this.fenceSpec = fenceSpec;
    leadership.onChange(() -> loop.execute(this::onLeadership));
    this.context = null;
  }

  void attachTo(LoopContext loopContext) {
    context = loopContext;
  }

  @Override
  public void forward(DispatchedClient client, CommandSpec spec, Request request) {
    followLeader();
    NettyClient from = (NettyClient) client;
    from.hasForwarded = true;
    ForwardedCommand command =
        new ForwardedCommand(
            spec,
            client.database(),
            client.userNumber(),
            request,
            client.version(),
            client.isSilent());
    SpanIds trace = spec.isWrite() ? from.nextTrace() : null;
    if (trace != null) {
      command.span = new ForwardSpan(trace, System.nanoTime());
    }
    ForwardingClient forwarding =
        clients.computeIfAbsent(
            from.id(),
            id ->
                new ForwardingClient(
                    from, new HeldReplies(from, afterCatchUp, () -> onReleased(id))));
    if (!forwarding.add(command, link)) {
      forgetIfDone(forwarding);
      return;
    }
    unsent.addLast(new Unsent(forwarding, command));
    unsentBytes += command.frameBytes();
    if (unsentBytes >= MAX_FRAME_COMMANDS_BYTES) {
      send();
    } else if (!isSendDue) {
      isSendDue = true;
      loop.execute(
          () -> {
            isSendDue = false;
            send();
          });
    }
  }

  @Override
  public void unblock(DispatchedClient client, boolean withError) {
    int flags = ForwardFormat.UNBLOCK | (withError ? ForwardFormat.WITH_ERROR : 0);
    ForwardingClient blocked = clients.get(client.id());
    Link open = link;
    if (blocked == null || blocked.tryUnblockUnsent(flags)) {
      return;
    }
    Channel channel = open == null ? null : open.ready();
    if (open != null && channel != null && blocked.isOn(open)) {
      if (open.speaks(ForwardFormat.UNBLOCK_PROTOCOL)) {
        ForwardFormat.writeFlags(frame, client.id(), flags);
        writeFrame(open, channel);
      }
    }
  }

  private void onReleased(long clientId) {
    ForwardingClient client = clients.get(clientId);
    if (client != null) {
      forgetIfDone(client);
    }
    context.flushAll();
  }

  private void forgetIfDone(ForwardingClient client) {
    if (client.isDone()) {
      clients.remove(client.id(), client);
    }
  }

  /**
   * Forgets a disconnected client and notifies the leader, which would otherwise keep a record of
   * it.
   */
  void forget(NettyClient client) {
    if (!client.hasForwarded) {
      return;
    }
    ForwardingClient gone = clients.remove(client.id());
    if (gone != null) {
      gone.endWait();
      unsent.removeIf(each -> each.from() == gone);
    }
    List<Link> links = new ArrayList<>(formerLinks);
    if (link != null) {
      links.add(link);
    }
    for (Link open : links) {
      Channel channel = open.ready();
      if (channel != null) {
        ForwardFormat.writeFlags(frame, client.id(), ForwardFormat.GONE);
        writeFrame(open, channel);
      }
    }
  }

  /** To be called regularly. Commands that have waited too long fail. */
  void onTick() {
    Leadership present = leadership.present();
    long now = System.nanoTime();
    long leaderWaitNanos = TimeUnit.MILLISECONDS.toNanos(leaderWaitMillis.getAsLong());
    Link open = link;
    if (open != null && !present.isKnown() && now - present.sinceNanos() >= leaderWaitNanos) {
      link = null;
      lose(open);
    }
    for (Link former : List.copyOf(formerLinks)) {
      if (now - former.formerSinceNanos >= leaderWaitNanos) {
        lose(former);
      }
    }
    if (isAnyInDoubt()) {
      forEachClient(client -> client.maybeEndDoubt(leaderWaitNanos));
    }
    boolean isWaiting = !unsent.isEmpty() && (link == null || link.ready() == null);
    if (isWaiting && now - notReadySinceNanos >= leaderWaitNanos) {
      unsent.clear();
      unsentBytes = 0;
      forEachClient(ForwardingClient::failUnsent);
    }
  }

  private boolean isAnyInDoubt() {
    return clients.values().stream().anyMatch(client -> client.ticketInDoubt() != null);
  }

  private void onLeadership() {
    followLeader();
    if (leadership.present().isSelf()) {
      forEachClient(ForwardingClient::withdrawUnsent); // These clients need no link now.
      unsent.removeIf(each -> each.command().state != State.UNSENT);
    }
    send();
  }

  /** Makes sure that the link goes to the present leader, if one is known. */
  private void followLeader() {
    Member leader = leadership.present().leader();
    Link open = link;
    if (leader == null || (open != null && leader.equals(open.peer()))) {
      return; // Without a leader, the old link may still answer.
    }
    if (open != null) {
      link = null;
      notReadySinceNanos = System.nanoTime();
      open.formerSinceNanos = notReadySinceNanos;
      formerLinks.add(open);
    }
    for (Link former : List.copyOf(formerLinks)) {
      if (leader.equals(former.peer())) {
        formerLinks.remove(former);
        link = former; // That peer is the leader again.
      }
    }
    if (open != null) {
      forEachClient(
          client -> {
            if (client.isOn(open)) {
              client.withdrawUnsent();
            }
          });
      closeIfDone(open);
    }
  }

  private void closeIfDone(Link former) {
    if (formerLinks.contains(former)
        && clients.values().stream().noneMatch(client -> client.isOn(former))) {
      formerLinks.remove(former);
      former.close();
    }
  }

  private void forEachClient(Consumer<ForwardingClient> action) {
    for (ForwardingClient client : List.copyOf(clients.values())) {
      action.accept(client);
      forgetIfDone(client);
    }
    context.flushAll();
  }

  private void send() {
    boolean needsLinkForFences = link == null && !leadership.present().isSelf() && isAnyInDoubt();
    if (unsent.isEmpty() && !needsLinkForFences) {
      return;
    }
    Link open = link;
    if (open == null) {
      Member leader = leadership.present().leader();
      if (leader == null) {
        return; // This runs again when there is a leader.
      }
      // The leader may be this node itself by now. Then its own peer port takes the remaining
      // commands.
      open = new Link(leader);
      link = open;
      notReadySinceNanos = System.nanoTime();
      open.open();
    }
    Channel channel = open.ready();
    if (channel == null) {
      return; // This runs again when the leader has said welcome.
    }
    unsentBytes = 0;
    for (Unsent next = unsent.pollFirst(); next != null; next = unsent.pollFirst()) {
      if (next.command().state != State.UNSENT) {
        continue; // Its command was given back.
      }
      write(next.from(), next.command());
      if (next.command().unblockFlags != 0 && open.speaks(ForwardFormat.UNBLOCK_PROTOCOL)) {
        ForwardFormat.writeFlags(frame, next.from().id(), next.command().unblockFlags);
      }
      next.from().onSent(next.command(), open);
      if (frame.readableBytes() >= MAX_FRAME_COMMANDS_BYTES) {
        writeFrame(open, channel);
      }
    }
    if (frame.isReadable()) {
      writeFrame(open, channel);
    }
  }

  private void write(ForwardingClient from, ForwardedCommand command) {
    if (command.span != null
        && network.clusterVersion().getAsInt() >= ForwardFormat.TRACE_VERSION) {
      ForwardFormat.writeTrace(frame, from.id(), command.span.ids());
    }
    if (from.isWaitingForElements() && command.isWrite()) {
      WaitTicket ticket = new WaitTicket(++lastTicket, leadership.present().term());
      from.beginWait(new ForwardedWait(outcomes, ticket, command.version));
      command.writeTo(frame, from.id(), ticket);
    } else {
      command.writeTo(frame, from.id());
    }
  }

  /**
   * Sends a fence for each blocking write that is in doubt. If the link broke but the leader did
   * not change, no new term will settle these writes. A fence in the log settles them, because the
   * leader dropped their clients before it accepted this link.
   */
  private void sendFences(Link open) {
    Leadership present = leadership.present();
    Channel channel = open.ready();
    if (channel == null) {
      return;
    }
    for (ForwardingClient client : clients.values()) {
      WaitTicket ticket = client.ticketInDoubt();
      if (ticket != null && ticket.term() == present.term()) {
        Request fence = BlockedRetry.fence(ticket.number());
        new ForwardedCommand(fenceSpec, 0, Login.DEFAULT_NUMBER, fence, RespVersion.RESP2, false)
            .writeTo(frame, ForwardFormat.NO_CLIENT);
      }
    }
    if (frame.isReadable()) {
      writeFrame(open, channel);
    }
  }

  private void writeFrame(Link to, Channel channel) {
    try {
      PeerFrames.writeBody(channel, network.identity(), PeerFrames.FORWARD, frame.nioBuffer());
    } catch (RuntimeException | Error failure) {
      logger.warn(
          "commands lost, link closed peer={} error=\"{}\"",
          to.peer().id(),
          FileFault.told(failure));
      channel.close(); // The commands then end as after any broken link.
    }
    frame.clear();
    if (frame.capacity() > 4 * MAX_FRAME_COMMANDS_BYTES) {
      frame.capacity(4096);
    }
    to.flushSoon();
  }

  /** Gives a link up: no more answers will come on it. */
  private void lose(Link lost) {
    formerLinks.remove(lost);
    lost.close();
    settle(lost);
  }

  private void settle(Link lost) {
    forEachClient(
        client -> {
          if (client.isOn(lost)) {
            client.onLinkLost();
          }
        });
  }

  private void onReplies(Link over, ByteBuffer body) {
    try {
      while (body.hasRemaining()) {
        int length = body.getInt();
        if (length < ForwardFormat.REPLY_HEAD_BYTES - 4 || length > body.remaining()) {
          throw new MalformedException("reply length: " + length);
        }
        long clientId = body.getLong();
        int count = body.getInt();
        byte[] bytes = new byte[length - (ForwardFormat.REPLY_HEAD_BYTES - 4)];
        body.get(bytes);
        ForwardingClient client = clients.get(clientId);
        if (client != null && client.isOn(over)) { // If not, it has left.
          client.onReplies(count, bytes);
          forgetIfDone(client);
        }
      }
    } catch (BufferUnderflowException e) {
      throw new MalformedException("replies are too short");
    }
    closeIfDone(over);
    context.flushAll();
  }

  /** A link to one leader. */
  private final class Link extends PeerLink {
    /** When this link's peer was replaced as the leader. */
    private long formerSinceNanos;

    private boolean wasReady;

    Link(Member leader) {
      super(network, loop, leader, PeerFrames.Purpose.FORWARD);
    }

    @Override
    protected int stream() {
      return stream;
    }

    @Override
    protected void onReady() {
      wasReady = true;
      if (link == this) {
        sendFences(this);
        Forwarder.this.send();
      }
    }

    @Override
    protected void onBroken() {
      if (formerLinks.contains(this)) {
        lose(this);
      } else if (link == this && wasReady) {
        wasReady = false;
        notReadySinceNanos = System.nanoTime();
        settle(this); // The link reconnects by itself.
      }
    }

    @Override
    protected void onFrame(Frame frame) {
      if (frame.kind() != PeerFrames.REPLIES) {
        super.onFrame(frame);
      } else {
        onReplies(this, frame.body());
      }
    }
  }
}
