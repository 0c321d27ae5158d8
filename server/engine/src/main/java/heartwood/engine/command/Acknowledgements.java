package heartwood.engine.command;

/**
 * The number of nodes that have, or must have, a connection's writes on disk. Immutable.
 *
 * @param ownDisks 1 if the leader's own disk counts, else 0
 * @param followers the number of followers
 */
public record Acknowledgements(long ownDisks, long followers) {
  /** Whether both numbers are at least as high as those in {@code others}. */
  public boolean cover(Acknowledgements others) {
    return ownDisks >= others.ownDisks && followers >= others.followers;
  }
}
