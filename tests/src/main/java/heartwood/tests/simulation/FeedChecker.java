package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.history.ChangeId;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records every change from the rows of the node that applies it first, and checks the replies of
 * the change feed against that. It shares no code with the feed. Confined to the simulation.
 */
final class FeedChecker {
  /** The bytes around a short name in its raw key. */
  private static final int HEAD_BYTES = 15;

  private static final int END_BYTES = 2;

  /**
   * @param row the key's row after the change; null if it was deleted
   */
  private record Change(String key, @Nullable String row) {}

  private final NavigableMap<ChangeId, Change> changes =
      new TreeMap<>(
          Comparator.comparingLong(ChangeId::revision).thenComparingLong(ChangeId::number));

  /** The fields that the first reader of each id got, without {@code last}. */
  private final Map<ChangeId, Map<String, String>> delivered = new HashMap<>();

  private long lastRevision;

  /** The position after everything that any node has applied. */
  ChangeId end() {
    return ChangeId.endOf(lastRevision);
  }

  void onApplied(ReplicatedKeyspace state) {
    if (state.revision() <= lastRevision) {
      return;
    }
    Past past = state.store().past();
    ChangeId id = new ChangeId(0, 0);
    try (Past.Changes each = past.changes(lastRevision, state.revision())) {
      while (each.next()) {
        id = new ChangeId(each.revision(), each.revision() == id.revision() ? id.number() + 1 : 1);
        String rawKey = text(each.key());
        if (rawKey.length() < HEAD_BYTES) {
          continue; // A flush, which only databases without a reader get.
        }
        Row row = past.at(id.revision()).get(rawKey.getBytes(StandardCharsets.ISO_8859_1));
        String key = rawKey.substring(HEAD_BYTES, rawKey.length() - END_BYTES);
        // Only database 0 has readers.
        if (!key.startsWith(SharedRequests.PREFIX) && !EvictedClient.isInOtherDatabase(key)) {
          changes.put(id, new Change(key, row == null ? null : text(row.value())));
        }
      }
    }
    lastRevision = state.revision();
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
  }

  /** Checks that no change of a key with the prefix lies after one position, up to another. */
  void requireNoGap(String prefix, ChangeId after, ChangeId upTo) {
    ChangeId next = next(prefix, after);
    require(
        next == null || next.isAfter(upTo),
        () -> "the feed " + prefix + "* leaves out " + next + " between " + after + " and " + upTo);
  }

  /** Checks the entry that a reader got after a position. */
  void requireNext(String prefix, ChangeId after, ChangeId id, Map<String, String> fields) {
    require(id.isAfter(after), () -> "the feed repeats " + id + " after " + after);
    if ("progress".equals(fields.get("event"))) {
      require(!id.isAfter(end()), () -> "the feed reports progress beyond its end: " + id);
      requireNoGap(prefix, after, id);
      return;
    }
    requireNoGap(prefix, after, id.before());
    Change change = changes.get(id);
    require(
        change != null && change.key().startsWith(prefix) && fits(change, fields),
        () -> "the feed has " + fields + " at " + id + " for " + change);
    ChangeId next = next(prefix, id);
    boolean isLast = next == null || next.revision() != id.revision();
    require(
        isLast == (fields.remove("last") != null),
        () -> "the feed marks the last entry of a revision: " + id + ", then " + next);
    Map<String, String> first = delivered.computeIfAbsent(id, unused -> fields);
    require(first.equals(fields), () -> "the feed has " + first + " and " + fields + " at " + id);
  }

  private static boolean fits(Change change, Map<String, String> fields) {
    String row = change.row();
    String value = fields.getOrDefault("value", "");
    if ("ReJSON-RL".equals(fields.get("type")) && row != null && (row.charAt(1) & 2) == 0) {
      // The row of a short document has its names and strings.
      return change.key().equals(fields.get("key"))
          && value.startsWith("{")
          && Stream.of(value.split("[{}\":,]+", -1)).allMatch(row::contains);
    }
    // A short string ends its row. The flag of a value with rows of its own is 2.
    return change.key().equals(fields.get("key"))
        && "set".equals(fields.get("event")) == (row != null)
        && (row == null || (row.charAt(1) & 2) != 0 || (!value.isEmpty() && row.endsWith(value)));
  }

  private @Nullable ChangeId next(String prefix, ChangeId after) {
    for (Map.Entry<ChangeId, Change> each : changes.tailMap(after, false).entrySet()) {
      if (each.getValue().key().startsWith(prefix)) {
        return each.getKey();
      }
    }
    return null;
  }
}
