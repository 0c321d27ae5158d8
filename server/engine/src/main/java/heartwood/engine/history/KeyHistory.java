package heartwood.engine.history;

import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Floor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of a key: one event for each revision that wrote or deleted its metadata row, which
 * every change of the key does. The history follows the name, not the value. FLUSHDB and SWAPDB
 * give a database another namespace, which is the prefix of its rows. There the walk continues in
 * the previous namespace. Such a revision is an event if the name had a value before or after it.
 * Confined to the thread of its keyspace, valid until the next write.
 */
public final class KeyHistory {
  /** The most versions that one walk may read. Each namespace counts as one more. */
  public static final int MAX_VERSIONS = 100_000;

  public static final int TOO_MANY_CHANGES = -1;

  private static final long UNKNOWN = -1;

  private final Keyspace keyspace;
  private final Past past;
  private final byte[] key;

  /**
   * The key of its row in one of the namespaces. The others are derived from it, because a long
   * name is too costly to hash again for each flush.
   */
  private byte @Nullable [] anyRawKey;

  private long maxVersions = MAX_VERSIONS;
  private long versionCount;
  private @Nullable HistoryEvent base;
  private long horizon = UNKNOWN;

  /** Where and why this key's history begins; null if it goes back as far as that of all keys. */
  private @Nullable Floor floor;

  /** The history of a key of the selected database. */
  public KeyHistory(Keyspace keyspace, byte[] key) {
    this.keyspace = keyspace;
    this.past = keyspace.history().past();
    this.key = key;
  }

  /**
   * The history of a key, for a caller that follows its parts. Any number of the key's versions may
   * lie between one part's events, so a read has no limit on them. A logged write keeps {@link
   * #MAX_VERSIONS}, because no timeout can end it.
   */
  public static KeyHistory forPart(Keyspace keyspace, byte[] key) {
    KeyHistory history = new KeyHistory(keyspace, key);
    history.maxVersions = keyspace.budget().isWrite() ? MAX_VERSIONS : Long.MAX_VALUE;
    return history;
  }

  /**
   * Visits the events of the revisions {@code from} to {@code to}, newest first, until the visitor
   * returns false. The revision of the {@link #horizon} is not an event, because the state before
   * it is unknown.
   *
   * @return false if there were more than {@link #MAX_VERSIONS} to read
   * @throws BelowFloorException when the walk reaches elements that were purged under another name
   */
  public boolean walk(long from, long to, Predicate<HistoryEvent> visitor) {
    long seen = Math.max(horizon(), from - 1);
    if (seen > to) {
      return true;
    }
    List<Namespaces.Span> spans = Namespaces.spans(past, keyspace.databases().selected(), seen, to);
    for (int i = 0; i < spans.size(); i++) {
      Namespaces.Span span = spans.get(i);
      versionCount++;
      if (!walkSpan(span, visitor)) {
        return versionCount <= maxVersions;
      }
      if (i + 1 < spans.size()) {
        HistoryEvent event = atBorder(spans.get(i + 1), span);
        base = null;
        if (event != null && !visitor.test(event)) {
          return true;
        }
      }
    }
    return true;
  }

  /**
   * The oldest revision of this name that can be read. It may be later than the common horizon of
   * all keys.
   */
  public long horizon() {
    if (horizon == UNKNOWN) {
      floor = highestFloor();
      horizon = floor == null ? past.horizon() : floor.revision();
    }
    return horizon;
  }

  /**
   * Checks that this key's own history has not been cut after a revision.
   *
   * @throws BelowFloorException if the key was purged, trimmed or excluded since
   */
  public void requireAskable(long revision) {
    if (revision < horizon() && floor != null) {
      throw new BelowFloorException(floor);
    }
  }

  private @Nullable Floor highestFloor() {
    Floor highest = keyspace.history().rules().hasFloors() ? floorOfRows() : null;
    long above = Math.max(past.horizon(), highest == null ? 0 : highest.revision());
    int database = keyspace.databases().selected();
    Floor excluded = keyspace.history().floorOfExclusion(above, database, key);
    return excluded == null ? highest : excluded;
  }

  /** The stored floor of the key in the newest namespace that has one. */
  private @Nullable Floor floorOfRows() {
    for (Namespaces.Span span :
        Namespaces.spans(
            past,
            keyspace.databases().selected(),
            past.horizon(),
            keyspace.history().lastRevision())) {
      Floor found = keyspace.history().floor(rawKey(span));
      if (found != null && found.revision() > span.first()) {
        return until(found, span.last() + 1);
      }
    }
    return null;
  }

  /** Throws if the value's element rows were purged under another name that also held the value. */
  private void requireObjectAskable(long objectId, long from, long died) {
    Floor found =
        objectId == KeyEntry.NO_OBJECT
            ? null
            : keyspace.history().floor(KeyLayout.objectPosition(objectId));
    if (found != null && found.revision() > from) {
      throw new BelowFloorException(until(found, died));
    }
  }

  /** Returns the floor, capped at the given revision. */
  private Floor until(Floor found, long revision) {
    long first = Math.min(found.revision(), revision);
    return new Floor(found.reason(), first, keyspace.history().stampOf(first));
  }

  /**
   * After a complete walk: the value before its oldest event, with the revision that wrote it. Null
   * if the key was absent then.
   */
  public @Nullable HistoryEvent base() {
    return base;
  }

