package heartwood.engine.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Replies made comparable: what Redis leaves without order is sorted. */
public final class Replies {
  /** What Redis 8.6 and later show for every stream. We show these fields once they are used. */
  private static final List<String> UNUSED_IDMP =
      List.of(
          ("\"idmp-duration\" 100 \"idmp-maxsize\" 100 \"pids-tracked\" 0 \"iids-tracked\" 0"
                  + " \"iids-added\" 0 \"iids-duplicates\" 0")
              .split(" ", -1));

  private Replies() {}

  public static String normalized(byte[][] command, Object reply) {
    String name = new String(command[0], StandardCharsets.UTF_8);
    if (!(reply instanceof List<?> array)) {
      return String.valueOf(reply);
    }
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "smembers", "sunion", "sinter", "sdiff", "spop" -> sorted(array, 1).toString();
      case "sscan" -> List.of(array.get(0), sorted((List<?>) array.get(1), 1)).toString();
      case "keys", "hkeys", "hvals" -> sorted(array, 1).toString();
      case "hgetall" -> sorted(array, 2).toString();
      case "scan" -> List.of(array.get(0), sorted((List<?>) array.get(1), 1)).toString();
      case "hscan", "zscan" ->
          List.of(array.get(0), sorted((List<?>) array.get(1), hasNoScores(command) ? 1 : 2))
              .toString();
      case "xpending" -> withoutIdleTimes(array).toString();
      case "xreadgroup" -> withoutClaimedIdleTimes(array).toString();
      case "xinfo" -> withoutCounts(array).toString();
      default -> array.toString();
    };
  }

  private static boolean hasNoScores(byte[][] command) {
    return new String(command[command.length - 1], StandardCharsets.UTF_8).equals("NOSCORES");
  }

  /** With CLAIM, an entry is its id, its fields, its idle time and its delivery count. */
  private static Object withoutClaimedIdleTimes(Object reply) {
    if (!(reply instanceof List<?> array)) {
      return reply;
    }
    boolean isClaimed =
        array.size() == 4 && array.get(1) instanceof List && array.get(3) instanceof String;
    return isClaimed
        ? List.of(array.get(0), array.get(1), array.get(3))
        : array.stream().map(Replies::withoutClaimedIdleTimes).toList();
  }

  /** The third part of each pending entry is its idle time, which is -1 for a released one. */
  private static List<?> withoutIdleTimes(List<?> array) {
    return array.stream()
        .map(
            each ->
                each instanceof List<?> entry && entry.size() == 4 && !entry.get(2).equals("-1")
                    ? List.of(entry.get(0), entry.get(1), entry.get(3))
                    : each)
        .toList();
  }

  /**
   * Only Redis has nodes of a radix tree. And before 7.2 it does not make a consumer that reads
   * nothing.
   */
  private static List<?> withoutCounts(List<?> array) {
    List<Object> rest = new ArrayList<>();
    for (int i = 0; i < array.size(); i++) {
      Object each = array.get(i);
      if (Collections.indexOfSubList(array, UNUSED_IDMP) == i) {
        i += UNUSED_IDMP.size() - 1;
      } else if (each.equals("\"radix-tree-nodes\"")
          || (each.equals("\"consumers\"") && !(array.get(i + 1) instanceof List))) {
        i++;
      } else {
        rest.add(each instanceof List<?> inner ? withoutCounts(inner) : each);
      }
    }
    return rest;
  }

  /** A command for a failure's message, long words cut. */
  public static String shown(byte[][] command) {
    StringBuilder text = new StringBuilder();
    for (byte[] word : command) {
      text.append(shortened(TreeSink.quoted(word))).append(' ');
    }
    return text.toString();
  }

  public static String shortened(String text) {
    return text.length() <= 60 ? text : text.substring(0, 40) + "…(" + text.length() + ")";
  }

  private static List<String> sorted(List<?> array, int width) {
    List<String> groups = new ArrayList<>();
    for (int i = 0; i < array.size(); i += width) {
      groups.add(array.subList(i, Math.min(array.size(), i + width)).toString());
    }
    groups.sort(Comparator.naturalOrder());
    return groups;
  }

  public static List<?> list(@Nullable Object reply) {
    if (reply instanceof List<?> list) {
      return list;
    }
    throw new AssertionError("not an array: " + reply);
  }

  /** An array of names and values, in its order. No name may repeat. */
  public static Map<String, Object> map(Object reply) {
    Map<String, Object> map = new LinkedHashMap<>();
    for (Iterator<?> each = list(reply).iterator(); each.hasNext(); ) {
      if (map.put(each.next().toString(), each.next()) != null) {
        throw new AssertionError("a repeated name: " + reply);
      }
    }
    return map;
  }
}
