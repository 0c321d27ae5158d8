package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads all pages of a TIMELINE SUMMARY. Confined to its client's thread.
 *
 * @param options the words after the two moments, apart from those of the selection
 */
record SummaryPages(
    RetryingClient cluster, String from, String to, Selection selection, List<byte[]> options) {
  private static final String FIRST_CURSOR = "0";

  /** The summary of what an undo would change now. */
  static SummaryPages preview(Rewind rewind, boolean requeues) {
    List<byte[]> options = Words.of("PREVIEW", "ONCONFLICT", rewind.onConflict());
    options.addAll(Words.of("ONEXPIRED", rewind.onExpired()));
    options.addAll(requeues ? Words.of("REQUEUE") : List.of());
    return new SummaryPages(
        rewind.cluster(),
        "@" + rewind.toRevision(),
        "@" + rewind.untilRevision(),
        rewind.selection(),
        options);
  }

  SummaryTable table() {
    try (Progress progress = Progress.beginKeys("comparing", Progress.UNKNOWN)) {
      long[] visited = {0};
      Consumer<Reply> onPage =
          page -> {
            long total = Words.number(Words.field(page, "visited"));
            progress.add(total - visited[0]);
            visited[0] = total;
          };
      return new SummaryTable(read(List.of(), onPage));
    }
  }

  /** Visits each change, and returns the totals as a table without rows. */
  SummaryTable list(Consumer<SummaryEntry> visitor) {
    Consumer<Reply> onPage =
        page ->
            Words.list(Words.field(page, "changes")).stream()
                .map(SummaryEntry::new)
                .forEach(visitor);
    return new SummaryTable(read(Words.of("LIST"), onPage));
  }

  private Reply read(List<byte[]> form, Consumer<Reply> onPage) {
    List<Integer> databases = selection.databases();
    List<List<byte[]>> batches = selection.batches();
    String cursor = FIRST_CURSOR;
    for (int batch = 0; ; batch = Math.min(batch + 1, batches.size() - 1)) {
      List<byte[]> command = Words.of("TIMELINE", "SUMMARY", from, to, "CURSOR", cursor);
      command.addAll(Words.of("MATCH", selection.pattern()));
      command.addAll(databases.size() > 1 ? Words.of("ALLDBS") : List.of());
      command.addAll(batch + 1 < batches.size() ? Words.of("MOREKEYS") : List.of());
      selection.addKeys(command, batches.get(batch));
      selection.addParts(command);
      selection.addAuthor(command);
      selection.addCorrection(command);
      command.addAll(options);
      command.addAll(form);
      Reply page = require(cluster.callAll(databases.get(0), List.of(command)).get(0));
      onPage.accept(page);
      cursor = Words.text(Words.field(page, "cursor"));
      if (cursor.equals(FIRST_CURSOR)) {
        return page;
      }
    }
  }

  private static Reply require(Reply reply) {
    String error = String.valueOf(Words.error(reply));
    if (error.startsWith("ERR the first time is later")) {
      throw Failure.usage("--from is later than --to");
    } else if (error.startsWith("ERR COMMAND ") || error.startsWith("ERR PATH ")) {
      throw Failure.usage(error.replace("ERR COMMAND", "--command").replace("ERR PATH", "--path"));
    }
    return RewindCommand.require(reply, "TIMELINE SUMMARY");
  }
}
