package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Progress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * How many writes a rewind takes, and from how many writers. A writer is a connection, or a user
 * and a client name where history has no connection. Confined to one thread.
 */
final class WriteCounts {
  private static final int PAGE_CHANGES = 10_000;

  /** An application may open a connection for each request. */
  private static final int MAX_WRITERS = 100_000;

  private final Selection selection;
  private final Map<String, Long> byWriter = new HashMap<>();
  private boolean isComplete;
  private long selectedCount;
  private long unknownCount;
  private long partialCount;

  private WriteCounts(Selection selection) {
    this.selection = selection;
  }

  static WriteCounts of(Rewind rewind) {
    WriteCounts counts = new WriteCounts(rewind.selection());
    if (!counts.selection.isOnlyRewound && counts.selection.blockedIn == null) {
      try (Progress progress = Progress.beginKeys("counting the writes", Progress.UNKNOWN)) {
        counts.read(
            rewind,
            () -> {
              progress.add(PAGE_CHANGES);
              return true;
            });
      }
    }
    return counts;
  }

  /** Whether a rewind takes any write. Its interval may have left the history. */
  static boolean hasAny(Rewind rewind) {
    WriteCounts counts = new WriteCounts(rewind.selection());
    counts.read(rewind, () -> counts.selectedCount == 0);
    return counts.selectedCount > 0;
  }

  /** An error ends the count. The undo itself will report it. */
  private void read(Rewind rewind, BooleanSupplier goesOn) {
    List<Integer> databases = selection.databases();
    List<byte[]> command =
        Words.of("TIMELINE", "AUTHORS", "@" + rewind.toRevision(), "@" + rewind.untilRevision());
    command.addAll(databases.size() > 1 ? Words.of("SUMMARY", "ALLDBS") : Words.of("SUMMARY"));
    selection.addAuthor(command);
    command.addAll(Words.of("MATCH", selection.pattern(), "COUNT", PAGE_CHANGES));
    selection.addExcluded(command);
    String cursor = "0";
    do {
      List<byte[]> request = new ArrayList<>(command);
      request.addAll(Words.of("CURSOR", cursor));
      Reply reply = rewind.cluster().callAll(databases.get(0), List.of(request)).get(0);
      if (!(reply instanceof Reply.Array page)) {
        return;
      }
      add(page.elements());
      cursor = Words.text(page.elements().get(0));
      isComplete = cursor.equals("0");
    } while (!isComplete && goesOn.getAsBoolean());
  }

  private void add(List<Reply> page) {
    selectedCount += Words.number(page.get(1));
    unknownCount += Words.number(page.get(2));
    partialCount += Words.number(page.get(3));
    for (Reply each : Words.list(page.get(4))) {
      List<Reply> row = Words.list(each);
      // A connection stays one writer if it changes its user or its name.
      String writer =
          row.get(2) instanceof Reply.Null
              ? textOf(row.get(0)) + " " + textOf(row.get(1))
              : textOf(row.get(2));
      if (byWriter.size() < MAX_WRITERS || byWriter.containsKey(writer)) {
        byWriter.merge(writer, Words.number(row.get(3)), Long::sum);
      }
    }
  }

  private static String textOf(Reply reply) {
    return reply instanceof Reply.Null ? "" : Words.text(reply);
  }

  /** Whether the undo may take a write. The count ignores a list of keys, parts and changes. */
  boolean mayHaveAny() {
    return !selection.looksIntoWrites()
        && !selection.hasKeyFile()
        && (!isComplete || selectedCount > 0);
  }

  /** Whether the undo takes several writes, and nothing says which of them were wrong. */
  boolean isBlind() {
    return !selection.isSelective()
        && !selection.isOnlyRewound
        && !(isComplete && selectedCount <= 1);
  }

  /**
   * The warnings about writes that should perhaps be undone but stay, in keys that the undo cannot
   * name.
   */
  List<String> warnings() {
    List<String> lines = new ArrayList<>();
    if (unknownCount > 0) {
      lines.add(
          "WARNING: history lacks the address or connection of "
              + Plural.of(unknownCount, "write")
              + ", as after a purge, before cluster version 11, or with history-addresses no."
              + " Such writes are not undone.");
    }
    return lines;
  }

  /**
   * The lines of a preview about what the user may not expect.
   *
   * @param writersCommand the command that lists the writers of the interval
   */
  List<String> notes(String writersCommand) {
    List<String> lines = new ArrayList<>();
    if (!isComplete || selection.looksIntoWrites() || selection.hasKeyFile()) {
      return lines; // The counts are those of whole keys, and of the whole pattern.
    }
    if (partialCount > 0) {
      lines.add(
          "This undoes "
              + Plural.of(partialCount, "revision")
              + " only in part: a transaction, script or command also wrote keys that are not"
              + " selected.");
    }
    if (!selection.hasAuthor() && byWriter.size() > 1) {
      long busiest = Collections.max(byWriter.values());
      lines.add(
          "This undoes every writer in the interval: the busiest with "
              + Plural.of(busiest, "write")
              + ", and "
              + (byWriter.size() == MAX_WRITERS ? "at least " : "")
              + Plural.of(byWriter.size() - 1L, "other writer")
              + " with "
              + Plural.of(selectedCount - busiest, "write")
              + ". Good writes are lost too.");
      lines.add("To undo only some writers, take their command from:");
      lines.add("  " + writersCommand);
    }
    return lines;
  }
}
