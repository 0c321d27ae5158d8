package heartwood.engine.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.PackedLayout;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of a field, which is any member of a {@link MemberType}: an event for each revision
 * that set or deleted it, and for each revision that replaced the whole value, even if the field
 * did not exist. Confined to the thread of its keyspace, valid until the next write.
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
  /**
   * A read ends a stretch after this many events of the key, so that it can stop once it has the
   * field's newest events. A logged write does not, because old log entries must replay alike.
   */
  private static final int STRETCH_EVENTS = 256;

  private final Keyspace keyspace;
  private final Past past;
  private final KeyHistory keyHistory;
  private final byte[] field;
  private final boolean hasValues;
  private final Predicate<HistoryEvent> visitor;
  private @Nullable HistoryEvent base;

  /** The key's oldest event so far in the current stretch. The walk goes back in time. */
  private @Nullable HistoryEvent stretch;

  /** The last revision of the current stretch. */
  private long stretchLast;

  private long keyEventCount;
  private boolean continues = true;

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
    this.past = keyspace.history().past();
    this.keyHistory = KeyHistory.forPart(keyspace, key);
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
    if (continues) {
      endStretch(before);
    }
    if (continues && before != null && before.hasFields()) {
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
    boolean isLong = ++keyEventCount % STRETCH_EVENTS == 0 && !keyspace.budget().isWrite();
    if (younger != null && (!younger.isSameObject(event) || event.packed() != null || isLong)) {
      endStretch(event);
      stretchLast = younger.revision() - 1;
    }
    stretch = event;
    return continues;
  }

  /**
   * Visits the field's events in the current stretch.
   *
   * @param before the key's event before the stretch, or null
   */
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
        begin.packed() != null
            ? fieldOf(begin, begin.revision(), hasValues)
            : visitRowVersions(begin);
    if (continues) {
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
    long stampMillis = keyspace.history().stampOf(revision);
    if (atBegin != null && atBegin.isThereAt(stampMillis)) {
      visit(atBegin.in(revision));
    } else if (wasField != null && !hasFieldExpired(wasField, stampMillis)) {
      visit(HistoryEvent.absence(revision));
    }
  }

  private boolean hasStayed(HistoryEvent before, HistoryEvent after, long revision) {
    return before.type() == after.type()
        && after
            .memberType()
            .hasStayed(
                before.size(),
                after.size(),
                () -> Arrays.equals(valueAt(before, revision - 1), valueAt(after, revision)));
  }

  private byte @Nullable [] valueAt(HistoryEvent hash, long revision) {
    return requireNonNull(fieldOf(hash, revision, true)).value();
  }

  /** Whether a revision wrote the field's row only because it converted a packed value to rows. */
  private boolean isCarried(HistoryEvent hash, long revision) {
    Row row = past.at(revision).get(rawKey(hash));
    return row != null && PackedLayout.isCarried(row.value());
  }

  /**
   * Whether the field's own expiry had passed at this time. Its end then needs no event, because
   * the field's last event shows that expiry. It does not show the key's expiry.
   */
  private static boolean hasFieldExpired(HistoryEvent field, long stampMillis) {
    return field.expiry() != KeyEntry.NO_EXPIRY && field.expiry() <= stampMillis;
  }

  /**
   * Visits the field's events after the first revision of a stretch. Returns the field at that
   * revision, or null if it was absent.
   */
  private @Nullable HistoryEvent visitRowVersions(HistoryEvent begin) {
    long first = begin.revision();
    long youngerBorn = Past.Versions.ALIVE;
    try (Past.Versions versions = past.versions(rawKey(begin), first, stretchLast)) {
      while (continues && versions.next()) {
        long died = versions.died();
        if (died <= stretchLast && died != youngerBorn) {
          visit(HistoryEvent.absence(died));
        }
        youngerBorn = versions.born();
        HistoryEvent event = event(begin, versions.born(), versions.value(), hasValues);
        if (versions.born() <= first) {
          return event;
        }
        if (continues) {
          visit(event);
        }
      }
    }
    return null;
  }

  private void visit(HistoryEvent event) {
    continues = visitor.test(event);
  }

  private HistoryEvent event(HistoryEvent hash, long revision, ByteBuffer row, boolean withValue) {
    ByteBuffer value = hash.memberType().valueIn(row);
    long expiry = hash.memberType().expiryIn(row);
    boolean isGoneWithKey = expiry == KeyEntry.NO_EXPIRY || !hash.isThereAt(expiry);
    return new HistoryEvent(
        revision,
        hash.type(),
        KeyEntry.NO_OBJECT,
        value.remaining(),
        expiry,
        isGoneWithKey ? hash.goneAt() : expiry,
        withValue ? KeyLayout.bytes(value) : null,
        null);
  }

  /** The field at a revision, even if it has expired; null if it is not stored. */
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
    byte[] value = hash.memberType().valueIn(packed, position);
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
    return keyspace.layout().memberKey(of.objectId(), of.memberType().memberKind(), field);
  }
}
