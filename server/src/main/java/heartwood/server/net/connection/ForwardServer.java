package heartwood.server.net.connection;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.ScriptText;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.net.forward.ForwardFormat;
import heartwood.server.net.forward.ReplyRecord;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.Ticket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The leader's end of a forward link. It runs commands of another node's clients as if the clients
 * were its own. Confined to the loop of the connection.
 */
public final class ForwardServer implements ForwardFormat.RecordVisitor {

  /** From this size on, replies are sent before the loop's turn is over. */
  private static final int MAX_GATHERED_BYTES = 1 << 20;

  private final NodeId peer;
  private final ReplyLink link;
  private final LoopContext context;
  private final CommandTable table;
  private final Map<Long, ForwardedClient> clients = new HashMap<>();
  private final ByteBuf replies = Unpooled.buffer(4096);

  /** How many bytes of {@link #replies} belong to each client. */
  private final Map<ForwardedClient, Integer> replyBytes = new HashMap<>();

  private boolean isFlushDue;
  private volatile boolean isClosed;

  public ForwardServer(NodeId peer, ReplyLink link, LoopContext context, CommandTable table) {

    this.peer = peer;
    this.link = link;
    this.context = context;
    this.table = table;
  }

  NodeId peer() {
    return peer;
  }

  /** Takes a frame of {@link ForwardFormat} records. */
  public void onCommands(ByteBuffer body) {
    ForwardFormat.readRecords(body, this);
  }

  @Override
  public void onCaller(long clientId, long connection, String address, String name) {
    clientOf(clientId).introduce(connection, address, name);
  }

  @Override
  public void onScript(ScriptText script) {
    context.dispatcher().recentScripts().add(script);
  }

  private ForwardedClient clientOf(long clientId) {
    return clients.computeIfAbsent(clientId, id -> new ForwardedClient(id, this, context));
  }

  @Override
  public void onRecord(long clientId, int flags, Ticket ticket, byte[] command) {
    if ((flags & ForwardFormat.GONE) != 0) {
      ForwardedClient gone = clients.remove(clientId);
      if (gone != null) {
        if ((flags & ForwardFormat.WITH_ERROR) != 0) {
          gone.state().onKilled();
        }
        gone.leave();
      }
      return;
    }
    if ((flags & ForwardFormat.UNBLOCK) != 0) {
      ForwardedClient blocked = clients.get(clientId);
      if (blocked != null) {
        blocked.unblock(flags);
      }
      return;
    }
    if ((flags & ForwardFormat.TRACE) == 0) {
      requireWhole(command);
    } else if (command.length != ForwardFormat.TRACE_BYTES) {
      throw new MalformedException("trace record: " + command.length + " bytes");
    }
    clientOf(clientId).receive(flags, ticket, command);
  }

  private void requireWhole(byte[] command) {
    try {
      int end = CommandHeader.decodeArguments(command, 0, new Arguments());
      CommandHeader.token(command, 0); // Throws if it is malformed.
      if (end == command.length && table.byId(CommandHeader.commandId(command, 0)) != null) {
        return;
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException | NegativeArraySizeException e) {
      // Handled below.
    }
    throw new MalformedException("forwarded command is incomplete");
  }

  /**
   * Closes the link, for example for a newer one. Its waiting clients must not be served then. Any
   * thread.
   */
  public void close() {
    isClosed = true;
    link.close();
  }

  /** The link has closed, for whatever reason. */
  public void onClosed() {
    clients.values().forEach(ForwardedClient::leave);
  }

  /** Whether replies can still be sent. Any thread. */
  boolean isOpen() {
    return !isClosed && link.isOpen();
  }

  /** The other end, {@code host:port}. Any thread. */
  String peerAddress() {
    return link.address();
  }

  /** The follower's clients that have used this link, and have not left. */
  public Collection<? extends DispatchedClient> clients() {
    return clients.values();
  }

  /** Counts bytes of a client's replies, which are released when the next frame has left. */
  void onReplyBytes(ForwardedClient client, int length) {
    replyBytes.merge(client, length, Integer::sum);
  }

  void send(ReplyRecord reply) {
    reply.writeHead(replies);
    replies.writeBytes(reply.bytes());
    if (replies.readableBytes() >= MAX_GATHERED_BYTES) {
      flush();
    } else if (!isFlushDue) {
      isFlushDue = true;
      context.loop().execute(this::flush);
    }
  }

  /** Sends a record whose bytes are a large reply, without copying those. */
  void send(ReplyRecord head, ByteBuf large) {
    head.writeHead(replies, large.readableBytes());
    flush(large.retain());
  }

  private void flush() {
    isFlushDue = false;
    flush(null);
  }

  /**
   * @param tail the rest of the last reply, which is released when it has left
   */
  private void flush(@Nullable ByteBuf tail) {
    if (!replies.isReadable()) {
      return;
    }
    Map<ForwardedClient, Integer> sent = Map.copyOf(replyBytes);
    replyBytes.clear();
    Runnable onLeft =
        () -> {
          ReferenceCountUtil.release(tail);
          sent.forEach((client, bytes) -> client.account().onTaken(bytes));
        };
    try {
      if (isOpen()) {
        link.send(replies, tail, onLeft);
      } else {
        onLeft.run();
      }
    } catch (RuntimeException | Error failure) {
      onLeft.run();
      context.fail(peerAddress(), failure, this::close);
    }
    replies.clear();
    if (replies.capacity() > 4 << 20) {
      replies.capacity(4096);
    }
  }
}
