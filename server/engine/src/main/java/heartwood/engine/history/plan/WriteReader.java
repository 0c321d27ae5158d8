package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.ChangeFinder;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the writes of one key, oldest first. Confined to the thread of its keyspace; close it
 * before the next write.
 *
 * <p>A version costs one or two microseconds to read, its place in the list of changes seven, and
 * its time over ten. So a {@link Write} looks those up only if the fold needs them.
 *
 * <p>History lists a key's versions only newest first. So the reader goes back in windows,
 * remembers where each ends, and then reads each window again to reverse it. Most keys need one
 * window.
 */
final class WriteReader implements AutoCloseable {
  private static final int WINDOW_EVENTS = 1024;
  private static final int WINDOW_BYTES = 4 << 20;

  private final Keyspace present;
  private final byte[] key;
  private final Verb.Table verbs;
  private final ChangeFinder changes;

  /** Whether a string that holds a JSON object has its members as parts. */
  private final boolean readsText;

  /** The writes up to this revision have been read. */
  private long position;

  /** The value at {@link #position}; null until the first window is read. */
  private @Nullable Version current;

  /**
   * @throws BelowFloorException if the key's history does not reach back to the interval
   */
  WriteReader(
      Keyspace present, byte[] key, Verb.Table verbs, long afterRevision, boolean readsText) {
    new KeyHistory(present, key).requireAskable(afterRevision);
    this.present = present;
    this.key = key;
    this.verbs = verbs;
    this.readsText = readsText;
    changes = new ChangeFinder(present);
    position = afterRevision;
  }

  /** Visits the further writes up to a revision. */
  void readTo(long lastRevision, Consumer<Write> visitor) {
    Deque<Long> windowEnds = new ArrayDeque<>(List.of(lastRevision));
    while (position < lastRevision) {
      List<HistoryEvent> window = new ArrayList<>();
      long[] bytes = {0};
      KeyHistory history = KeyHistory.forPart(present, key);
      history.walk(
          position + 1,
          windowEnds.element(),
          event -> {
            present.budget().onRow();
            window.add(event);
            bytes[0] += event.value() == null ? 0 : event.size();
            return window.size() <= WINDOW_EVENTS && (window.size() < 2 || bytes[0] < WINDOW_BYTES);
          });
      if (window.size() > WINDOW_EVENTS || (window.size() > 1 && bytes[0] >= WINDOW_BYTES)) {
        windowEnds.push(window.get(window.size() - 1).revision());
      } else {
        visit(window, history.base(), windowEnds.pop(), visitor);
      }
    }
  }

  private void visit(
      List<HistoryEvent> window, @Nullable HistoryEvent base, long end, Consumer<Write> visitor) {
    Version older = current;
    if (older == null) {
      older = versionOf(position, base == null ? HistoryEvent.absence(position) : base);
    }
    // A flush is a write of the key even if it found none, because the fold may have one.
    NavigableMap<Long, Integer> namespaces = new TreeMap<>();
    NavigableMap<Long, HistoryEvent> events = new TreeMap<>();
    int database = present.databases().selected();
    for (Namespaces.Span span :
        Namespaces.spans(present.history().past(), database, position, end)) {
      present.budget().onRow();
      namespaces.put(span.first(), span.namespace());
      if (span.first() > position) {
        events.put(span.first(), HistoryEvent.absence(span.first()));
      }
    }
    window.forEach(event -> events.put(event.revision(), event));
    for (HistoryEvent event : events.values()) {
      long mark = present.meter().collectedBytes();
      long revision = event.revision();
      Version newer = versionOf(revision, event);
      int namespace = requireNonNull(namespaces.floorEntry(revision)).getValue();
      visitor.accept(
          new Write(older, newer, namespace, namespaces.containsKey(revision), changes, verbs));
      present.meter().dropCollectedSince(mark);
      older = newer;
    }
    current = older;
    position = end;
  }

  private Version versionOf(long revision, HistoryEvent event) {
    Version version = Version.of(present, key, revision, event);
    return readsText ? TextVersion.maybeOf(version) : version;
  }

  @Override
  public void close() {
    changes.close();
  }
}