  /**
   * Visits the events in one namespace, after its first revision, and keeps the value at that
   * revision as {@link #base}. Returns false if the walk must end.
   */
  private boolean walkSpan(Namespaces.Span span, Predicate<HistoryEvent> visitor) {
    byte[] rawKey = rawKey(span);
    long youngerBorn = Past.Versions.ALIVE;
    try (Past.Versions versions = past.versions(rawKey, span.first(), span.last())) {
      while (versions.next()) {
        if (++versionCount > maxVersions) {
          return false;
        } else if (versionCount > MAX_VERSIONS) {
          keyspace.budget().onRow(); // Beyond the limit, only the read's budget ends the walk.
        }
        long died = versions.died();
        requireObjectAskable(
            MetadataRow.objectIdOf(versions.value()),
            Math.max(span.first(), versions.born()),
            died);
        boolean isDeletion = died <= span.last() && died != youngerBorn;
        if (isDeletion && !visitor.test(HistoryEvent.absence(died))) {
          return false;
        }
        youngerBorn = versions.born();
        keyspace.command().onPastName(key.length); // Each version's row has a long name whole.
        HistoryEvent event =
            HistoryEvent.ofRow(keyspace, versions.born(), key, rawKey, versions.value());
        if (versions.born() <= span.first()) {
          base = event;
        } else if (!visitor.test(event)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * The event of the flush or swap between two namespaces. Null if the key existed neither before
   * nor after it.
   */
  private @Nullable HistoryEvent atBorder(Namespaces.Span older, Namespaces.Span younger) {
    long revision = younger.first();
    long stampMillis = keyspace.history().stampOf(revision);
    HistoryEvent after = base;
    if (after != null && isVisible(younger, revision, stampMillis)) {
      return after.in(revision);
    }
    return isVisible(older, older.last(), stampMillis) ? HistoryEvent.absence(revision) : null;
  }

  private boolean isVisible(Namespaces.Span span, long revision, long stampMillis) {
    byte[] rawKey = rawKey(span);
    Row row = past.at(revision).get(rawKey);
    if (row == null) {
      return false;
    }
    return keyspace.types().decode(key, rawKey, row, stampMillis).exists();
  }

  /**
   * The id of the command with which a revision changed this key. In a transaction or script, each
   * key can have another one.
   */
  public int operationOf(long revision) {
    return AmendingMark.removeFrom(markedOperationOf(revision, Long.MAX_VALUE));
  }

  /**
   * Like {@link #operationOf}, but with the mark for an undo ({@link AmendingMark}). Returns {@link
   * #TOO_MANY_CHANGES} if the key is not among the revision's first {@code maxChanges} changes.
   */
  public int markedOperationOf(long revision, long maxChanges) {
    int first;
    try (Past.Changes changes = past.changes(revision - 1, revision)) {
      if (!changes.next()) {
        return 0;
      }
      first = changes.operation();
      if (!changes.next()) {
        return first;
      }
    }
    int namespace = keyspace.at(revision, 0).databases().counts().namespace;
    byte[] rawKey = keyspace.layout().metadataKey(namespace, key);
    try (Past.Changes changes = past.changes(revision - 1, revision)) {
      for (long count = 0; changes.next(); count++) {
        if (count == maxChanges) {
          return TOO_MANY_CHANGES;
        } else if (changes.key().equals(ByteBuffer.wrap(rawKey))) {
          return changes.operation();
        }
      }
    }
    // The key has no change of its own, so this is a flush or a swap, which is listed first.
    return first;
  }

  /**
   * The id of the command that made a revision's first change; 0 if the revision changed nothing.
   */
  public static int firstOperationOf(Keyspace keyspace, long revision) {
    try (Past.Changes changes = keyspace.history().past().changes(revision - 1, revision)) {
      return changes.next() ? AmendingMark.removeFrom(changes.operation()) : 0;
    }
  }

  /**
   * The second key that the given operation wrote in a revision, as with RENAME. Null if it wrote
   * no other key, or more than one.
   */
  public byte @Nullable [] otherKeyOf(long revision, int operation) {
    Keyspace then = keyspace.at(revision, 0);
    byte[] rawKey = keyspace.layout().metadataKey(then.databases().counts().namespace, key);
    byte[] other = null;
    try (Past.Changes changes = past.changes(revision - 1, revision)) {
      while (changes.next()) {
        byte[] changed = KeyLayout.bytes(changes.key());
        if (changed[0] != KeyLayout.DIRECTORY
            || AmendingMark.removeFrom(changes.operation()) != operation
            || Arrays.equals(changed, rawKey)) {
          continue;
        }
        if (other != null) {
          return null;
        }
        other = changed;
      }
    }
    if (other == null) {
      return null;
    }
    if (!KeyLayout.isHashed(other.length, KeyLayout.DIRECTORY_HEAD)) {
      return KeyLayout.tail(ByteBuffer.wrap(other), KeyLayout.DIRECTORY_HEAD);
    }
    Floor found = keyspace.history().floor(other);
    boolean isHidden =
        keyspace
            .history()
            .rules()
            .exclusions()
            .hideSome(revision, keyspace.history().lastRevision());
    if (isHidden || (found != null && found.revision() >= revision)) {
      return null; // Its name may have been purged.
    }
    Row row = then.reads().get(other);
    if (row == null) {
      row = past.at(revision - 1).get(other);
    }
    return row == null ? null : MetadataRow.keyOf(ByteBuffer.wrap(other), row.value());
  }

  private byte[] rawKey(Namespaces.Span span) {
    if (anyRawKey == null) {
      anyRawKey = keyspace.layout().metadataKey(span.namespace(), key);
    }
    return KeyLayout.metadataKeyIn(span.namespace(), anyRawKey);
  }
}
