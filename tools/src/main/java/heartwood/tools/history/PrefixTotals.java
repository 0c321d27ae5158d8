package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.usage.UsageScan.Usage;
import heartwood.engine.keyspace.usage.UsageScan.Usage.Kind;
import heartwood.engine.keyspace.usage.Uuids;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds up a database's pages of TIMELINE USAGE, and chooses the prefixes to show. The dashboard's
 * prefixes.js has the same rules. Confined to one thread.
 */
final class PrefixTotals {
  /** Beyond so many prefixes, a new one must be large. */
  private static final int MANY_PREFIXES = 50_000;

  /** Beyond so many lines, only the first two levels get more. */
  private static final int MANY_LINES = 30;

  private static final int MAX_CHILDREN = 8;

  /** A prefix is shown if it has one part in so many of what its larger siblings leave. */
  private static final int PARTS = 100;

  /** Follows the name of a single key, so that user:1 is no prefix of user:10. */
  private static final String KEY_END = "\u0100";

  /** Stands before the keys that are named by a UUID, as if they had it as their prefix. */
  private static final String UUIDS = "\u0101";

  /** The children are part of the usage, and the largest comes first. */
  record Line(Usage usage, List<Line> children) {
    /** What is in none of the children. */
    Usage rest() {
      Usage rest = new Usage(usage.name);
      rest.add(usage);
      for (Line child : children) {
        rest.keyCount -= child.usage.keyCount;
        rest.bytes -= child.usage.bytes;
        rest.deletedCount -= child.usage.deletedCount;
        rest.historyBytes -= child.usage.historyBytes;
      }
      return rest;
    }
  }

  /** Each key is in one group. The strings have a character for each byte. */
  private final Map<String, Usage> groups = new HashMap<>(Map.of("", new Usage(new byte[0])));

  private long totalBytes;

  /** Returns the bytes of the group. */
  long add(List<Reply> fields) {
    Usage group = new Usage(Words.bytes(fields.get(0)));
    group.keyCount = Words.number(fields.get(1));
    group.bytes = Words.number(fields.get(2));
    group.deletedCount = Words.number(fields.get(3));
    group.historyBytes = Words.number(fields.get(4));
    totalBytes += group.allBytes();
    long kind = Words.number(fields.get(5));
    String prefix = new String(group.name, ISO_8859_1);
    if (kind == Kind.KEY.code) {
      prefix = (Uuids.isUuid(group.name) ? UUIDS : "") + prefix + KEY_END;
    }
    if (kind == Kind.UUIDS.code || prefix.startsWith(UUIDS)) {
      groups.putIfAbsent(UUIDS, new Usage(new byte[0]));
      prefix = prefix.isEmpty() ? UUIDS : prefix;
    }
    if (groups.size() < MANY_PREFIXES || group.allBytes() > totalBytes / MANY_PREFIXES) {
      groups.putIfAbsent(prefix, new Usage(group.name));
    }
    along(prefix, groups).get(0).add(group);
    return group.allBytes();
  }

  /** The line of the whole database. */
  Line tree() {
    Map<String, Usage> sums = new HashMap<>();
    groups.forEach((prefix, group) -> sums.put(prefix, new Usage(group.name)));
    groups.forEach((prefix, group) -> along(prefix, sums).forEach(sum -> sum.add(group)));
    Line root = new Line(requireNonNull(sums.remove("")), new ArrayList<>());
    Map<String, Line> shown = new HashMap<>(Map.of("", root));
    List<String> ranked = new ArrayList<>(sums.keySet());
    ranked.sort(
        Comparator.comparingLong((String prefix) -> requireNonNull(sums.get(prefix)).allBytes())
            .thenComparing(String::length)
            .reversed());
    for (String prefix : ranked) {
      Usage sum = requireNonNull(sums.get(prefix));
      List<Line> above = along(prefix, shown);
      Line parent = above.get(0);
      sum.kind =
          prefix.endsWith(KEY_END) ? Kind.KEY : prefix.equals(UUIDS) ? Kind.UUIDS : Kind.PREFIX;
      if (sum.kind == Kind.PREFIX && sums.containsKey(UUIDS) && Uuids.mayBeginWith(sum.name)) {
        continue; // Its pattern would also match UUIDs, which it does not count.
      }
      // Of several prefixes with the same keys, only the longest is shown.
      if ((shown.size() < MANY_LINES || above.size() <= 2)
          && parent.children.size() < MAX_CHILDREN
          && sum.allBytes() * PARTS > parent.rest().allBytes()
          && shown.keySet().stream().noneMatch(other -> other.startsWith(prefix))) {
        Line line = new Line(sum, new ArrayList<>());
        parent.children.add(line);
        shown.put(prefix, line);
      }
    }
    return root;
  }

  /** The values of a name's prefixes, the longest first. */
  private static <T> List<T> along(String name, Map<String, T> byPrefix) {
    List<T> found = new ArrayList<>();
    for (int length = name.length(); length >= 0; length--) {
      T value = byPrefix.get(name.substring(0, length));
      if (value != null) {
        found.add(value);
      }
    }
    return found;
  }
}
