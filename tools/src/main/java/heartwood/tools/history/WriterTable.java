package heartwood.tools.history;

import static java.util.stream.Collectors.joining;

import heartwood.engine.command.Timeline;
import heartwood.tools.console.Plural;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.TextTable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints the rows of TIMELINE WRITERS, each with the command that undoes it. Stateless. */
final class WriterTable {
  /** A list in a cell goes on with a count when it has this many characters. */
  private static final int LIST_CHARS = 28;

  /** The server lists no more patterns or addresses than these. */
  private static final int MAX_PATTERNS = 16;

  private static final int MAX_ADDRESSES = 256;

  private WriterTable() {}

  /**
   * Empty without rows.
   *
   * @param program the beginning of an undo's command line
   */
  static String of(List<WriterRow> rows, String program) {
    if (rows.isEmpty()) {
      return "";
    }
    boolean showsDates =
        rows.stream()
                .flatMap(row -> Stream.of(row.number("first-ms"), row.number("last-ms")))
                .map(millis -> Timeline.iso(millis).substring(0, 10))
                .distinct()
                .count()
            > 1;
    boolean showsDatabases = rows.stream().anyMatch(row -> row.database() != 0);
    int keysWidth =
        rows.stream().mapToInt(row -> keys(row).length()).reduce("KEYS".length(), Math::max);
    TextTable table =
        new TextTable("FIRST", "LAST", "DB", "KEYS", "COMMANDS", "PATTERNS", "WHY", "WRITER");
    for (WriterRow row : rows) {
      table.row(
          time(row.number("first-ms"), showsDates),
          time(row.number("last-ms"), showsDates),
          showsDatabases ? Integer.toString(row.database()) : "",
          " ".repeat(keysWidth - keys(row).length()) + keys(row),
          list(
              row.texts("commands").stream().map(WriterTable::command).toList(), Integer.MAX_VALUE),
          patterns(row),
          reason(row),
          writer(row));
    }
    Iterator<String> lines = table.toString().lines().iterator();
    StringBuilder text = new StringBuilder(lines.next()).append('\n');
    for (WriterRow row : rows) {
      text.append(lines.next()).append('\n');
      if (row.hasUndo()) {
        String options = row.undoOptions().stream().map(ShellWord::of).collect(joining(" "));
        text.append("    ").append(program).append(' ').append(options).append('\n');
      }
      row.warnings().forEach(each -> text.append("    ").append(each).append('\n'));
    }
    return text.toString();
  }

  static String patterns(WriterRow row) {
    return list(row.patterns().stream().map(WriterRow::shown).toList(), MAX_PATTERNS);
  }

  static String addresses(WriterRow row) {
    return list(row.texts("addresses"), MAX_ADDRESSES);
  }

  private static String time(long millis, boolean showsDate) {
    return Timeline.iso(millis).substring(showsDate ? 5 : 11, 19).replace('T', ' ');
  }

  private static String keys(WriterRow row) {
    return (row.number("estimated") == 0 ? "" : "~") + Plural.number(row.number("keys"));
  }

  private static String command(String name) {
    return name.toUpperCase(Locale.ROOT).replace('|', ' ');
  }

  private static String reason(WriterRow row) {
    return switch (row.kind()) {
      case "client" -> "new name";
      case "addresses" -> "new address";
      case "group" -> "new change";
      case "connection" -> "extra writes";
      default -> row.kind();
    };
  }

  private static String writer(WriterRow row) {
    List<String> parts = new ArrayList<>();
    List<String> users = row.texts("users");
    if (!users.isEmpty() && !users.equals(List.of("default"))) {
      parts.add("user " + names(users));
    }
    if (!row.texts("clients").isEmpty()) {
      parts.add(
          (row.kind().equals("client") ? "client " : "including ") + names(row.texts("clients")));
    }
    long connectionCount = row.number("connection-count");
    List<String> addresses = row.texts("addresses");
    String where = addresses.isEmpty() ? "" : " at " + addresses(row);
    if (connectionCount > 0) {
      parts.add(
          (connectionCount == 1 ? "1 connection" : Plural.number(connectionCount) + " connections")
              + where);
    }
    return parts.isEmpty() ? "not recorded" : String.join(", ", parts);
  }

  /** The server lists only the first few names, so their number says nothing. */
  private static String names(List<String> names) {
    return Writers.escaped(names.get(0)) + (names.size() > 1 ? " and others" : "");
  }

  /**
   * The first items, and the number of the others.
   *
   * @param maxCount a list of this length may be incomplete
   */
  private static String list(List<String> items, int maxCount) {
    StringBuilder text = new StringBuilder(items.isEmpty() ? "" : items.get(0));
    int shown = 1;
    while (shown < items.size() && text.length() + items.get(shown).length() < LIST_CHARS) {
      text.append(' ').append(items.get(shown++));
    }
    String more = items.size() == maxCount ? " +many" : " +" + (items.size() - shown);
    return shown < items.size() ? text + more : text.toString();
  }
}
