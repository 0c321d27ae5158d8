package heartwood.server.report;

import heartwood.server.command.Arguments;
import heartwood.server.command.Caller;
import heartwood.server.command.CommandSpec;
import org.jspecify.annotations.Nullable;

/**
 * The one place that sees every command of a node, and feeds the statistics, the slow log and the
 * audit log. Thread-safe. A command takes some tens of nanoseconds, and allocates nothing.
 *
 * <p>A node observes the commands that it runs for a client, including those inside scripts and
 * transactions (see {@link CallRecorder}). It does not observe entries that it only replicates.
 * Every command is observed once, when it has ended.
 */
public final class CommandObserver {
  private final CommandMeter executed = new CommandMeter();
  private final SlowLog slowLog;

  public CommandObserver(SlowLog slowLog) {
    this.slowLog = slowLog;
  }

  /**
   * A client's command has ended on this node.
   *
   * @param error the first word of its error reply, see {@link ErrorCounts#wordOf}
   */
  public void ran(
      CommandSpec spec,
      Arguments args,
      Caller caller,
      int database,
      long nanos,
      @Nullable String error) {
    observe(spec, args, caller, nanos, error);
    if (error != null) {
      executed.error(error);
    }
  }

  /** Like {@link #ran}, but does not count the error reply. */
  void observe(
      CommandSpec spec, Arguments args, Caller caller, long nanos, @Nullable String error) {
    executed.count(spec, nanos, error != null);
    slowLog.ran(spec, args, caller, nanos);
    AuditLog.ran(spec, args, caller, error);
  }

  /**
   * A request was answered with an error, and did not run.
   *
   * @param spec its command; null if it is unknown
   */
  public void rejected(@Nullable CommandSpec spec, String message) {
    executed.error(ErrorCounts.wordOf(message));
    if (spec != null) {
      executed.rejected(spec);
    }
  }

  /** The statistics of the commands that this node has run or refused. */
  public CommandMeter executed() {
    return executed;
  }
}
