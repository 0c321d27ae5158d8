package heartwood.engine.search.schema;

import static heartwood.engine.search.schema.NotIndexableException.require;

/**
 * Counts what one document costs an index. The limits are fixed, because sweeps and backfills have
 * no command that could fail, and because deleting a key must always fit its budget. Confined to
 * one extraction.
 */
final class DocumentLimits {
  private static final int MAX_VALUES = 4096;
  private static final int MAX_TOKENS = 200_000;
  private static final int MAX_BYTES = 2 << 20;
  private static final int MAX_STEPS = 100_000_000;
  private static final int STEPS_A_STRING = 100;

  private int valueCount;
  private int tokenCount;
  private long bytes;
  private long steps;

  /** Counts a tag, number, point, vector or text. */
  void onValue() {
    require(++valueCount <= MAX_VALUES, "the document has more than " + MAX_VALUES + " values");
    onSteps(STEPS_A_STRING);
  }

  void onToken() {
    require(++tokenCount <= MAX_TOKENS, "the document has more than " + MAX_TOKENS + " words");
    onSteps(STEPS_A_STRING);
  }

  void onBytes(int more) {
    bytes += more;
    require(bytes <= MAX_BYTES, "the document has more than 2 MiB to index");
    onSteps(4L * more);
  }

  void onSteps(long more) {
    steps += more;
    require(steps <= MAX_STEPS, "the paths take too many steps");
  }

  long steps() {
    return steps;
  }
}
