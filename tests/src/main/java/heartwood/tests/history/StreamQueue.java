package heartwood.tests.history;

import java.util.List;

/**
 * Commands that use a stream with one consumer group as a queue. Its elements are the entries that
 * the group has not delivered yet. Stateless.
 */
public final class StreamQueue {
  private static final String CREATE_AND_PUSH =
      """
      redis.pcall('XGROUP', 'CREATE', KEYS[1], 'g', '0', 'MKSTREAM')
      return redis.call('XADD', KEYS[1], '*', 'f', ARGV[1])
      """;

  private static final String LIST =
      """
      local group = redis.pcall('XINFO', 'GROUPS', KEYS[1])[1]
      local from = group and '(' .. group[8] or '-' -- last-delivered-id
      local left = {}
      for i, entry in ipairs(redis.call('XRANGE', KEYS[1], from, '+')) do left[i] = entry[2][2] end
      return left
      """;

  private StreamQueue() {}

  /**
   * @param makesGroup whether to create the group too. Until then, {@link #pop} gets NOGROUP
   */
  public static List<String> push(String key, String element, boolean makesGroup) {
    return makesGroup
        ? List.of("EVAL", CREATE_AND_PUSH, "1", key, element)
        : List.of("XADD", key, "*", "f", element);
  }

  /** Waits for one element. */
  public static List<String> pop(String key, String timeoutSeconds) {
    String millis = Long.toString(Math.round(Double.parseDouble(timeoutSeconds) * 1000));
    return List.of(
        "XREADGROUP", "GROUP", "g", "w", "BLOCK", millis, "COUNT", "1", "STREAMS", key, ">");
  }

  /** Reads all elements that are left. */
  public static List<String> list(String key) {
    return List.of("EVAL_RO", LIST, "1", key);
  }
}
