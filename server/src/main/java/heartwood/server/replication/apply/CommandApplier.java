package heartwood.server.replication.apply;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.SilentSink;
import heartwood.engine.command.acl.UserWrites;
import heartwood.engine.command.once.OnceExecutor;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryHeader;
import heartwood.server.replication.EntryNames;
import heartwood.server.replication.StepBudget;
import heartwood.server.replication.read.Reads;
import heartwood.server.report.CallRecorder;
import heartwood.storage.WriteTxn;
import org.jspecify.annotations.Nullable;

/**
 * Applies one logged command as one revision. {@link #apply} lists the steps around the command:
 * its ticket, its rights, its ONCE token and its cap. Confined to the apply thread.
 */
final class CommandApplier {
  private final CurrentState state;
  private final CommandTable table;
  private final CallRecorder calls;
  private final ForwardOutcomes forwardOutcomes;
  private final CommitListeners listeners;
  private final Reads reads;
  private final KeyspaceCounters counters;
  private final BlockedRetry retry;
  private final OnceExecutor once = new OnceExecutor();
  private final EntryNames names = new EntryNames();

  /** Gets the replies for which no client of this node waits. */
  private ReplySink silentResp2 = new SilentSink();

  private ReplySink silentResp3 = new SilentSink(RespVersion.RESP3);
  private Replay.@Nullable Observer replayObserver;

  /** The seed of the current entry. */
  private long seed;

  /** The step budget of the current entry, from which the caps of its commands follow. */
  private long budgetSteps;

  /** The steps of all commands since the start. Tests compare it between nodes. */
  long totalSteps;

  private int executedCount;
  private boolean isOverCap;
  private boolean isUndone;
  private @Nullable CommandSpec running;

  CommandApplier(
      CurrentState state,
      CommandTable table,
      CallRecorder calls,
      ForwardOutcomes forwardOutcomes,
      CommitListeners listeners,
      Reads reads,
      KeyspaceCounters counters) {
    this.state = state;
    this.table = table;
    this.calls = calls;
    this.forwardOutcomes = forwardOutcomes;
    this.listeners = listeners;
    this.reads = reads;
    this.counters = counters;
    this.retry = new BlockedRetry(table);
  }

  /** Prepares for the commands of an entry. Returns the offset at which they must end. */
  int beginEntry(LogEntry entry, EntryHeader header) {
    seed = header.seed();
    budgetSteps = header.budgetSteps();
    executedCount = 0;
    isOverCap = false;
    int commandsEnd = names.beginEntry(entry.payload());
    retry.beginEntry();
    once.beginEntry();
    state.keyspace().participants().steps().beginEntry(entry.term(), budgetSteps, header.resumes());
    return commandsEnd;
  }

  /**
   * Applies the command at the cursor, and returns the steps that it has cost.
   *
   * @param clientReply null unless this node has proposed the command and holds its client
   */
  long apply(EntryCommands logged, @Nullable ReplySink clientReply) {
    Arguments arguments = logged.arguments();
    CommandSpec spec = begin(logged);

    ReplySink keptReply = followTicket(spec, logged, clientReply != null);
    CommandContext context = beginRevisionAs(logged.user());
    KeyspaceCommand command = guardOnce(spec, logged);
    ReplySink reply =
        keptReply != null ? keptReply : clientReply != null ? clientReply : silentSink(logged);
    boolean wasCut = state.isCut();
    executeWithinCap(spec, command, logged, context, reply);

    if (replayObserver != null) {
      replayObserver.onCommandEnd(spec, arguments, logged.database());
    }
    long steps = chargeSteps(wasCut);
    if (keptReply != null) {
      forwardOutcomes.endWrite(spec, BlockedRetry.is(spec) ? retry.isDone() : !isOverCap);
    }
    end(spec, arguments, logged.user());
    return steps;
  }

  /** Looks the command up, and starts its statistics. */
  private CommandSpec begin(EntryCommands logged) {
    CommandSpec spec = table.byId(logged.id());
    if (spec == null) {
      throw new MalformedException("command id " + logged.id() + " is unknown to this version");
    }
    running = spec;
    calls.beginLogged(spec);
    if (logged.cap() == StepBudget.UNCAPPED) {
      calls.onFinalRun();
    }
    return spec;
  }

