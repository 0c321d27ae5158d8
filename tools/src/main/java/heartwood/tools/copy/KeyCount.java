package heartwood.tools.copy;

import heartwood.rdb.KeyText;
import heartwood.tools.console.Plural;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Counts keys for a report, and names the first few. Confined to one thread. */
final class KeyCount {
  private static final int MAX_NAMES = 5;

  private final List<String> names = new ArrayList<>();
  private long count;

  void add(byte[] key) {
    add(key, "");
  }

  /**
   * @param reason empty if all keys have the same one
   */
  void add(byte[] key, String reason) {
    count++;
    if (names.size() < MAX_NAMES) {
      names.add(KeyText.quote(key) + (reason.isEmpty() ? "" : " (" + reason + ")"));
    }
  }

  long count() {
    return count;
  }

  /** Prints one line, unless there is no key. */
  void print(String label, PrintWriter out) {
    if (count > 0) {
      out.printf(
          "  %s: %s, %s%s%n",
          label,
          Plural.of(count, "key"),
          count > names.size() ? "such as " : "namely ",
          String.join(", ", names));
    }
  }
}
