package heartwood.tools.history;

import static java.util.stream.Collectors.joining;

import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.rdb.KeyText;
import heartwood.storage.Hash64;
import heartwood.tools.console.Plural;
import heartwood.tools.console.TextTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts the results of a rewind by database, and keeps a few examples. Confined to one thread. */
final class Tally {
  private static final int EXAMPLES = 3;

  /** Hashes of the keys without history, which several pages may report. */
  private final Set<Long> missing = new HashSet<>();

  private final Map<Integer, Map<Outcome, Row>> rows = new TreeMap<>();
  private final OnExpired onExpired;

  private final List<String> droppedIndexes = new ArrayList<>();
  private long revivedCount;
  private boolean hasFields;

  /** The first cache key that was met, or null. A node lists only some, so none is counted. */
  private Rewind.@Nullable Key cacheKey;

  private static final class Row {
    private final List<String> examples = new ArrayList<>();
    private long count;

    /** Whether a pattern stands for more keys, whose names are gone. */
    private boolean hasMore;
  }

  Tally(OnExpired onExpired) {
    this.onExpired = onExpired;
  }

  /**
   * Returns false for an index that stays dropped, for a cache key, or if the key was counted
   * before.
   */
  boolean add(Rewind.Key key) {
    if (key.outcome() == Outcome.DROPPED) {
      droppedIndexes.add(
          "WARNING: the index "
              + KeyText.quote(key.name())
              + " of database "
              + key.database()
              + " "
              + describe(key.outcome()));
      return false;
    }
    if (key.outcome() == Outcome.CACHE) {
      cacheKey = cacheKey == null ? key : cacheKey;
      return false;
    }
    hasFields |= key.type().equals("hash") || key.type().equals(Conflict.JSON_TYPE);
    revivedCount += key.isRevived() ? 1 : 0;
    if (key.lacksHistory() && !missing.add(Hash64.hash(key.database(), key.name()))) {
      return false;
    }
    Row row =
        rows.computeIfAbsent(key.database(), each -> new EnumMap<>(Outcome.class))
            .computeIfAbsent(key.outcome(), each -> new Row());
    if (key.standsForMore()) {
      row.hasMore = true;
      row.examples.add(0, KeyText.quote(key.name()));
    } else if (row.count++ < EXAMPLES) {
      row.examples.add(KeyText.quote(key.name()));
    }
    return true;
  }

  /** Whether a key is a hash or a document. */
  boolean hasFields() {
    return hasFields;
  }

  /** Whether the undo has met no key and no index at all. */
  boolean isEmpty() {
    return rows.isEmpty() && cacheKey == null && droppedIndexes.isEmpty();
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
    return count(Stream.of(Outcome.values()).filter(Outcome::isWrite).toArray(Outcome[]::new));
  }

  boolean changesNothing() {
    return changed() + count(Outcome.REINDEXED) == 0;
  }

  /** The counts of a preview, by database and result; empty if there are no keys. */
  String table() {
    TextTable table = new TextTable("DB", "KEYS", "RESULT", "EXAMPLES");
    rows.forEach(
        (database, ofDatabase) ->
            ofDatabase.forEach(
                (outcome, row) ->
                    table.row(
                        database.toString(),
                        String.format(Locale.ROOT, row.hasMore ? "over %,d" : "%,d", row.count),
                        describe(outcome),
                        row.examples.stream().limit(EXAMPLES).collect(joining(" ")))));
    return rows.isEmpty() ? "" : table.toString();
  }

  /** A line for each index that stays dropped. */
  List<String> warnings() {
    return droppedIndexes;
  }

  /** The lines about what an undo never changes. They make no key possibly wrong. */
  List<String> notes() {
    List<String> lines = new ArrayList<>();
    if (revivedCount > 0) {
      lines.add(
          "The selected writes had removed "
              + keys(revivedCount)
              + ". Writes that found no key meanwhile, such as DEL or EXPIRE, are not replayed.");
    }
    if (cacheKey != null) {
      lines.add(
          "Cache keys are left as they are, such as %s in database %d."
              .formatted(KeyText.quote(cacheKey.name()), cacheKey.database()));
    }
    return lines;
  }

  static String keys(long count) {
    return Plural.of(count, "key");
  }

  private String describe(Outcome outcome) {
    String orExpired = onExpired == OnExpired.DELETE ? ", or would have expired" : "";
    return switch (outcome) {
      case RESTORED -> "to restore";
      case DELETED -> "to delete (they did not exist" + orExpired + ")";
      case MERGED -> "to merge";
      case UNCHANGED -> "already have the old value";
      case EXPIRED -> "not restored (the old value has expired)";
      case SKIPPED -> "kept (in conflict with other writes)";
      case TRIMMED -> "not restored (history trimmed by history-max-versions-per-key)";
      case DROPPED ->
          "was dropped in the interval, and is not restored. Create it again with FT.CREATE.";
      case REINDEXED -> "indexes to restore";
      case PURGED -> "not restored (history purged)";
      case EXCLUDED -> "not restored (no history, by history-exclude-pattern)";
      case CACHE -> "left out (cache keys)";
      case FORMER_CACHE -> "not restored (no history, because they were cache keys)";
    };
  }
}
