package heartwood.server.dispatch.blocking;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.server.replication.apply.BlockedExecution;
import heartwood.server.replication.apply.BlockedExecution.Supply;
import java.util.ArrayList;
import java.util.List;

/**
 * What the keys of a blocking write hold when its client begins to wait. Immutable.
 *
 * @param supplies what each key holds, in the command's order. The check may stop early if the
 *     command can run
 * @param needsEntry whether the command must be logged even without an element: for an error, or to
 *     record its client's arrival
 */
record FirstCheck(List<Supply> supplies, boolean needsEntry, long rowCount) {
  /**
   * If the check reads more rows, the command is logged instead, where its rows count against the
   * step budget.
   */
  private static final int MAX_ROWS = BlockedExecution.MAX_ROWS;

  /**
   * Checks the client's keys in their order. Runs on the apply thread.
   *
   * @param hasSpace whether the disk has space to log the client's arrival
   */
  static FirstCheck run(
      BlockedExecution execution, Waiter client, boolean hasSpace, long clockMillis) {
    BlockingRequest asked = client.asked();
    Arguments args = client.args();
    List<Supply> supplies = new ArrayList<>();
    long rowCount = 0;
    boolean hasElements = false;
    for (int i = 0; i < asked.keyCount(); i++) {
      Supply found = execution.supply(asked, args, client.database(), i, true, clockMillis);
      rowCount += found.rowCount();
      if (found.count() == BlockingRequest.REPLIES || rowCount > MAX_ROWS) {
        return new FirstCheck(supplies, true, rowCount);
      }
      supplies.add(found);
      hasElements |= found.count() > 0;
      if (hasElements && !asked.takesFromAllKeys()) {
        break;
      }
    }
    boolean isArrivalDue =
        !hasElements
            && hasSpace
            && execution.isArrivalDue(asked, args, client.database(), clockMillis);
    return new FirstCheck(supplies, isArrivalDue, rowCount);
  }
}
