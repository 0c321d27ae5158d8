package heartwood.tools.history;

import heartwood.rdb.KeyText;
import heartwood.server.keyspace.KeyRewinder.Outcome;
import heartwood.tools.console.TextTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts the results of a rewind by database, and keeps a few examples. Confined to one thread. */
final class Tally {
  private static final int EXAMPLES = 3;

  private final Map<Integer, Map<Outcome, Row>> rows = new TreeMap<>();

  private static final class Row {
    private final List<String> examples = new ArrayList<>();
    private long count;
  }

  void add(int database, Outcome outcome, byte[] key) {
    Row row =
        rows.computeIfAbsent(database, each -> new EnumMap<>(Outcome.class))
            .computeIfAbsent(outcome, each -> new Row());
    if (row.count++ < EXAMPLES) {
      row.examples.add(KeyText.quote(key));
    }
  }

  long count(Outcome... outcomes) {
    long count = 0;
    for (Map<Outcome, Row> ofDatabase : rows.values()) {
      for (Outcome outcome : outcomes) {
        Row row = ofDatabase.get(outcome);
        count += row == null ? 0 : row.count;
      }
    }
    return count;
  }

  /** The number of keys that get another value, or are deleted. */
  long changed() {
    return count(Outcome.RESTORED, Outcome.DELETED);
  }

  /** One line for each database and result; empty if there are no keys. */
  String table(boolean isPreview) {
    TextTable table = new TextTable("DB", "KEYS", "RESULT", "EXAMPLES");
    rows.forEach(
        (database, ofDatabase) ->
            ofDatabase.forEach(
                (outcome, row) ->
                    table.row(
                        database.toString(),
                        String.format(Locale.ROOT, "%,d", row.count),
                        describe(outcome, isPreview),
                        String.join(" ", row.examples))));
    return rows.isEmpty() ? "" : table.toString();
  }

  private static String describe(Outcome outcome, boolean isPreview) {
    return switch (outcome) {
      case RESTORED -> isPreview ? "to restore" : "restored";
      case DELETED -> isPreview ? "to delete (they did not exist)" : "deleted";
      case UNCHANGED -> "already have the old value";
      case EXPIRED -> "not restored (the old value has expired)";
      case SKIPPED -> "kept (written after the interval)";
    };
  }
}
