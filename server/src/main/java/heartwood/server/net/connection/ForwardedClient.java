package heartwood.server.net.connection;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.raft.message.NodeId;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.net.forward.ForwardFormat;
import heartwood.server.net.forward.ReplyRecord;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.Ticket;
import heartwood.server.trace.SpanIds;
import heartwood.storage.Sender;
import io.netty.buffer.CompositeByteBuf;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A client of another node, which forwards its commands. Confined to the loop of the peer
 * connection.
 */
final class ForwardedClient extends LoopClient {
  private static final byte[] NO_COMMAND = {};

  private final long id;
  private final ForwardServer server;
  private ArrayDeque<Held> held = new ArrayDeque<>(0);

  /** The forwarding node has authenticated the client, and sends its settings with each command. */
  private final ClientState state = new ClientState(true);

  private int commandId;
  private volatile int userNumber;
  private volatile @Nullable String address;
  private Sender sender = Sender.UNKNOWN;

  /** The forwarding node's span for the next command; null if that is not traced. */
  private @Nullable SpanIds forwardSpan;

  private Ticket ticket = Ticket.NONE;
  private boolean isPromisedLone;
  private volatile boolean isGone;

  /** Whether the client's node knows that CLIENT PAUSE holds the next command. */
  private boolean isPauseReported;

  private record Held(int flags, Ticket ticket, byte[] command) {}

  ForwardedClient(long id, ForwardServer server, LoopContext context) {
    super(context);
    this.id = id;
    this.server = server;
  }

  /** Takes the next command, in {@link EntryFormat}. */
  void receive(int flags, Ticket ticket, byte[] command) {
    try {
      if (!held.isEmpty() || !dispatch(flags, ticket, command)) {
        held.addLast(new Held(flags, ticket, command));
      }
    } catch (RuntimeException | Error fault) {
      fail(fault);
    }
  }

  /**
   * Ends the client's current wait. If it is not waiting yet, the request is queued after its held
   * commands.
   */
  void unblock(int flags) {
    if (isBlocked() || held.isEmpty()) {
      guard(() -> dispatch(flags, Ticket.NONE, NO_COMMAND));
    } else {
      held.addLast(new Held(flags, Ticket.NONE, NO_COMMAND));
    }
  }

  private boolean dispatch(int flags, Ticket ticket, byte[] command) {
    if ((flags & ForwardFormat.UNBLOCK) != 0) {
      context().dispatcher().tryUnblock(this, (flags & ForwardFormat.WITH_ERROR) != 0);
      return true;
    }
    if ((flags & ForwardFormat.TRACE) != 0) {
      forwardSpan = ForwardFormat.readTrace(command);
      return true;
    }
    this.ticket = ticket;
    isPromisedLone = (flags & ForwardFormat.LONE) != 0;
    state.version(ForwardFormat.version(flags));
    state.database(CommandHeader.database(command, 0));
    userNumber = CommandHeader.user(command, 0);
    commandId = CommandHeader.commandId(command, 0);
    Arguments arguments = new Arguments(); // A reused one would keep the command.
    CommandHeader.decodeArguments(command, 0, arguments);
    Request request = OnceRequest.of(CommandHeader.token(command, 0), arguments);
    boolean isTaken = context().dispatcher().dispatch(this, request) == Outcome.TAKEN;
    if (isTaken) {
      forwardSpan = null;
      isPauseReported = false;
    }
    return isTaken;
  }

  /** The forwarding node has decided whether the write is traced. */
  @Override
  public @Nullable SpanIds nextTrace() {
    return forwardSpan != null && context().tracer().isOn() ? forwardSpan.child() : null;
  }

  /**
   * Finds the command by the id that the forwarding node sent. It may be an internal command that
   * clients cannot call by name.
   */
  @Override
  public @Nullable CommandSpec called(CommandTable table, Request request) {
    return table.byId(commandId);
  }

  @Override
  public Ticket ticket() {
    return ticket;
  }

  @Override
  public boolean isLone() {
    return isPromisedLone && super.isLone();
  }

  @Override
  public boolean isFenced() {
    return !server.isOpen();
  }

  @Override
  public void onWaitResolved(byte[] command) {
    server.send(ReplyRecord.resolved(id, command));
  }

  /** Only the client's node can see whether the client has closed its sending side. */
  @Override
  public void onPaused() {
    if (!isPauseReported && unansweredCount() == 0) {
      isPauseReported = true;
      server.send(ReplyRecord.paused(id));
    }
  }

  @Override
  protected void resume() {
    while (!held.isEmpty()
        && dispatch(held.getFirst().flags(), held.getFirst().ticket(), held.getFirst().command())) {
      held.removeFirst();
      if (held.isEmpty()) {
        held = new ArrayDeque<>(0); // Its array may have grown.
      }
    }
  }

  @Override
  void onDelivered() {
    resume();
  }

  @Override
  void send(byte[] bytes, int offset, int length, int count) {
    server.onReplyBytes(this, length); // First, so that the bytes are accounted for in any case.
    server.send(ReplyRecord.results(id, count, bytes, offset, length));
  }

  @Override
  void send(CompositeByteBuf large) {
    server.onReplyBytes(this, large.readableBytes());
    server.send(ReplyRecord.headOfResult(id), large);
  }

  @Override
  public void deliver(NoResult why, int count) {
    guard(
        () -> {
          for (int left = count; left > 0; ) {
            int part = replies().countBeforeLocal(left);
            onAnswered(part, 0);
            write(why, part);
            replies().onSent(part);
            left -= part;
          }
          onDelivered();
        });
  }

  @Override
  public void write(NoResult why, int count) {
    server.send(ReplyRecord.noResult(id, count, why));
  }

  /** The link has no way to close one client. Its other clients carry on as after any break. */
  @Override
  void disconnect() {
    server.close();
    onLeft();
  }

  /** The forwarding node holds the reply too, and its heap may be the cluster's smallest. */
  @Override
  public long maxReplyBytes() {
    return Math.min(super.maxReplyBytes(), context().dispatcher().budgetBytes());
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public Connection connection() {
    throw new IllegalStateException("a forwarded client has no connection here");
  }

  @Override
  public ClientState state() {
    return state;
  }

  @Override
  public int userNumber() {
    return userNumber;
  }

  @Override
  public String user() {
    return context().dispatcher().logins().users().numbered(userNumber).name();
  }

  @Override
  public NodeId forwardedBy() {
    return server.peer();
  }

  /** Takes the connection, the address and the name that the client has on its own node. */
  void introduce(long connection, String ownAddress, String name) {
    address = ownAddress;
    state.name(name);
    if (connection > 0) {
      sender = new Sender(connection, SenderText.addressOf(ownAddress));
    }
  }

  @Override
  public Sender sender() {
    return sender;
  }

  /** For a fence, which has no client, that of the other node. */
  @Override
  public String address() {
    String own = address;
    return own == null ? server.peerAddress() : own;
  }

  @Override
  public boolean isGone() {
    return isGone || !server.isOpen();
  }

  /** Called when the forwarding node reports that the client has disconnected. */
  void leave() {
    isGone = true;
    held.clear();
    inFlight().endWait();
  }
}
