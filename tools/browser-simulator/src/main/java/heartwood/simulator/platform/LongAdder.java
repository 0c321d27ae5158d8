package heartwood.simulator.platform;

/** A counter. A browser has one thread, so a plain field is enough. */
public final class LongAdder {
  private long sum;

  public void add(long count) {
    sum += count;
  }

  public void increment() {
    sum++;
  }

  public long sum() {
    return sum;
  }
}
