package heartwood.tools.history;

import heartwood.engine.command.Timeline;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The reply of TIMELINE WRITERS. Immutable. */
record WriterList(Reply reply) {
  /** Returns the reply, which may be an error. */
  static Reply ask(RetryingClient cluster, String since, String until, byte[] match, int count) {
    return cluster.call(
        "TIMELINE", "WRITERS", since, until, "MATCH", match, "COUNT", count, "WITHOPTIONS");
  }

  List<WriterRow> rows() {
    return Words.list(Words.field(reply, "rows")).stream().map(WriterRow::new).toList();
  }

  /**
   * What a reader must know to trust the rows.
   *
   * @param diff the command line of {@code heartwood diff} for the same keys, without its moments
   */
  List<String> notes(String diff) {
    List<WriterRow> rows = rows();
    List<String> notes = new ArrayList<>();
    String from = number("from") == 0 ? "the first write" : Timeline.iso(number("from-ms"));
    String interval = "from " + from + " to " + Timeline.iso(number("until-ms"));
    notes.add(
        rows.isEmpty()
            ? "Found no write that you may see " + interval + "."
            : "These are the writes " + interval + ". Times are in UTC.");
    switch (Words.textOrEmpty(Words.field(reply, "cut"))) {
      case "horizon" -> notes.add("History does not reach back to --since.");
      case "limit" ->
          notes.add(
              "The interval has too many changes, so only its end was read. For the time before, add --until @"
                  + number("from"));
      default -> {}
    }
    long middle = Words.field(reply, "middle") instanceof Reply.IntegerReply ? number("middle") : 0;
    if (middle > 0) {
      notes.add(
          "There are no writes before this interval, so those after @"
              + middle
              + " were compared with its first half.");
    } else if (number("baseline-changes") == 0 && !rows.isEmpty()) {
      notes.add(
          "There are no writes just before this interval to compare with. A later --since shows better what is new.");
    }
    if (number("more") > 0) {
      notes.add(
          String.format(
              Locale.ROOT,
              "Smaller rows with an undo were left out: %,d. Use --count, --match or a shorter interval.",
              number("more")));
    }
    if (rows.stream().anyMatch(WriterRow::hasUndo)) {
      notes.add("A row is unusual, not always bad. Its command shows a preview, and asks first.");
    } else if (!rows.isEmpty()) {
      notes.add(
          "Nothing stands out. If the incident began before this interval, use an earlier --since.");
      notes.add(
          "The application's own mistake looks steady. See what has changed, with an undo for each field:");
      // Against an empty cluster, every key would only be new.
      notes.add(
          "  "
              + diff
              + " --from @"
              + (number("from") == 0 ? middle : number("from"))
              + " --to @"
              + number("until"));
    }
    return notes;
  }

  /** Selects the databases of the rows. */
  String databaseOption() {
    List<Integer> databases = rows().stream().map(WriterRow::database).distinct().toList();
    return databases.size() > 1
        ? " --all"
        : databases.contains(0) || databases.isEmpty() ? "" : " --db " + databases.get(0);
  }

  private long number(String name) {
    return Words.number(Words.field(reply, name));
  }
}
