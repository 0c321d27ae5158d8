package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Timeline;
import heartwood.engine.history.diff.Change;
import heartwood.tools.client.Words;
import heartwood.tools.console.Plural;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the change feed as CSV, with a row for each changed field. docs/reference/feed-entries.md
 * describes the columns. Confined to one thread.
 */
final class ChangeTable implements ChangeFormat {
  private static final List<String> COLUMNS =
      List.of(
          "time",
          "revision",
          "user",
          "client",
          "address",
          "connection",
          "command",
          "key",
          "kind",
          "field",
          "item",
          "change",
          "old",
          "new",
          "note");

  private final CsvRows rows;
  private final ChangeFilter filter;
  private final WholeStrings strings;
  private long unknownCount;
  private long cutCount;

  /** The last item. The changes of one key may take several. */
  private @Nullable FeedItem previous;

  /** Whether the key's changes have come to the point where it is created. */
  private boolean isCreated;

  private boolean hasRow;
  private boolean hasHadPiece;
  private boolean skipsPieces;
  private byte[] time = new byte[0];

  /** The command that made the change whose rows are being written. */
  private String command = "";

  ChangeTable(
      RecordOutput out, ChangeFilter filter, WholeStrings strings, boolean isRaw, boolean hasHeader)
      throws IOException {
    this.filter = filter;
    this.strings = strings;
    rows = new CsvRows(out, COLUMNS, isRaw);
    if (hasHeader) {
      rows.writeHeader();
    }
  }

  @Override
  public void add(FeedItem item) throws IOException {
    begin(item);
    command = item.text("command");
    if (item.has("unknown")) {
      unknownCount++;
      write(item, ofKey("key"), "unknown", item.text("unknown"));
    } else if (item.key() == null) {
      write(item, ofKey("database"), "reset", "");
    }
    for (int i = 0; i < item.changes().size(); i++) {
      command = item.commandOf(i);
      add(item, item.changes().get(i));
    }
  }

  private void begin(FeedItem item) {
    FeedItem last = previous;
    previous = item;
    if (last == null || !Arrays.equals(last.fields().get("time"), item.fields().get("time"))) {
      time = Words.word(Timeline.iso(Long.parseLong(item.text("time"))));
    }
    if (last == null || !last.id().equals(item.id()) || !Arrays.equals(last.key(), item.key())) {
      beginValue(false);
    }
  }

  private void beginValue(boolean isNew) {
    isCreated = isNew;
    hasRow = false;
    hasHadPiece = false;
    skipsPieces = false;
  }

  private static Change ofKey(String kind) {
    return new Change(kind, null, null, null, null, false);
  }

  private void add(FeedItem item, Change change) throws IOException {
    switch (change.kind()) {
      case "type" -> beginValue(change.after() != null);
      case "bytes", "length" -> addPiece(item, change);
      case "last-id" -> {
        if (!hasRow) { // Otherwise each XADD would have this row too.
          addRow(item, change);
        }
      }
      case "expiry", "field-expiry" ->
          addRow(
              item,
              new Change(
                  change.kind(),
                  change.name(),
                  null,
                  iso(change.before()),
                  iso(change.after()),
                  change.isCut()));
      default -> {
        for (Change leaf : JsonMembers.leavesOf(change)) {
          addRow(item, leaf);
        }
      }
    }
  }

  private void addPiece(FeedItem item, Change piece) throws IOException {
    if (!hasHadPiece && filter.selects(piece)) {
      hasHadPiece = true;
      Change whole = strings.tryRead(item, piece, command, isCreated);
      skipsPieces = whole != null;
      if (whole != null) {
        addRow(item, whole);
      }
    }
    if (!skipsPieces) {
      addRow(item, piece);
    }
  }

  private static byte @Nullable [] iso(byte @Nullable [] millis) {
    return millis == null
        ? null
        : Words.word(Timeline.iso(Long.parseLong(new String(millis, UTF_8))));
  }

  private void addRow(FeedItem item, Change change) throws IOException {
    hasRow = true;
    if (filter.selects(change)) {
      cutCount += change.isCut() ? 1 : 0;
      write(item, change, verbOf(item, change), change.isCut() ? "cut" : "");
    }
  }

  private String verbOf(FeedItem item, Change change) {
    if (change.before() == null) {
      return isCreated ? "created" : "added";
    } else if (change.after() != null) {
      return "changed";
    }
    return switch (item.text("event")) {
      case "del" -> "deleted";
      case "expired" -> "expired";
      default -> "removed";
    };
  }

  private void write(FeedItem item, Change change, String verb, String note) throws IOException {
    boolean isEntry = change.kind().equals("entry");
    rows.add(time);
    rows.add(Long.toString(item.revision()));
    for (String field : List.of("user", "client", "address", "connection")) {
      rows.add(item.fields().get(field));
    }
    rows.add(command);
    rows.add(item.key());
    rows.add(change.kind());
    rows.add(isEntry ? change.part() : change.name());
    rows.add(isEntry ? change.name() : change.part());
    rows.add(verb);
    rows.add(change.before());
    rows.add(change.after());
    rows.add(item.has("truncated") ? (note + " cut").strip() : note);
    rows.end();
  }

  /** What the table lacks, for standard error. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (unknownCount > 0) {
      warnings.add(
          "History lacks the values of %,d %s with the change 'unknown'."
              .formatted(unknownCount, Plural.noun(unknownCount, "row")));
    }
    if (cutCount > 0) {
      warnings.add(
          "A name or value was cut to 1 MB in %,d %s with the note 'cut'. Read it whole with AT."
              .formatted(cutCount, Plural.noun(cutCount, "row")));
    }
    return warnings;
  }
}
