package heartwood.rdb;

/**
 * The items that a writer has announced but not written yet. A wrong count would give a file with a
 * right checksum that no server can load. Confined to the thread of its writer.
 */
final class Countdown {
  private long rest;

  /** Announces more items, and returns their number. */
  long begin(long count) {
    rest += count;
    return count;
  }

  void take(long count) {
    rest -= count;
    if (rest < 0) {
      throw new IllegalStateException("a value has more elements than were announced");
    }
  }

  void requireZero() {
    if (rest != 0) {
      throw new IllegalStateException("a value lacks " + rest + " of its announced elements");
    }
  }
}
