package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that expired values do not come back: once a read has shown that a value is gone, no later
 * read may find it. Each value is written only once, so it does not matter whether it was replaced,
 * deleted or expired. Confined to the simulation.
 */
final class ExpiryChecker {
  private static final class Life {
    /** By this time the value was written. */
    long seenMicros = Long.MAX_VALUE;

    /** By this time the value was gone. */
    long goneMicros = Long.MAX_VALUE;
  }

  /** The lives of values, by key and value. */
  private final Map<String, Map<String, Life>> lives = new HashMap<>();

  private long goneCount;

  private Life life(String key, String value) {
    return lives
        .computeIfAbsent(key, absent -> new HashMap<>())
        .computeIfAbsent(value, absent -> new Life());
  }

  /** How many values were seen to be gone. */
  long goneCount() {
    return goneCount;
  }

  /** Records an acknowledged write. */
  void onWritten(String key, String value, long completeMicros) {
    Life life = life(key, value);
    life.seenMicros = Math.min(life.seenMicros, completeMicros);
  }

  /** Records a read and checks its result, which is null if it found no value. */
  void onRead(String key, @Nullable String value, long invokeMicros, long completeMicros) {
    if (value != null) {
      Life life = life(key, value);
      require(
          invokeMicros <= life.goneMicros,
          () -> value + " of " + key + " was gone at " + life.goneMicros + " and is back");
      life.seenMicros = Math.min(life.seenMicros, completeMicros);
    }
    lives
        .getOrDefault(key, Map.of())
        .forEach(
            (other, life) -> {
              if (!other.equals(value) && life.seenMicros < invokeMicros) {
                goneCount += life.goneMicros == Long.MAX_VALUE ? 1 : 0;
                life.goneMicros = Math.min(life.goneMicros, completeMicros);
              }
            });
  }
}
