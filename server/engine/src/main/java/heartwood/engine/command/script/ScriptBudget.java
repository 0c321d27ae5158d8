package heartwood.engine.command.script;

import heartwood.engine.command.DiscardException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.Meter;

/**
 * What one run of a script may use, and what its commands and its reply cost. Confined to the
 * thread of the script.
 *
 * <p>The budget is counted, not timed, so the script stops at the same place on every node. A
 * change of any cost or limit needs a new version of the cluster.
 */
sealed interface ScriptBudget extends AutoCloseable permits FixedBudget, SharedBudget {
  /** The step limit of a script below cluster version 8, which made it a setting. */
  long FIXED_STEPS = 500_000_000;

  /** The budget that the cluster's version prescribes. */
  static ScriptBudget open(Keyspace keyspace) {
    return keyspace.has(Feature.COMMAND_BUDGET)
        ? new SharedBudget(keyspace)
        : new FixedBudget(keyspace);
  }

  Meter meter();

  /** Called regularly while the script runs. */
  void onSteps();

  /** Charges for a call of a command, before it runs. */
  void beforeCall(int argumentCount);

  /**
   * Whether the running command's reply may be kept, now that it has grown.
   *
   * @param totalBytes the size of the reply so far
   */
  boolean admitsCallReply(long totalBytes);

  /** Charges for what the command has written. The caller then charges the meter for the reply. */
  void afterCall();

  /** Charges for a value in the script's own reply. */
  void onReplyValue(boolean isTable);

  /** Charges for the bytes of a string in the script's own reply. */
  void onReplyString(int length);

  /** Charges for the text of an error that the script replies with. */
  void onReplyError(int length);

  /** The exception that discards the revision. */
  default RuntimeException failure(BudgetExceededException cause) {
    return new DiscardException(errorOf(cause));
  }

  static String errorOf(BudgetExceededException cause) {
    return "ERR " + cause.getMessage() + ", nothing was written";
  }

  @Override
  void close();
}
