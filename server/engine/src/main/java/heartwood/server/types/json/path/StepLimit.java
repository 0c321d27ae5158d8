package heartwood.server.types.json.path;

import heartwood.server.command.DiscardException;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.types.json.value.JsonMeter;

/**
 * The meter for paths, and for the documents that they walk. A short path can ask for exponential
 * work, which every node would repeat at each replay. So all such meters of one revision or read
 * share a fixed number of steps. Confined to the thread of its keyspace.
 */
public record StepLimit(Keyspace keyspace) implements JsonMeter {
  /** About a second. All nodes must agree on it, so a new value needs a new cluster version. */
  private static final long MAX_STEPS = 1_000_000_000;

  @Override
  public void steps(long steps) {
    keyspace.budget().onSteps(steps);
    if (keyspace.budget().addLimitedSteps(steps) > MAX_STEPS) {
      throw new DiscardException(
          "ERR JSON paths used up their budget of " + MAX_STEPS + " steps, nothing was written");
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
