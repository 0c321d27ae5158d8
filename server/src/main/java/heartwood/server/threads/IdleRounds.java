package heartwood.server.threads;

import org.jspecify.annotations.Nullable;

/** Thins out periodic work while its main inputs stay the same. Confined to one thread. */
public final class IdleRounds {
  private final int periodRounds;
  private @Nullable Object lastInputs;
  private long sameRounds;

  /**
   * @param periodRounds the work runs in so many rounds after a change, and then in one of so many
   */
  public IdleRounds(int periodRounds) {
    this.periodRounds = periodRounds;
  }

  /** Counts a round, and returns whether the work must run. Compares inputs by their equals. */
  public boolean isDue(Object inputs) {
    sameRounds = inputs.equals(lastInputs) ? sameRounds + 1 : 0;
    lastInputs = inputs;
    return sameRounds < periodRounds || sameRounds % periodRounds == 0;
  }
}
