package heartwood.engine.keyspace;

/**
 * A command tried to read a moment that is older than the remaining history of a key. Carries no
 * stack trace; {@code CommandExecutor} turns it into a PURGED or COMPACTED reply.
 */
public final class BelowFloorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Floor floor;

  public BelowFloorException(Floor floor) {
    super(floor.reason() + " before revision " + floor.revision(), null, false, false);
    this.floor = floor;
  }

  /** Why the older history is gone. */
  public FloorReason reason() {
    return floor.reason();
  }

  /** The first revision of the key that can be read. */
  public long revision() {
    return floor.revision();
  }

  /** The time of that revision. */
  public long stampMillis() {
    return floor.stampMillis();
  }
}
