package heartwood.engine.types.json.path;

import heartwood.engine.command.DiscardException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.value.JsonMeter;

/**
 * The meter for paths, and for the documents that they walk. A short path can ask for exponential
 * work, which every node would repeat at each replay. So all such meters of one revision or read
 * share a number of steps. Confined to the thread of its keyspace.
 */
public record StepLimit(Keyspace keyspace) implements JsonMeter {
  @Override
  public void steps(long steps) {
    keyspace.budget().onSteps(steps);
    long maxSteps = keyspace.meter().maxLimitedSteps();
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