  /**
   * Reports the command's ticket to {@link ForwardOutcomes}. If this node has forwarded the command
   * and still waits for its outcome, returns the sink that keeps the reply; otherwise null.
   */
  private @Nullable ReplySink followTicket(
      CommandSpec spec, EntryCommands logged, boolean hasClient) {
    boolean isRetry = BlockedRetry.is(spec);
    if (isRetry && BlockedRetry.isFence(logged.arguments())) {
      forwardOutcomes.onFence(BlockedRetry.ticket(logged.arguments()));
      return null;
    } else if (hasClient) {
      return null;
    }
    return forwardOutcomes.beginWrite(
        isRetry ? BlockedRetry.ticket(logged.arguments()) : logged.ticket());
  }

  /**
   * Takes the next revision for a user's command. The command gets the rights that the user has at
   * this position of the log, which may differ from those at its arrival. {@code CommandCall.run}
   * checks them.
   */
  private CommandContext beginRevisionAs(int user) {
    Rights rights = state.users().rightsOf(user, calls.caller(), state.store().rules());
    Author author = new Author(state.users().numbered(user).name(), names.next());
    long revision = state.nextRevision();
    calls.onRevision(revision);
    return new CommandContext(state.stampMillis(), seed, revision)
        .as(rights)
        .by(author, names.sender());
  }

  /** The code to run. If the command has a ONCE token, it runs only if that token is unused. */
  private KeyspaceCommand guardOnce(CommandSpec spec, EntryCommands logged) {
    KeyspaceCommand command = BlockedRetry.is(spec) ? retry::run : spec.keyspaceCommand();
    OnceToken token = logged.token();
    return token == null ? command : once.guard(spec, command, logged.user(), token);
  }

  private ReplySink silentSink(EntryCommands logged) {
    return logged.protocol() == RespVersion.RESP3 ? silentResp3 : silentResp2;
  }

  /**
   * Runs the command in a write transaction. If its scripts pass its cap, the command leaves no
   * revision, and the log is cut before it.
   */
  private void executeWithinCap(
      CommandSpec spec,
      KeyspaceCommand command,
      EntryCommands logged,
      CommandContext context,
      ReplySink reply) {
    state.keyspace().participants().steps().cap(StepBudget.capSteps(budgetSteps, logged.cap()));
    CommandExecutor executor = state.executor();
    WriteTxn txn = state.store().write(state.revision(), spec.id());
    try {
      boolean isCommitted =
          executor.write(command, logged.arguments(), logged.database(), txn, context, reply);
      executedCount++;
      isUndone = !isCommitted && !executor.isRolledBack();
      if (executor.isRolledBack()) {
        counters.rollbacks.increment();
      }
    } catch (StoppedWriteException e) {
      isOverCap = true;
      state.dropRevision();
      state.keyspace().participants().steps().cut();
    }
  }

  /** Charges the command to its entry's step budget, which may cut the log. Returns its steps. */
  private long chargeSteps(boolean wasCut) {
    long steps = state.lifecycle().chargeSteps();
    totalSteps += steps;
    if (state.isCut() && !wasCut) {
      counters.cuts.increment();
    }
    return steps;
  }

  /** Updates whatever outside the store depends on the command's changes. */
  private void end(CommandSpec spec, Arguments arguments, int user) {
    if (UserWrites.is(spec)) {
      state.loadUsers(UserWrites.namesIn(spec, arguments));
    }
    listeners.followFlags();
    listeners.reportDestructiveWrites(user);
    reads.onChanged();
    calls.endLogged();
    running = null;
  }

  /** Whether the command at the cursor retries a blocked command. A fence does not. */
  boolean isRetry(EntryCommands logged) {
    Arguments arguments = logged.arguments();
    return BlockedRetry.is(table.requireId(logged.id())) && !BlockedRetry.isFence(arguments);
  }

  /** Whether the last retry has answered its blocked client. */
  boolean hasServedRetry() {
    return retry.isDone();
  }

  /** Whether a limit or a bug has discarded the revision of the last command. */
  boolean isUndone() {
    return isUndone;
  }

  /** Whether a command of the current entry has passed its cap. */
  boolean isOverCap() {
    return isOverCap;
  }

  /** How many commands of the current entry were executed, retries included. */
  int executedCount() {
    return executedCount;
  }

  /** The command that is being applied, or whose application has thrown; otherwise null. */
  @Nullable CommandSpec running() {
    return running;
  }

  /** See {@link Replay#observe}. */
  void observe(Replay.Observer observer) {
    replayObserver = observer;
    state.keyspace().command().observe(observer);
  }

  /** See {@link Replay#captureReplies}. */
  void captureReplies(ReplySink resp2, ReplySink resp3) {
    silentResp2 = resp2;
    silentResp3 = resp3;
  }
}
