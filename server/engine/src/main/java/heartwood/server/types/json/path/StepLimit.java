package heartwood.server.types.json.path;

import heartwood.server.command.DiscardException;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.types.json.value.JsonMeter;

/**
 * The meter for paths, and for the documents that they walk. A short path can ask for exponential
 * work, which every node would repeat at each replay. So all such meters of one revision or read
 * share a number of steps. Confined to the thread of its keyspace.
 */
public record StepLimit(Keyspace keyspace) implements JsonMeter {
  /**
   * The limit grows with the command budget, as the largest document does. All nodes must agree on
   * it, and on each count of steps, so a change of either needs a new cluster version.
   */
  private static final int STEPS_A_BUDGET_BYTE = 8;

  @Override
  public void steps(long steps) {
    keyspace.budget().onSteps(steps);
    long maxSteps = STEPS_A_BUDGET_BYTE * keyspace.meter().budgetBytes();
    if (keyspace.budget().addLimitedSteps(steps) > maxSteps) {
      throw new DiscardException(
          "ERR JSON commands used up their budget of " + maxSteps + " steps, nothing was written");
    }
  }

  @Override
  public void collect(long bytes) {
    keyspace.meter().collect(bytes);
  }

  @Override
  public void requireFree(long bytes) {
    keyspace.meter().requireFree(bytes);
  }
}
