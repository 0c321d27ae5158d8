package heartwood.raft.node;

/** Times work that repeats every so many ticks of a {@link Ticker}. Confined to one thread. */
public final class Cadence {
  private final int periodTicks;
  private int elapsedTicks;

  public Cadence(int periodTicks) {
    this.periodTicks = periodTicks;
  }

  /** Counts ticks, and returns whether the work is due. Skipped periods are not made up for. */
  public boolean advance(int count) {
    elapsedTicks = count > idleTicks() ? 0 : elapsedTicks + count;
    return elapsedTicks == 0;
  }

  /** The ticks that may be skipped without delaying the work. */
  public int idleTicks() {
    return periodTicks - elapsedTicks - 1;
  }
}
