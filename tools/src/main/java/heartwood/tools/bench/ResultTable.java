package heartwood.tools.bench;

import heartwood.tools.bench.Comparison.Row;
import heartwood.tools.console.TextTable;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The results as a table, for a terminal or for a page in Markdown: a line for each load and
 * server. Columns without contents are left out. Immutable.
 */
record ResultTable(List<Target> targets, List<Row> rows) {
  /** For a terminal. */
  String text() {
    List<List<String>> lines = lines();
    TextTable table = new TextTable(lines.get(0).toArray(String[]::new));
    lines.stream().skip(1).forEach(cells -> table.row(cells.toArray(String[]::new)));
    return table.toString();
  }

  /** For a page of the docs. */
  String markdown() {
    List<List<String>> lines = lines();
    lines.add(1, lines.get(0).stream().map(head -> "---").toList());
    StringBuilder page = new StringBuilder();
    lines.forEach(cells -> page.append("| ").append(String.join(" | ", cells)).append(" |\n"));
    return page.toString();
  }

  /** The column headings, followed by the cells of each row. */
  private List<List<String>> lines() {
    List<Map<String, String>> all = new ArrayList<>();
    for (Row row : rows) {
      for (int server = 0; server < targets.size(); server++) {
        all.add(cells(row, server));
      }
    }
    List<String> heads = new ArrayList<>(all.get(0).keySet());
    heads.removeIf(head -> all.stream().allMatch(cells -> "".equals(cells.get(head))));
    List<List<String>> lines = new ArrayList<>(List.of(heads));
    all.forEach(
        cells -> lines.add(heads.stream().map(head -> cells.getOrDefault(head, "")).toList()));
    return lines;
  }

  private Map<String, String> cells(Row row, int server) {
    Rounds rounds = new Rounds(row.rounds().get(server));
    Map<String, String> cells = new LinkedHashMap<>();
    cells.put("load", row.load().name());
    ComparedSetting.shownFor(rows).forEach(each -> cells.put(each.label(), each.of(row)));
    cells.put("server", targets.get(server).name());
    cells.put("replies/s", number("%.0f", row.perSecond(server)));
    cells.put("±%", number("%.0f", rounds.spreadPercent() / 2));
    for (int other = 1; other < targets.size(); other++) {
      cells.put(
          other == 1 ? "ratio" : "to " + targets.get(other).name(),
          server == 0 ? number("%.2f", row.perSecond(0) / row.perSecond(other)) : "");
    }
    cells.put("p50 ms", number("%.2f", rounds.median(each -> each.millisAt(50))));
    cells.put("p99 ms", number("%.2f", rounds.median(each -> each.millisAt(99))));
    cells.put("max ms", number("%.0f", rounds.highest(each -> each.millisAt(100))));
    cells.put("CPU µs", number("%.1f", rounds.usage(Usage::processorMicros)));
    cells.put("top thread %", number("%.0f", rounds.threads().topPercent()));
    cells.put("switches", number("%.2f", rounds.usage(Usage::switches)));
    cells.put("disk bytes", number("%.0f", rounds.usage(Usage::diskBytes)));
    cells.put("written", number("%.0f", rounds.usage(Usage::writtenBytes)));
    cells.put("faults", number("%.3f", rounds.usage(Usage::majorFaults)));
    cells.put("expired %", number("%.0f", rounds.median(Measurement::expiredPercent)));
    Footprint footprint = row.footprints().get(server);
    cells.put("files MB", number("%.0f", footprint.fileBytes() / 1e6));
    cells.put("bytes/key", number("%.0f", footprint.keyBytes()));
    cells.put("history", number("%.0f", footprint.historyBytes()));
    cells.put("restart s", number("%.1f", footprint.restartSeconds()));
    cells.put("errors", rounds.errors() == 0 ? "" : Long.toString(rounds.errors()));
    for (int other = 1; other < targets.size(); other++) {
      cells.put(
          "range to " + targets.get(other).name(), server == 0 ? range(row.ratios(other)) : "");
    }
    return cells;
  }

  private static String range(DoubleSummaryStatistics ratios) {
    return ratios.getCount() > 1 && Double.isFinite(ratios.getMax())
        ? number("%.2f", ratios.getMin()) + "-" + number("%.2f", ratios.getMax())
        : "";
  }

  private static String number(String format, double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, format, value) : "";
  }
}
