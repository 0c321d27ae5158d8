package heartwood.tools.history;

import static java.util.stream.Collectors.joining;

import heartwood.engine.command.Timeline;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Plural;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.TextTable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The last page of a TIMELINE SUMMARY, as a table. Immutable. */
record SummaryTable(Reply reply) {
  private static final int MAX_ROWS = 50;
  private static final int MAX_ADDRESSES = 3;
  private static final int VALUE_CHARS = 26;
  private static final int NAME_CHARS = 40;

  /** The table of what an undo would change now, with its notes. Empty if that is nothing. */
  static String preview(Rewind rewind, boolean requeues) {
    SummaryTable table = SummaryPages.preview(rewind, requeues).table();
    return table.text("NOW -> AFTER THE UNDO", row -> List.of())
        + table.gaps().stream().map(each -> each + "\n").collect(joining());
  }

  List<SummaryRow> rows() {
    return Words.list(Words.field(reply, "rows")).stream()
        .map(each -> new SummaryRow(new SummaryEntry(each)))
        .toList();
  }

  long number(String name) {
    return Words.number(Words.field(reply, name));
  }

  /**
   * The rows, each with the command that undoes it. Empty without rows.
   *
   * @param program the beginning of an undo's command line
   * @param selectors see {@link SummaryRow#undoOptions}
   */
  String withUndos(String program, Map<String, List<String>> selectors) {
    return text("EXAMPLE", row -> undoLines(row, program, selectors));
  }

  private String text(String exampleHead, Function<SummaryRow, List<String>> linesBelow) {
    List<SummaryRow> all = rows();
    List<SummaryRow> rows = all.subList(0, Math.min(all.size(), MAX_ROWS));
    if (rows.isEmpty()) {
      return "";
    }
    boolean showsDatabases = rows.stream().anyMatch(row -> row.entry().number("db") != 0);
    int keysWidth =
        rows.stream().mapToInt(row -> keys(row).length()).reduce("KEYS".length(), Math::max);
    TextTable table =
        new TextTable("DB", "PATTERN", "FIELD", "KEYS", "CHANGE", exampleHead, "WRITTEN FROM");
    for (SummaryRow row : rows) {
      table.row(
          showsDatabases ? Long.toString(row.entry().number("db")) : "",
          WriterRow.shown(row.pattern()),
          cut(row.entry().part()),
          " ".repeat(keysWidth - keys(row).length()) + keys(row),
          change(row),
          cut(row.entry().shown("key")) + "  " + row.entry().values(VALUE_CHARS),
          addresses(row.writers().stream().map(SummaryRow.Writer::address).toList()));
    }
    Iterator<String> lines = table.toString().lines().iterator();
    StringBuilder text = new StringBuilder(lines.next()).append('\n');
    for (SummaryRow row : rows) {
      text.append(lines.next()).append('\n');
      linesBelow.apply(row).forEach(each -> text.append("    ").append(each).append('\n'));
    }
    if (all.size() > rows.size()) {
      text.append(
          "and "
              + Plural.number(all.size() - rows.size())
              + " smaller rows. --match shows them.\n");
    }
    return text.toString();
  }

  private static String keys(SummaryRow row) {
    return (row.entry().number("estimated") == 0 ? "" : "~")
        + Plural.number(row.entry().number("keys"));
  }

  private static String change(SummaryRow row) {
    SummaryEntry entry = row.entry();
    String change = entry.text("change");
    boolean hasMoreValues = entry.number("values") > entry.number("keys");
    String values = hasMoreValues ? " (" + Plural.number(entry.number("values")) + " values)" : "";
    if (row.rule().isEmpty()) {
      return (change.equals("recreated") ? "deleted, grew again" : change) + values;
    }
    String others = (row.isRuleEstimated() ? "~" : "") + Plural.number(row.unexplained());
    return row.rule() + values + (row.unexplained() == 0 ? "" : ", except " + others);
  }

  private static String addresses(List<String> addresses) {
    int moreCount = addresses.size() - MAX_ADDRESSES;
    return addresses.stream().limit(MAX_ADDRESSES).collect(joining(" "))
        + (moreCount > 0 ? " +" + moreCount : "");
  }

  private static List<String> undoLines(
      SummaryRow row, String program, Map<String, List<String>> selectors) {
    List<String> lines = new ArrayList<>();
    if (row.hasIntervalUndo()) {
      lines.add(
          "To undo only the time of " + row.rule() + ", and keep the values before and after it:");
      lines.add(command(program, row.intervalUndoOptions(selectors)));
      lines.add("To undo those values too:");
    }
    if (row.hasUndo()) {
      lines.add(command(program, row.undoOptions(selectors)));
    }
    if (row.isUndoWider()) {
      lines.add("That restores whole keys, so it also takes back the other rows of this pattern.");
    }
    if (!row.suspects().isEmpty()) {
      lines.add(
          "The values with "
              + row.rule()
              + " came only from "
              + String.join(" ", row.suspects())
              + (row.hasUndo() ? ". To undo only their writes:" : "."));
    }
    if (!row.suspects().isEmpty() && row.hasUndo()) {
      lines.add(command(program, row.suspectsUndoOptions(selectors)));
    }

    return lines;
  }

  private static String command(String program, List<String> options) {
    return program + " " + options.stream().map(ShellWord::of).collect(joining(" "));
  }

  /** What a reader must know about the interval and the counts. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    String start = Words.textOrEmpty(Words.field(reply, "start"));
    boolean isFromStart = start.equals("first-values") || number("from") == 0;
    String interval =
        "from "
            + (isFromStart ? "the first write" : Timeline.iso(number("from-ms")))
            + " to "
            + Timeline.iso(number("until-ms"));
    notes.add(
        number("keys") == 0
            ? "Found no change that you may see " + interval + "."
            : Tally.keys(number("keys")) + " changed " + interval + ".");
    if (start.equals("horizon")) {
      notes.add("The history at --from is gone or about to leave, so this begins later.");
    } else if (start.equals("first-values") && number("keys") > 0) {
      notes.add("The cluster held no key at --from, so each value is compared with its first one.");
    }
    notes.addAll(gaps());
    return notes;
  }

  private List<String> gaps() {
    return number("incomplete") == 0
        ? List.of()
        : List.of(
            "WARNING: some changes of "
                + Tally.keys(number("incomplete"))
                + " are not shown, because there are too many. Narrow the keys or the interval.");
  }

  private static String cut(String name) {
    return name.length() <= NAME_CHARS ? name : name.substring(0, NAME_CHARS - 3) + "...";
  }
}
