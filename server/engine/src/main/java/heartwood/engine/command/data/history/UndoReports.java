package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.history.frozen.FrozenUndos;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import java.util.function.Function;

/** Opens the reports of an undo, by the cluster's version. Stateless. */
final class UndoReports {
  private UndoReports() {}

  /** Returns the report of each key of the selected database. */
  static Function<byte[], UndoReport> of(
      Arguments args,
      Keyspace keyspace,
      CommandTable table,
      UndoScope.Operations operations,
      UndoScope scope,
      UndoOptions options,
      UndoReport.Form form) {
    if (!keyspace.has(Feature.PATCHES)) {
      return key -> FrozenUndos.report(keyspace, scope, operations, key, form);
    }
    // The planner's rules may change, so no log entry may depend on them.
    Errors.require(
        !keyspace.isWriting(), "ERR TIMELINE CONFLICTS cannot run in a transaction that writes");
    return PlanReport.of(args, keyspace, table, operations, scope, options, form);
  }
}
