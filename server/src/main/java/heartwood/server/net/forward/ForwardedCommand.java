package heartwood.server.net.forward;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.Ticket;
import heartwood.server.replication.apply.WatchedCommand;
import heartwood.server.report.CommandObserver;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client's command that is forwarded to the leader. Confined to the client's event loop. */
final class ForwardedCommand {
  /** The progress of a forwarded command. */
  enum State {
    UNSENT,
    /** It was sent over a link that may still answer it. */
    SENT,
    /** A write that the leader will not answer. This node's log will show what became of it. */
    IN_DOUBT,
    /** It has its {@link #reply}, which waits for earlier commands. */
    ANSWERED,
    /** It was certainly not executed, and is sent again when all earlier commands are answered. */
    REFUSED
  }

  final CommandSpec spec;
  final RespVersion version;

  /** The command in the format of a log entry, kept so that it can be sent again. */
  private byte[] bytes;

  private final long beginNanos = System.nanoTime();
  final boolean isSilent;

  /** Whether it may change nothing. */
  final boolean mayBeNoOp;

  /** Whether it was sent as a {@linkplain ForwardFormat#LONE lone write}. */
  boolean isLone;

  State state = State.UNSENT;

  /** Null unless the state is {@link State#ANSWERED}. */
  byte @Nullable [] reply;

  /** Whether {@link #reply} is an error of this node, which found no result. */
  boolean hasNoResult;

  /** Whether it is a message whose lost reply is replaced by 0. */
  boolean isLostMessage;

  /** Null unless this node makes a reply too. */
  @Nullable WatchedCommand watched;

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
    this.mayBeNoOp = spec.mayBeNoOp(request);
  }

  /**
   * Whether the command has no side effects, but only the leader can answer it: WAIT, PUBSUB, and
   * some forms of AT. If its reply is lost, it must be sent again before a later write runs.
   */
  boolean isQuestion() {
    return !spec.isRead() && !hasEffects();
  }

  boolean hasEffects() {
    return spec.hasEffects();
  }

  boolean isMessage() {
    return spec.publishes();
  }

  /** Whether it is a message, or a write that can contain one. */
  boolean mayPublish() {
    return isMessage()
        || (spec.isWrite() && (spec.carried() != null || spec.has(CommandTrait.RUNS_SCRIPT)));
  }

  /** Whether it is a message that the leader has certainly not sent. */
  boolean isUnsentMessage() {
    return state == State.REFUSED && isMessage();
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
      carried.forEach(
          arguments(),
          (inner, its, database) -> isFound[0] |= inner.has(CommandTrait.TAKES_EFFECT_LOCALLY));
    }
    return isFound[0];
  }

  Arguments arguments() {
    Arguments args = new Arguments();
    CommandHeader.decodeArguments(bytes, 0, args);
    return args;
  }

  void writeTo(ByteBuf frame, long clientId, Ticket ticket) {
    int flags = ForwardFormat.flags(version) | (isLone ? ForwardFormat.LONE : 0);
    ForwardFormat.writeCommand(frame, clientId, flags, ticket, bytes);
  }

  /** Makes the form in which the apply thread finds the command. */
  WatchedCommand beginWatch(List<WatchedCommand> readsBefore) {
    watched = new WatchedCommand(spec, bytes, version, readsBefore);
    return watched;
  }

  /** The reply that this node has made from its own log; null if there is none. */
  byte @Nullable [] ownReply() {
    return watched == null ? null : watched.reply();
  }

  /** If the command must be sent again, it is sent in this form. */
  void resolve(byte[] resolved) {
    bytes = resolved;
  }

  /** Reports the command to this node's observer. */
  void report(
      CommandObserver observer, DispatchedClient client, EncodedReply reply, int replyBytes) {
    Arguments args = arguments();
    observer.forwarded(spec, args, client, CommandHeader.database(bytes, 0), reply, replyBytes);
  }

  long ageNanos() {
    return System.nanoTime() - beginNanos;
  }

  int frameBytes() {
    return ForwardFormat.COMMAND_HEAD_BYTES + bytes.length;
  }

  UnexecutedCommand unexecuted() {
    UnexecutedCommand command = UnexecutedCommand.command(spec, bytes, 0, version, isSilent);
    return isLostMessage ? command.asLostMessage() : command;
  }
}
