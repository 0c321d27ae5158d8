package heartwood.server.keyspace;

import static java.util.Objects.requireNonNull;

import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of a hash field, or of a member of a set or sorted set: an event for each revision
 * that set or deleted it, and for each revision that replaced the whole value, even if the field
 * did not exist. Confined to the thread of its keyspace, valid until the next write.
 *
 * <p>The value of a set's member is "1". The value of a sorted set's member is its score, as the 8
 * bytes of a double.
 *
 * <p>The events of the key divide time into stretches, and during each stretch the key refers to
 * one object. Within a stretch, each version of the field's row is an event. At the start of a
 * stretch, the field is compared with the same field of the previous object, because RENAME and
 * COPY can bring the same field from another key. An expired field counts as absent even if it
 * still has a row.
 *
 * <p>Each version of a packed value is a stretch of its own, and knows which revision wrote the
 * field. The conversion to rows writes all fields, and marks those that have no event there.
 */
public final class FieldHistory {
  private static final byte[] IS_MEMBER = {'1'};

  private final Keyspace keyspace;
  private final Past past;
  private final KeyHistory keyHistory;
  private final byte[] field;
  private final boolean hasValues;
  private final Predicate<HistoryEvent> visitor;
  private @Nullable HistoryEvent base;

  /** The oldest event found so far in the current stretch. */
  private @Nullable HistoryEvent stretch;

  /** The last revision of the current stretch. */
  private long stretchLast;

  private boolean goesOn = true;

  /**
   * The history of a field under a key of the selected database.
   *
   * @param hasValues whether events include values, which may be large
   * @param visitor returns false to end the walk
   */
  public FieldHistory(
      Keyspace keyspace,
      byte[] key,
      byte[] field,
      boolean hasValues,
      Predicate<HistoryEvent> visitor) {
    this.keyspace = keyspace;
    this.past = keyspace.past();
    this.keyHistory = new KeyHistory(keyspace, key);
    this.field = field;
    this.hasValues = hasValues;
    this.visitor = visitor;
  }

  /** Like {@link KeyHistory#walk}, but visits the events of the field. */
  public boolean walk(long from, long to) {
    stretchLast = to;
    if (!keyHistory.walk(from, to, this::onKeyEvent)) {
      return false;
    }
    HistoryEvent before = keyHistory.base();
    if (goesOn) {
      endStretch(before);
    }
    if (goesOn && before != null && before.hasFields()) {
      long seen = Math.max(keyHistory.horizon(), from - 1);
      base = fieldOf(before, seen, hasValues);
    }
    return true;
  }

  /** Like {@link KeyHistory#base}, but returns the value of the field. */
  public @Nullable HistoryEvent base() {
    return base;
  }

  private boolean onKeyEvent(HistoryEvent event) {
    HistoryEvent younger = stretch;
    if (younger != null && (!younger.isSameObject(event) || event.packed() != null)) {
      endStretch(event);
      stretchLast = younger.revision() - 1;
    }
    stretch = event;
    return goesOn;
  }

  /** Visits the events of the stretch. */
  private void endStretch(@Nullable HistoryEvent before) {
    HistoryEvent begin = stretch;
    if (begin == null) {
      return;
    }
    HistoryEvent hashBefore = before != null && before.hasFields() ? before : null;
    if (!begin.hasFields()) {
      if (hashBefore != null) {
        visit(HistoryEvent.ofType(begin.revision(), begin.type()));
      }
      return;
    }
    HistoryEvent atBegin =
        begin.packed() != null ? fieldOf(begin, begin.revision(), hasValues) : endHash(begin);
    if (goesOn) {
      visitBegin(begin.revision(), hashBefore, begin, atBegin);
    }
  }

  private void visitBegin(
      long revision,
      @Nullable HistoryEvent hashBefore,
      HistoryEvent hash,
      @Nullable HistoryEvent atBegin) {
    HistoryEvent wasField =
        hashBefore == null ? null : fieldOf(hashBefore, revision - 1, hasValues);
    if (hashBefore != null && hashBefore.isSameObject(hash)) {
      boolean isConverted = hashBefore.packed() != null && hash.packed() == null;
      if (isConverted && isCarried(hash, revision)) {
        return;
      }
      if (atBegin != null && atBegin.revision() == revision) {
        visit(atBegin);
      } else if (atBegin == null && wasField != null) {
        visit(HistoryEvent.absence(revision));
      }
      return;
    }
    boolean isInBoth = wasField != null && atBegin != null;
    if (isInBoth && hashBefore != null && hasStayed(hashBefore, hash, revision)) {
      return;
    }
    long stampMillis = keyspace.stampOf(revision);
    if (atBegin != null && atBegin.isThereAt(stampMillis)) {
      visit(atBegin.in(revision));
    } else if (wasField != null && !tellsItsEnd(wasField, stampMillis)) {
      visit(HistoryEvent.absence(revision));
    }
  }

