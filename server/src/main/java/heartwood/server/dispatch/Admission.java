package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientPause;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.InTransaction.Step;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandAction.OnKeyspace;
import heartwood.engine.command.CommandAction.ReadPast;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.MomentCheck;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.transaction.QueuedCommand;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.ScriptExemptions.Verdict;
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
 * {@link LoopDispatcher}, because they are repeated for a new leader.
 */
public final class Admission {
  private static final String SENTINEL_FAILOVER = "sentinel|failover";

  /** The request whose right SENTINEL FAILOVER needs. */
  private static final Arguments FAILOVER = Arguments.of("failover");

  /** A client with this number of unanswered commands is not read from until some are answered. */
  private static final int MAX_UNANSWERED = 10_000;

  /** A client with this many unanswered bytes is not read from until some are answered. */
  private static final int MAX_UNANSWERED_BYTES = 1 << 20;

  private final CommandTable table;
  private final AppliedView applied;
  private final PendingBytes pendingBytes;
  private final LocalReplies localReplies;
  private final TransactionPath transactions;
  private final ClientPause pause;
  private final LeadershipView leadership;
  private final AccessCheck access;
  private final VersionCheck versions;
  private volatile boolean isStopping;

  Admission(
      CommandTable table,
      AppliedView applied,
      ClientPause pause,
      LeadershipView leadership,
      PendingBytes pendingBytes,
      AccessCheck access,
      VersionCheck versions,
      LocalReplies localReplies,
      TransactionPath transactions) {
    this.table = table;
    this.applied = applied;
    this.pendingBytes = pendingBytes;
    this.localReplies = localReplies;
    this.transactions = transactions;
    this.pause = pause;
    this.leadership = leadership;
    this.access = access;
    this.versions = versions;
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
      return transactions.refuse(client, spec, refusal);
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
      return transactions.refuse(client, spec, ErrorReplies.TOO_LARGE);
    }
    String mistyped = spec.isWrite() ? MomentCheck.refusal(spec, request) : null;
    return mistyped == null ? null : transactions.refuse(client, spec, mistyped);
  }

  /** Every user may find the master. Moving it, or listing other clients, needs the right. */
  private static boolean needsRightsAtSentinel(CommandSpec spec) {
    return spec.name().equals(SENTINEL_FAILOVER)
        || (spec.has(CommandFlag.ADMIN)
            && !spec.facts().group().equals(CommandTable.SENTINEL_GROUP));
  }

  /**
   * Whether CLIENT PAUSE makes an admitted command wait. A node that has lost its leadership lets
   * forwarded commands pass, so that they return to their node and go to the new leader.
   */
  boolean isPaused(
      DispatchedClient client, CommandSpec spec, Request request, ScriptExemptions exemptions) {
    ClientPause.Mode mode = pause.mode();
    if (mode == ClientPause.Mode.NONE
        || client.commands(table) != table
        || client.hasBegunCommand()
        || (client.isForwarded() && !leadership.present().isSelf())) {
      return false;
    }
    if (mode == ClientPause.Mode.ALL) {
      return true;
    }
    PausedWrites writes = new PausedWrites();
    if (spec.action() instanceof InTransaction action && action.step() == Step.EXEC) {
      for (QueuedCommand each : client.transaction().commands()) {
        writes.add(each.spec(), each.arguments());
        if (writes.isAny()) {
          break; // A held EXEC comes here at each tick.
        }
      }
    } else {
      writes.add(spec, request);
    }
    return writes.isAny() || exemptions.fromPause(client, writes.scripts()) != Verdict.EXEMPT;
  }

  /** The node that has forwarded a command has checked which port it came from. */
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
