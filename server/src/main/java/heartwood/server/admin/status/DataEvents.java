package heartwood.server.admin.status;

import heartwood.engine.history.rewind.PastFlushes;
import heartwood.engine.keyspace.event.DestructiveWrites.Kind;
import heartwood.engine.keyspace.event.DestructiveWrites.Total;
import heartwood.engine.keyspace.event.DestructiveWrites.Undo;
import heartwood.server.report.NodeReport.Change;
import heartwood.server.report.NodeReport.Event;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The latest flushes, rewinds and purges. A bulk rewind or purge is many commands, so those of one
 * user are one event until they pause for a minute. Events name no keys, because not everyone who
 * sees them may read the data. Guarded by its {@link RecentEvents}.
 */
final class DataEvents {
  private static final int MAX_EVENTS = 20;
  private static final long MAX_PAUSE_MILLIS = 60_000;

  /**
   * @param emptied the databases that a flush has emptied, and that were not rewound since
   * @param leftCounts for some of those, the keys that the last undo has left damaged
   */
  private record Series(
      long id,
      Total total,
      String user,
      long firstRevision,
      long revision,
      long stampMillis,
      Set<Integer> emptied,
      Map<Integer, Long> leftCounts) {
    Series(
        long id,
        Total total,
        String user,
        long firstRevision,
        long revision,
        long stampMillis,
        Set<Integer> emptied) {
      this(id, total, user, firstRevision, revision, stampMillis, emptied, new HashMap<>());
    }

    /** Null unless each database has had an undo, and some keys are left. */
    @Nullable Long leftCount() {
      return emptied.isEmpty() || !leftCounts.keySet().containsAll(emptied)
          ? null
          : Long.valueOf(
              emptied.stream().mapToLong(database -> leftCounts.getOrDefault(database, 0L)).sum());
    }
  }

  /** The newest last. */
  private final ArrayDeque<Series> series = new ArrayDeque<>();

  /** The events of the series, which each INFO reads. Null if a series has changed since. */
  private @Nullable List<Event> events;

  void add(long id, Total total, String user, long revision, long stampMillis) {
    events = null;
    Series before = removeContinued(total.kind(), user, stampMillis);
    Set<Integer> emptied =
        new HashSet<>(total.kind() == Kind.FLUSH ? total.databases() : List.of());
    makeSpace();
    series.addLast(
        before == null
            ? new Series(id, total, user, revision, revision, stampMillis, emptied)
            : new Series(
                id,
                before.total.plus(total),
                user,
                before.firstRevision,
                revision,
                stampMillis,
                emptied));
  }

  /** Takes a flush from the history. A snapshot may also have the undo of a known one. */
  void addPast(long id, PastFlushes.Flush flush) {
    events = null;
    for (Series each : series) {
      if (each.total.kind() == Kind.FLUSH && each.revision == flush.revision()) {
        each.emptied.retainAll(flush.emptied());
        return;
      }
    }
    makeSpace();
    series.addLast(
        new Series(
            id,
            flush.total(),
            flush.user(),
            flush.revision(),
            flush.revision(),
            flush.stampMillis(),
            new HashSet<>(flush.emptied())));
  }

  /**
   * A flush that is not undone is the last to go, because the dashboard shows it until then. Of
   * those, the database that is flushed most often loses its oldest, since that is routine.
   */
  private void makeSpace() {
    if (series.size() == MAX_EVENTS) {
      Map<Set<Integer>, Long> counts =
          series.stream().collect(Collectors.groupingBy(Series::emptied, Collectors.counting()));
      series.remove(
          Collections.min(
              series,
              Comparator.comparing((Series each) -> !each.emptied.isEmpty())
                  .thenComparingLong(each -> -counts.getOrDefault(each.emptied, 0L))
                  .thenComparingLong(Series::revision)));
    }
  }

  void onUndo(Undo undo) {
    events = null;
    for (Series each : series) {
      if (undo.toRevision() < each.revision && each.revision <= undo.untilRevision()) {
        each.leftCounts.put(undo.database(), undo.leftCount());
        if (undo.leftCount() == 0) {
          each.emptied.remove(undo.database());
        }
      }
    }
  }

  /** Each flush is an event of its own, because it has its own undo. It also ends every series. */
  private @Nullable Series removeContinued(Kind kind, String user, long stampMillis) {
    for (Iterator<Series> newest = series.descendingIterator(); newest.hasNext(); ) {
      Series each = newest.next();
      if (each.total.kind() == Kind.FLUSH || stampMillis - each.stampMillis > MAX_PAUSE_MILLIS) {
        return null;
      } else if (each.total.kind() == kind && each.user.equals(user)) {
        newest.remove();
        return each;
      }
    }
    return null;
  }

  List<Event> events() {
    if (events == null) {
      events = series.stream().map(DataEvents::eventOf).toList();
    }
    return events;
  }

  private static Event eventOf(Series each) {
    Total total = each.total;
    return new Event(
        each.id,
        each.stampMillis,
        total.kind().name().toLowerCase(Locale.ROOT),
        textOf(each),
        new Change(
            each.user,
            total.databases(),
            total.keyCount(),
            each.firstRevision,
            each.revision,
            total.kind() == Kind.FLUSH && each.emptied.isEmpty(),
            total.hasOtherWrites(),
            null,
            null,
            each.leftCount()));
  }

  private static String textOf(Series each) {
    Total total = each.total;
    String verb =
        switch (total.kind()) {
          case FLUSH -> "flushed";
          case REWIND -> "rewound";
          case PURGE -> "purged the history of";
        };
    return String.format(
        Locale.ROOT,
        "User %s %s %,d %s in %s %s (%s)",
        each.user,
        verb,
        total.keyCount(),
        total.keyCount() == 1 ? "key" : "keys",
        total.databases().size() == 1 ? "database" : "databases",
        HealthSummary.names(total.databases()),
        revisions(each.firstRevision, each.revision));
  }

  static String revisions(long first, long last) {
    return first == last ? "revision @" + last : "revisions @" + first + " to @" + last;
  }
}
