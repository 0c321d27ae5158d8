package heartwood.server.net;

import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.command.Arguments;
import heartwood.server.command.CarriedCommands;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.command.CommandAction.AwaitNodes;
import heartwood.server.command.CommandAction.ChangeMembers;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.dispatch.DispatchedClient;
import heartwood.server.dispatch.UnexecutedCommand;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.WaitTicket;
import heartwood.server.report.CommandObserver;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A client's command that is forwarded to the leader. Confined to the client's event loop. */
final class ForwardedCommand {
  /** The progress of a forwarded command. */
  enum State {
    UNSENT,
    /** It was sent over a link that may still answer it. */
    SENT,
    /** It was certainly not executed, and is sent again when all earlier commands are answered. */
    REFUSED
  }

  private final CommandSpec spec;
  final RespVersion version;

  /** The command in the format of a log entry, kept so that it can be sent again. */
  private byte[] bytes;

  private final long beginNanos = System.nanoTime();
  final boolean isSilent;
  State state = State.UNSENT;

  /**
   * The {@link ForwardFormat} flags of an unblock request to send after the command, or 0 for none.
   */
  int unblockFlags;

  /** Null unless the command is a traced write. */
  @Nullable ForwardSpan span;

  ForwardedCommand(
      CommandSpec spec,
      int database,
      int user,
      Request request,
      RespVersion version,
      boolean isSilent) {
    byte[] room = new byte[Math.toIntExact(CommandBatch.commandBytes(request))];
    int end = CommandBatch.encode(spec, database, user, request, room, 0);
    this.spec = spec;
    this.version = version;
    this.bytes = end == room.length ? room : Arrays.copyOf(room, end);
    this.isSilent = isSilent;
  }

  /** Whether the command has side effects. If so, its outcome is unknown when no reply arrives. */
  boolean isWrite() {
    return spec.isWrite()
        || spec.action() instanceof ChangeMembers
        || (spec.action() instanceof AskNodes asking && !asking.isRepeatable());
  }

  /** Whether this node derives something from the command that its client may notice. */
  boolean mustBeAppliedHere(DispatchedClient client) {
    if (!spec.isWrite()) {
      return false;
    }
    if (client.state().tracking().isOn() || spec.has(CommandTrait.TAKES_EFFECT_LOCALLY)) {
      return true;
    }
    CarriedCommands carried = spec.carried();
    boolean[] isFound = {false};
    if (carried != null) {
      Arguments args = new Arguments();
      args.decode(bytes, CommandHeader.argumentsOffset(bytes, 0));
      carried.forEach(
          args,
          (inner, its, database) -> isFound[0] |= inner.has(CommandTrait.TAKES_EFFECT_LOCALLY));
    }
    return isFound[0];
  }

  void writeTo(ByteBuf frame, long clientId) {
    frame
        .writeInt(ForwardFormat.COMMAND_HEAD_BYTES - 4 + bytes.length)
        .writeLong(clientId)
        .writeByte(ForwardFormat.flags(version))
        .writeBytes(bytes);
  }

  /** Writes a blocking write command and its ticket to the frame. */
  void writeTo(ByteBuf frame, long clientId, WaitTicket ticket) {
    frame
        .writeInt(ForwardFormat.COMMAND_HEAD_BYTES - 4 + ForwardFormat.TICKET_BYTES + bytes.length)
        .writeLong(clientId)
        .writeByte(ForwardFormat.flags(version) | ForwardFormat.WITH_TICKET)
        .writeLong(ticket.number())
        .writeLong(ticket.term())
        .writeBytes(bytes);
  }

  /** If the command must be sent again, it is sent in this form. */
  void resolve(byte[] resolved) {
    bytes = resolved;
  }

  /** Reports the command to this node's observer. The time that it was blocked does not count. */
  void onReply(NettyClient client, EncodedReply reply) {
    Arguments args = new Arguments();
    args.decode(bytes, CommandHeader.argumentsOffset(bytes, 0));
    boolean hasWaited = client.isWaitingForElements() || spec.action() instanceof AwaitNodes;
    long nanos = hasWaited ? 0 : System.nanoTime() - beginNanos;
    CommandObserver observer = client.context().dispatcher().observer();
    observer.forwarded(spec, args, client, CommandHeader.database(bytes, 0), nanos, reply);
  }

  int frameBytes() {
    return ForwardFormat.COMMAND_HEAD_BYTES + bytes.length;
  }

  UnexecutedCommand unexecuted() {
    return UnexecutedCommand.command(spec, bytes, 0, version, isSilent);
  }
}
