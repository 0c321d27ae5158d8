package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.Plural;
import heartwood.tools.console.TextTable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * By how much an undo would change the sum of each numeric field. The server computes that for each
 * page of a preview, and this class adds the pages up. Confined to one thread.
 */
final class NetTotals {
  /** Further fields and paths share a row without a name, as in a page. */
  private static final int MAX_NAMES = 100;

  private static final int SHOWN_ROWS = 20;
  private static final int NAME_CHARS = 40;

  /**
   * @param name a character for each byte; empty if the row is for all other parts of its kind
   */
  private record Part(String kind, String name) {
    String text() {
      if (name.isEmpty()) {
        return switch (kind) {
          case "field", "path" -> "other " + kind + "s";
          case "value" -> "strings";
          case "member" -> "scores";
          case "element" -> "length of lists";
          default -> kind;
        };
      }
      String shown = Escapes.textOf(name.getBytes(ISO_8859_1));
      return kind
          + " "
          + (shown.length() <= NAME_CHARS ? shown : shown.substring(0, NAME_CHARS - 3) + "...");
    }
  }

  private record Total(Part part, long count, BigDecimal sum) {
    Total plus(Total other) {
      return new Total(part, count + other.count, sum.add(other.sum));
    }

    String countText() {
      return Plural.number(count);
    }

    String sumText() {
      int digits = Math.max(0, sum.stripTrailingZeros().scale());
      String sign = sum.signum() > 0 ? "+" : "";
      return sign + String.format(Locale.ROOT, "%,." + digits + "f", sum);
    }
  }

  private final Map<Part, Total> totals = new LinkedHashMap<>();

  /** The keys that appear, disappear or get another type. The server sums no part of them. */
  private long wholeKeyCount;

  void beginPreview() {
    totals.clear();
    wholeKeyCount = 0;
  }

  /** Takes the element that WITHPLAN has added. */
  void onPage(Reply rows) {
    for (Reply each : Words.list(rows)) {
      List<Reply> row = Words.list(each);
      String kind = Words.text(row.get(0));
      long count = Words.number(row.get(2));
      if (kind.equals("key")) {
        wholeKeyCount += count;
      } else if (!(row.get(3) instanceof Reply.Null)) {
        Part named = new Part(kind, new String(Words.bytes(row.get(1)), ISO_8859_1));
        Part part =
            totals.size() < MAX_NAMES || totals.containsKey(named) ? named : new Part(kind, "");
        totals.merge(
            part, new Total(part, count, new BigDecimal(Words.text(row.get(3)))), Total::plus);
      }
    }
  }

  /** A table, the parts with the most values first, its notes and a blank line; or empty. */
  String text() {
    List<Total> shown =
        totals.values().stream()
            .sorted(Comparator.comparingLong(Total::count).reversed())
            .limit(SHOWN_ROWS)
            .toList();
    if (shown.isEmpty()) {
      return "";
    }
    List<String> counts = rightAligned("VALUES", shown, Total::countText);
    List<String> sums = rightAligned("NET TOTAL", shown, Total::sumText);
    TextTable table = new TextTable("NUMBERS IN", counts.get(0), sums.get(0));
    for (int i = 0; i < shown.size(); i++) {
      table.row(shown.get(i).part.text(), counts.get(i + 1), sums.get(i + 1));
    }
    List<String> lines = new ArrayList<>(table.toString().lines().toList());
    if (totals.size() > shown.size()) {
      lines.add("and " + Plural.of(totals.size() - shown.size(), "smaller row") + ".");
    }
    lines.add(
        "A net total is the sum after the undo, minus the sum now."
            + (wholeKeyCount == 0
                ? ""
                : " It leaves out " + Tally.keys(wholeKeyCount) + " to create or delete."));
    return String.join("\n", lines) + "\n\n";
  }

  /** The head and the cells of a column. A table aligns only numbers without signs and commas. */
  private static List<String> rightAligned(
      String head, List<Total> rows, Function<Total, String> cell) {
    List<String> cells = new ArrayList<>(List.of(head));
    rows.stream().map(cell).forEach(cells::add);
    int width = cells.stream().mapToInt(String::length).max().orElseThrow();
    return cells.stream().map(each -> " ".repeat(width - each.length()) + each).toList();
  }
}
