package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandAction.OnKeyspace;
import heartwood.engine.command.CommandAction.ReadPast;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.MomentCheck;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.AppliedView;
import org.jspecify.annotations.Nullable;

/**
 * The checks that every command passes before it is queued, run or routed, in their order. Confined
 * to an event loop. Checks that depend on the route, such as slots and free disk space, are in
 * {@link SendCheck} and {@link SpaceCheck}, because they are repeated for a new leader.
 */
public final class Admission {
  private static final String SENTINEL_FAILOVER = "sentinel|failover";

  /** A user may run SENTINEL FAILOVER if it may run this request. */
  private static final Arguments FAILOVER = Arguments.of("failover");

  /** A client with this number of unanswered commands is not read from until some are answered. */
  private static final int MAX_UNANSWERED = 10_000;

  /** A client with this many unanswered bytes is not read from until some are answered. */
  private static final int MAX_UNANSWERED_BYTES = 1 << 20;

  private final CommandTable table;
  private final AppliedView applied;
  private final PendingBytes pendingBytes;
  private final LocalReplies localReplies;
  private final AccessCheck access;
  private final VersionCheck versions;
  private final PauseCheck pauses;
  private volatile boolean isStopping;

  Admission(
      CommandTable table,
      AppliedView applied,
      PendingBytes pendingBytes,
      AccessCheck access,
      VersionCheck versions,
      PauseCheck pauses,
      LocalReplies localReplies) {
    this.table = table;
    this.applied = applied;
    this.pendingBytes = pendingBytes;
    this.localReplies = localReplies;
    this.access = access;
    this.versions = versions;
    this.pauses = pauses;
  }

  /** Admits no more commands of this node's clients. Any thread. */
  void stop() {
    isStopping = true;
  }

  /** Whether the node is stopping, so that the client's next command never runs. */
  boolean isClosedTo(DispatchedClient client) {
    return isStopping && !client.isForwarded() && !client.hasBegunCommand();
  }

  /** Whether the client's next command must wait: for backpressure, or for its earlier commands. */
  boolean mustHold(DispatchedClient client) {
    int unanswered = client.unansweredCount() + client.replies().localCount();
    boolean isOverLimit =
        unanswered >= MAX_UNANSWERED
            || client.inFlight().bytes() + client.replies().localBytes() >= MAX_UNANSWERED_BYTES
            || (unanswered > 0 && pendingBytes.isCrowded());
    // A wait may last for ever. A command that was forwarded behind it would stay in the backlog,
    // and delay the invalidations of its keys.
    return isOverLimit
        || client.inFlight().hasReturned()
        || client.isAsking()
        || client.isBlocked();
  }

  /**
   * Refuses a request, or returns null if it is admitted.
   *
   * @param spec the command that it calls; null if there is none
   */
  @Nullable Outcome refuse(DispatchedClient client, @Nullable CommandSpec spec, Request request) {

    CommandTable commands = client.commands(table);
    if (spec == null) {
      client.transaction().spoil();
      return localReplies.unknown(client, request, table);
    }
    client.onCalled(spec);
    Outcome early = access.awaitUsers(client, spec, request);
    if (early != null) {
      return early;
    }
    String refusal = refusal(client, spec, request.count());
    if (refusal != null && !client.hasBegunCommand()) {
      return localReplies.rejectAndAbort(client, spec, refusal);
    }
    boolean isChecked = commands == table || needsRightsAtSentinel(spec);
    // Rules cannot grant a command that only the Sentinel port has.
    boolean isFailover = commands != table && spec.name().equals(SENTINEL_FAILOVER);
    Outcome denied =
        isChecked ? access.refuse(client, spec, isFailover ? FAILOVER : request) : null;
    if (denied != null) {
      return denied;
    }
    Outcome ofVersion = isChecked ? versions.refuse(client, spec) : null;
    if (ofVersion != null) {
      return ofVersion;
    }
    boolean isLocal =
        spec.action() instanceof OnConnection || spec.action() instanceof InTransaction;
    if (!isLocal && CommandBatch.commandBytes(request) > applied.maxCommandBytes()) {
      return localReplies.rejectAndAbort(client, spec, ErrorReplies.TOO_LARGE);
    }
    String mistyped = spec.isWrite() ? MomentCheck.refusal(spec, request) : null;
    return mistyped == null ? null : localReplies.rejectAndAbort(client, spec, mistyped);
  }

  /**
   * Whether ACL rules apply to a command on the Sentinel port. Every user may ask for the master's
   * address, but a failover and commands such as CLIENT LIST need permission.
   */
  private static boolean needsRightsAtSentinel(CommandSpec spec) {
    return spec.name().equals(SENTINEL_FAILOVER)
        || (spec.has(CommandFlag.ADMIN)
            && !spec.facts().group().equals(CommandTable.SENTINEL_GROUP));
  }

  /**
   * The last step, for a request that {@link #refuse} has let pass, without its ONCE. Holds it
   * during a pause, or gives it back to the node that has forwarded it. Null if it may be routed.
   */
  @Nullable Outcome holdOrGiveBack(DispatchedClient client, CommandSpec spec, Request request) {
    if (!client.ticket().isValidIn(client.inFlight().term())) {
      // The client's node may already have concluded from its log that the command never runs.
      return localReplies.giveBack(client, spec);
    }
    return pauses.hold(client, spec, request);
  }

  /** Like the next method. The node that has forwarded a command has checked its port. */
  static @Nullable String refusal(DispatchedClient client, CommandSpec spec, int argumentCount) {
    return refusal(
        spec, argumentCount, client.state(), client.isProxied() && !client.isForwarded());
  }

  /** The error if a client may not run a command, otherwise null. The order is Redis'. */
  public static @Nullable String refusal(
      CommandSpec spec, int argumentCount, ClientState state, boolean isProxied) {
    if (!spec.accepts(argumentCount)) {
      return spec.wrongArgumentCount();
    }
    if (!state.isAuthenticated() && !spec.has(CommandFlag.NO_AUTH)) {
      return ErrorReplies.NO_AUTH;
    }
    if (isProxied && spec.facts().group().equals("cluster")) {
      return "ERR This instance has cluster support disabled";
    }
    if (state.isOnlyListening() && !spec.has(CommandTrait.WHILE_SUBSCRIBED)) {
      return "ERR Can't execute '"
          + spec.name()
          + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this"
          + " context";
    }
    if (state.isMonitoring()
        && (spec.action() instanceof OnKeyspace || spec.action() instanceof ReadPast)) {
      return "ERR Replica can't interact with the keyspace"; // Redis takes a monitor for a replica.
    }
    return null;
  }
}
