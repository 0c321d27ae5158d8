package heartwood.tests.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The model of what {@link TimerClient}s share, after one of their writes. Immutable.
 *
 * @param position how many of their writes the log has up to here
 * @param index the entry of the write
 * @param stampMillis the timestamp of that entry
 * @param values the values of keys, pins, scripts and settings, including expired ones
 * @param deadlines in log time
 */
record SharedState(
    int position,
    long index,
    long stampMillis,
    Map<String, String> values,
    Map<String, Long> deadlines) {
  /** The value of a missing key, which is also the last word of a null reply. */
  static final String NIL = "$-1";

  static final SharedState EMPTY = new SharedState(0, 0, 0, Map.of(), Map.of());

  SharedState next(long newIndex, long newStampMillis) {
    return new SharedState(position + 1, newIndex, newStampMillis, values, deadlines);
  }

  SharedState with(String key, String value) {
    Map<String, String> changed = new HashMap<>(values);
    changed.put(key, value);
    Map<String, Long> kept = new HashMap<>(deadlines);
    if (value.equals(NIL)) {
      kept.remove(key);
    }
    return new SharedState(position, index, stampMillis, changed, kept);
  }

  SharedState withTtl(String key, long ttlMillis) {
    Map<String, Long> changed = new HashMap<>(deadlines);
    changed.put(key, stampMillis + ttlMillis);
    return new SharedState(position, index, stampMillis, values, changed);
  }

  String value(String key) {
    return values.getOrDefault(key, NIL);
  }

  /** Whether a key exists for the write that leads to this state. */
  boolean has(String key) {
    return !value(key).equals(NIL) && stampMillis < deadlineMillis(key);
  }

  long deadlineMillis(String key) {
    return deadlines.getOrDefault(key, Long.MAX_VALUE);
  }

  Set<String> keys(String prefix) {
    return values.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .collect(Collectors.toSet());
  }
}
