package heartwood.engine.history.writers;

import heartwood.engine.history.writers.WriterRow.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the writes for which TIMELINE WRITERS offers no undo into a few rows: one for each of
 * the busiest key prefixes, and one for the rest of each database. Confined to one thread.
 */
final class SteadyRows {
  private static final int SHOWN_PREFIXES = 3;
  private static final int MAX_PREFIXES = 32;

  /** Identifies a row. The prefix is empty for the rest of a database. */
  private record Fold(Kind kind, int database, String prefix) {}

  private final WriteLog.Operations operations;
  private final Map<Fold, WriterRow> folds = new LinkedHashMap<>();
  private final Map<Group, WriterRow> byGroup = new HashMap<>();

  SteadyRows(WriteLog.Operations operations) {
    this.operations = operations;
  }

  WriterRow of(Group group) {
    return byGroup.computeIfAbsent(group, this::find);
  }

  private WriterRow find(Group group) {
    if (operations.isRewind(group.command)) {
      return rowOf(new Fold(Kind.REWIND, group.database, ""));
    }
    String glob = new String(group.pattern.glob(), StandardCharsets.ISO_8859_1);
    Fold fold = new Fold(Kind.STEADY, group.database, glob.replaceFirst("(?s)(?<=.)[:/|*].*", ""));
    return folds.size() < MAX_PREFIXES || folds.containsKey(fold)
        ? rowOf(fold)
        : restOf(group.database);
  }

  WriterRow restOf(int database) {
    return rowOf(new Fold(Kind.STEADY, database, ""));
  }

  WriterRow undoneOf(int database) {
    return rowOf(new Fold(Kind.UNDONE, database, ""));
  }

  private WriterRow rowOf(Fold fold) {
    return folds.computeIfAbsent(fold, each -> new WriterRow(each.kind, each.database));
  }

  /** Returns the rows, those with the most keys first. Call it once. */
  List<WriterRow> finish() {
    List<Map.Entry<Fold, WriterRow>> prefixes = new ArrayList<>(folds.entrySet());
    prefixes.removeIf(each -> each.getKey().prefix.isEmpty());
    prefixes.sort(Comparator.comparingLong(each -> -each.getValue().writeCount()));
    for (int i = SHOWN_PREFIXES; i < prefixes.size(); i++) {
      restOf(prefixes.get(i).getKey().database).addAll(prefixes.get(i).getValue());
      folds.remove(prefixes.get(i).getKey());
    }
    return folds.values().stream()
        .sorted(Comparator.comparingLong(each -> -each.keyCount()))
        .toList();
  }
}