  /**
   * Whether a member of two successive objects only stayed while its set moved. A set may get a new
   * object id at any time, and a large sorted set when it shrinks: see {@link BulkRemoval}.
   */
  private boolean hasStayed(HistoryEvent before, HistoryEvent after, long revision) {
    if (before.type() != after.type() || after.type() == KeyType.HASH) {
      return false;
    }
    return after.type() == KeyType.SET
        || (before.size() > BulkRemoval.MANY_ELEMENTS
            && after.size() < before.size()
            && Arrays.equals(scoreAt(before, revision - 1), scoreAt(after, revision)));
  }

  private byte @Nullable [] scoreAt(HistoryEvent sortedSet, long revision) {
    return requireNonNull(fieldOf(sortedSet, revision, true)).value();
  }

  /** Whether the field's row at a revision comes from the conversion of a packed value. */
  private boolean isCarried(HistoryEvent hash, long revision) {
    Row row = past.at(revision).get(rawKey(hash));
    return row != null && PackedLayout.isCarried(row.value());
  }

  /**
   * Whether the field's own expiry had passed at the stamp. A field's event shows that expiry, but
   * not the key's.
   */
  private static boolean tellsItsEnd(HistoryEvent field, long stampMillis) {
    return field.expiry() != KeyEntry.NO_EXPIRY && field.expiry() <= stampMillis;
  }

  /**
   * Visits the events after the first revision of a stretch, and returns the field at that
   * revision.
   */
  private @Nullable HistoryEvent endHash(HistoryEvent begin) {
    long first = begin.revision();
    long youngerBorn = Past.Versions.ALIVE;
    try (Past.Versions versions = past.versions(rawKey(begin), first, stretchLast)) {
      while (goesOn && versions.next()) {
        long died = versions.died();
        if (died <= stretchLast && died != youngerBorn) {
          visit(HistoryEvent.absence(died));
        }
        youngerBorn = versions.born();
        HistoryEvent event = event(begin, versions.born(), versions.value(), hasValues);
        if (versions.born() <= first) {
          return event;
        }
        if (goesOn) {
          visit(event);
        }
      }
    }
    return null;
  }

  private void visit(HistoryEvent event) {
    goesOn = visitor.test(event);
  }

  private HistoryEvent event(HistoryEvent hash, long revision, ByteBuffer row, boolean withValue) {
    boolean isOfHash = hash.type() == KeyType.HASH;
    long expiry = isOfHash ? HashValue.expiryOf(row) : KeyEntry.NO_EXPIRY;
    boolean isGoneWithKey = expiry == KeyEntry.NO_EXPIRY || !hash.isThereAt(expiry);
    return new HistoryEvent(
        revision,
        hash.type(),
        KeyEntry.NO_OBJECT,
        isOfHash ? HashValue.lengthOfValue(row) : valueOfMember(hash, row).length,
        expiry,
        isGoneWithKey ? hash.goneAt() : expiry,
        !withValue ? null : isOfHash ? HashValue.copyOfValue(row) : valueOfMember(hash, row),
        null);
  }

  private static byte[] valueOfMember(HistoryEvent set, ByteBuffer row) {
    return set.type() == KeyType.SET ? IS_MEMBER : SortedSetValue.copyOfScore(row);
  }

  /** The field at a revision, expired or not; or null. */
  private @Nullable HistoryEvent fieldOf(HistoryEvent hash, long revision, boolean withValue) {
    PackedElements packed = hash.packed();
    if (packed != null) {
      return packedFieldOf(hash, packed, withValue);
    }
    Row row = past.at(revision).get(rawKey(hash));
    return row == null ? null : event(hash, row.born(), row.value(), withValue);
  }

  private @Nullable HistoryEvent packedFieldOf(
      HistoryEvent hash, PackedElements packed, boolean withValue) {
    int position = packed.find(field);
    if (position == PackedElements.NONE) {
      return null;
    }
    byte[] value = hash.type() == KeyType.SET ? IS_MEMBER : packed.copyOfValue(position);
    return new HistoryEvent(
        packed.revision(position),
        hash.type(),
        KeyEntry.NO_OBJECT,
        value.length,
        KeyEntry.NO_EXPIRY,
        hash.goneAt(),
        withValue ? value : null,
        null);
  }

  private byte[] rawKey(HistoryEvent of) {
    byte kind =
        of.type() == KeyType.HASH
            ? KeyLayout.HASH_FIELD
            : of.type() == KeyType.SET ? KeyLayout.SET_MEMBER : KeyLayout.SORTED_SET_MEMBER;
    return keyspace.state().layout().memberKey(of.objectId(), kind, field);
  }
}
