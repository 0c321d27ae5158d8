package heartwood.engine.search.find;

import heartwood.engine.command.DiscardException;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.version.Feature;
import heartwood.lua.runtime.NumberText;

/**
 * Limits the work and the memory of one search. A step is about a nanosecond. In a write, all nodes
 * must agree on each count, so a change of a cost needs a cluster version. Confined to one command.
 */
public final class SearchMeter {

  private static final long STEPS_A_CLOCK_CHECK = 50_000;

  private final Keyspace keyspace;
  private final ReadBudget budget;
  private long chargedRows;
  private final long beginNanos;
  private int timeoutMillis;
  private long stepsUntilCheck = Long.MAX_VALUE;

  public SearchMeter(Keyspace keyspace) {
    this.keyspace = keyspace;
    budget = keyspace.budget();
    chargedRows = budget.visitedRows();
    beginNanos = budget.stopwatchNanos();
  }

  /** Ends the search after this time. In a write, steps stand for time. 0 is no limit. */
  public void setTimeout(int millis) {
    timeoutMillis = millis;
    boolean applies = millis > 0 && (!budget.isWrite() || has(Feature.SEARCH_OPTIONS));
    stepsUntilCheck = applies ? STEPS_A_CLOCK_CHECK : Long.MAX_VALUE;
  }

  /** Counts work, together with what the types have reported to the budget since the last call. */
  public void steps(long steps) {
    budget.onSteps(steps);
    long rows = budget.visitedRows();
    long more = (rows - chargedRows) * ReadBudget.STEPS_A_ROW;
    chargedRows = rows;
    if (budget.isWrite() && budget.addLimitedSteps(more) > keyspace.meter().maxLimitedSteps()) {
      throw new DiscardException(
          "ERR searches used up their budget of "
              + keyspace.meter().maxLimitedSteps()
              + " steps, nothing was written");
    }
    // Work that was paid in advance counts 0 while it takes its real time.
    stepsUntilCheck -= steps == 0 && budget.hasRealStopwatch() ? ReadBudget.STEPS_A_PORTION : more;
    if (stepsUntilCheck < 0) {
      Errors.require(
          budget.stopwatchNanos() - beginNanos <= timeoutMillis * 1_000_000L,
          "Timeout limit was reached");
      stepsUntilCheck = STEPS_A_CLOCK_CHECK;
    }
  }

  /** Whether all nodes run the search, so that it must take the steps of its cluster version. */
  public boolean isLogged() {
    return keyspace.present().isWriting();
  }

  public boolean has(Feature feature) {
    return keyspace.has(feature);
  }

  /** How this search formats numbers. */
  public NumberText numberText() {
    return keyspace.has(Feature.EXACT_SUBNORMALS) ? NumberText.EXACT : NumberText.LEGACY;
  }

  void onRow() {
    steps(ReadBudget.STEPS_A_ROW);
  }

  /** Counts memory that is held until the command ends. */
  public void collect(long bytes) {
    keyspace.meter().collect(bytes);
  }
}
