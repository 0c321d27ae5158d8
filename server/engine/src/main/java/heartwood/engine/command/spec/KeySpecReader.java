package heartwood.engine.command.spec;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads a key spec from a command file. A line has the flags, then the start argument, then the
 * rule for the keys.
 *
 * <pre>
 *   RO access at 1                              argument 1
 *   RM delete at 1 to -1                        from argument 1 to the last
 *   OW update at 1 to -1 step 2                 every second one
 *   RO access at 1 count-at 0 first 1 step 1    argument 1 says how many follow
 *   RO access after STREAMS from 1 to -1 limit 2
 *   RW update at 1 until TO unless DB           up to a word; none in a form that begins with DB
 *   OW update option STORE beside LIMIT 2 GET 1   after a word among options; others have arguments
 *   OW update unknown
 * </pre>
 */
final class KeySpecReader {
  private static final Set<String> BEGINNINGS = Set.of("at", "after", "option", "unknown");

  private final String line;
  private final String[] words;
  private int next;

  KeySpecReader(String line) {
    this.line = line;
    this.words = line.trim().split(" +", -1);
  }

  KeySpec read() {
    List<String> flags = new ArrayList<>();
    while (next < words.length && !isBegin(words[next])) {
      flags.add(words[next++]);
    }
    String begin = word();
    if (begin.equals("unknown")) {
      return new KeySpec(List.copyOf(flags), new KeySpec.Unknown(), new KeySpec.Unknown());
    }
    if (begin.equals("option")) {
      KeySpec.Option option = new KeySpec.Option(word(), argumentCounts());
      return new KeySpec(List.copyOf(flags), option, option);
    }
    KeySpec.Begin where =
        begin.equals("at")
            ? new KeySpec.At(number())
            : new KeySpec.After(word(), option("from", 1));
    KeySpec.Find find;
    if (next < words.length && words[next].equals("until")) {
      next++;
      find = new KeySpec.Until(word(), others());
    } else if (next < words.length && words[next].equals("count-at")) {
      find = new KeySpec.Count(option("count-at", 0), option("first", 1), option("step", 1));
    } else {
      find = new KeySpec.Range(option("to", 0), option("step", 1), option("limit", 0));
    }
    if (next < words.length) {
      throw new IllegalArgumentException("key spec: unexpected '" + words[next] + "' in: " + line);
    }
    return new KeySpec(List.copyOf(flags), where, find);
  }

  private Map<String, Integer> argumentCounts() {
    Map<String, Integer> counts = new HashMap<>();
    if (next < words.length && words[next].equals("beside")) {
      next++;
      while (next < words.length) {
        counts.put(word(), number());
      }
    }
    return Map.copyOf(counts);
  }

  private List<String> others() {
    List<String> others = new ArrayList<>();
    if (next < words.length && words[next].equals("unless")) {
      next++;
      while (next < words.length) {
        others.add(word());
      }
    }
    return List.copyOf(others);
  }

  private static boolean isBegin(String word) {
    return BEGINNINGS.contains(word);
  }

  private int option(String name, int otherwise) {
    if (next < words.length && words[next].equals(name)) {
      next++;
      return number();
    }
    return otherwise;
  }

  private int number() {
    return Integer.parseInt(word());
  }

  private String word() {
    if (next == words.length) {
      throw new IllegalArgumentException("key spec: incomplete: " + line);
    }
    return words[next++];
  }
}
