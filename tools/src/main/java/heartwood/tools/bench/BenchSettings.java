package heartwood.tools.bench;

import java.time.Duration;
import java.util.Set;

/**
 * What all measurements of a run have in common. Immutable.
 *
 * @param keys how many different keys there are
 * @param isZipf whether a few keys are asked for much more often than the others
 * @param valueBytes the size of each value
 * @param ttl how long a new session lives
 * @param warmUp how long clients send before replies count
 * @param duration how long replies are counted
 * @param requestsPerSecond the total rate of all clients in an open loop; 0 for a closed loop
 * @param restarts when the servers are restarted
 */
record BenchSettings(
    long keys,
    boolean isZipf,
    int valueBytes,
    Duration ttl,
    Duration warmUp,
    Duration duration,
    int rounds,
    double requestsPerSecond,
    Set<Restart> restarts) {
  KeyChoice keyChoice(Load load) {
    if (load.name().startsWith("ycsb-")) {
      return KeyChoice.ycsb(keys);
    }
    return isZipf ? KeyChoice.zipf(keys) : KeyChoice.uniform(keys);
  }
}
