package heartwood.tools.history;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.rdb.KeyText;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Progress;
import heartwood.tools.console.TextTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Who wrote how many of the selected keys in the interval. Confined to one thread. */
final class Writers {
  private static final int MAX_ROWS = 20;
  private static final int PREVIEW_ROWS = 3;
  private static final int SIMILAR_NAMES = 3;

  /**
   * @param user null if the revisions have no author
   * @param client empty if the connection had no name, and null if its name is unknown
   */
  private record Writer(@Nullable String user, @Nullable String client) {}

  private final Selection selection;
  private final Map<Writer, Long> keyCounts = new HashMap<>();

  Writers(Rewind rewind) {
    selection = rewind.selection();
    if (!selection.hasAuthor() && (selection.looksIntoWrites() || selection.hasKeyFile())) {
      return; // The server would count the writers of other fields and keys too.
    }
    try (Progress progress = Progress.beginKeys("finding the writers", Progress.UNKNOWN)) {
      for (int database : selection.databases()) {
        for (List<Reply> row : rewind.authors(database)) {
          long keyCount = Words.number(row.get(2));
          keyCounts.merge(new Writer(text(row.get(0)), text(row.get(1))), keyCount, Long::sum);
          progress.add(keyCount);
        }
      }
    }
  }

  private static @Nullable String text(Reply reply) {
    return reply instanceof Reply.Null ? null : Words.text(reply);
  }

  /**
   * Who wrote, for the top of a preview. If names do not tell the writers apart, and the user has
   * selected none, these are the rows of {@code heartwood writers}.
   *
   * @param program the beginning of the commands that it prints
   */
  String table(Rewind rewind, String program) {
    boolean isPlain =
        !selection.hasAuthor() && !selection.isOnlyRewound && selection.excluded.isEmpty();
    if (keyCounts.size() == 1 && isPlain) {
      Reply reply =
          WriterList.ask(
              rewind.cluster(),
              "@" + rewind.toRevision(),
              "@" + rewind.untilRevision(),
              selection.pattern(),
              PREVIEW_ROWS);
      // A user may lack the right for these rows.
      if (Words.error(reply) == null) {
        List<WriterRow> rows =
            new WriterList(reply)
                .rows().stream()
                    .filter(row -> selection.databases().contains(row.database()))
                    .toList();
        return WriterTable.of(rows, program);
      }
    }
    return tableOfNames();
  }

  /** The selected writers come first, and then those with the most keys. Empty without writers. */
  private String tableOfNames() {
    List<Writer> writers = new ArrayList<>(keyCounts.keySet());
    writers.sort(
        comparing((Writer writer) -> !isSelected(writer))
            .thenComparingLong(writer -> -keyCounts.getOrDefault(writer, 0L))
            .thenComparing(Writer::toString));
    TextTable table = new TextTable("USER", "CLIENT", "KEYS WRITTEN", "UNDO");
    for (Writer writer : writers.subList(0, Math.min(writers.size(), MAX_ROWS))) {
      table.row(
          writer.user == null ? "(no author)" : escaped(writer.user),
          clientText(writer),
          String.format(Locale.ROOT, "%,d", keyCounts.get(writer)),
          !selection.hasAuthor()
              ? ""
              : !isSelected(writer) ? "no" : selection.hasLists() ? "if selected" : "yes");
    }
    String more = String.format(Locale.ROOT, "and %,d more%n", writers.size() - MAX_ROWS);
    return writers.isEmpty() ? "" : table + (writers.size() > MAX_ROWS ? more : "");
  }

  /**
   * Explains a table that counts more keys than the preview has. The server counts keys by user and
   * client name, and cannot narrow them to an address, a connection or a command.
   */
  List<String> countNote(long previewKeyCount) {
    return selection.hasLists() && count(this::isSelected) > previewKeyCount
        ? List.of(
            "KEYS WRITTEN above is an upper bound: it counts all connections and commands of that"
                + " user and client name. Only the selected writes are undone.")
        : List.of();
  }

  private static String clientText(Writer writer) {
    if (writer.client == null) {
      return writer.user == null ? "" : "(name unknown)";
    }
    return writer.client.isEmpty() ? "(no name)" : escaped(writer.client);
  }

  /** A name is shown without quotes, but must not send control characters to the terminal. */
  static String escaped(String name) {
    String quoted = KeyText.quoteWhole(Words.word(name));
    return quoted.substring(1, quoted.length() - 1);
  }

  /** Whether the selected author wrote a selected key in another interval. */
  boolean hasAuthorIn(Rewind other) {
    if (selection.hasLists()) {
      return WriteCounts.hasAny(other);
    }
    for (int database : selection.databases()) {
      for (List<Reply> row : other.knownAuthors(database)) {
        if (isSelected(new Writer(text(row.get(0)), text(row.get(1))))) {
          return true;
        }
      }
    }
    return false;
  }

  /** The options for the known names that share the most pairs of letters with a typed one. */
  private String similar(
      String option, @Nullable String typed, Function<Writer, @Nullable String> nameOf) {
    if (typed == null) {
      return "";
    }
    return keyCounts.keySet().stream()
        .map(writer -> Objects.toString(nameOf.apply(writer), ""))
        .distinct()
        .filter(name -> !name.equals(typed) && sharedPairs(typed, name) > 0)
        .sorted(comparing((String name) -> -sharedPairs(typed, name)).thenComparing(name -> name))
        .limit(SIMILAR_NAMES)
        .map(name -> Selection.option(option, escaped(name)))
        .collect(joining());
  }

  private static long sharedPairs(String typed, String name) {
    String one = " " + typed.toLowerCase(Locale.ROOT) + " ";
    String other = " " + name.toLowerCase(Locale.ROOT) + " ";
    return IntStream.range(1, one.length())
        .filter(i -> other.contains(one.substring(i - 1, i + 1)))
        .count();
  }

  /** A sentence with the names that the user may have meant; empty if there are none. */
  String similarNames() {
    String similar =
        similar("--by", selection.user, Writer::user)
            + similar("--client", selection.client, Writer::client);
    return similar.isEmpty() || count(this::isSelected) > 0 ? "" : " Similar names:" + similar;
  }

  /** The lines about writes that may be the selected author's, and stay. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>();
    boolean hasName = selection.user != null || selection.client != null;
    long withoutAuthor = count(writer -> writer.user == null);
    if (hasName && withoutAuthor > 0) {
      lines.add(
          "WARNING: writes to "
              + Tally.keys(withoutAuthor)
              + " have no author, as before cluster version 4. They are not undone.");
    }
    long unknown = count(writer -> writer.client == null && isSelectedUser(writer));
    if (selection.client != null && unknown > 0) {
      lines.add(
          "WARNING: writes to "
              + Tally.keys(unknown)
              + " have an unknown client name. They are not undone: --by alone selects them.");
    }
    return lines;
  }

  private long count(Predicate<Writer> filter) {
    return keyCounts.entrySet().stream()
        .filter(entry -> filter.test(entry.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private boolean isSelected(Writer writer) {
    return isSelectedUser(writer)
        && (selection.client == null
            || (writer.client != null
                && new GlobPattern(Words.word(selection.client))
                    .matches(Words.word(writer.client))));
  }

  private boolean isSelectedUser(Writer writer) {
    return writer.user != null && (selection.user == null || selection.user.equals(writer.user));
  }
}
