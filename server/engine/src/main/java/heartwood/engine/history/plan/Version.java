package heartwood.engine.history.plan;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.Footprints;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.collection.GroupedType;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.storage.Row;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A key's real value at one revision, as a set of parts. This is all that the fold knows of a type.
 * Confined to the thread of its keyspace, valid within one command.
 */
abstract sealed class Version permits WholeVersion, UnitVersion, TreeVersion {
  final Keyspace present;
  final byte[] key;
  final long revision;
  final HistoryEvent event;

  private @Nullable Keyspace view;
  private @Nullable KeyEntry entry;

  Version(Keyspace present, byte[] key, long revision, HistoryEvent event) {
    this.present = present;
    this.key = key;
    this.revision = revision;
    this.event = event;
  }

  static Version of(Keyspace present, byte[] key, long revision, HistoryEvent event) {
    if (event.type() instanceof GroupedType type) {
      return new StreamVersion(present, key, revision, event, type);
    } else if (event.type() instanceof UnitType type) {
      return new UnitVersion(present, key, revision, event, type);
    } else if (event.type() instanceof TreeType type) {
      return new DocumentVersion(present, key, revision, event, type);
    }
    return new WholeVersion(present, key, revision, event);
  }

  /** The same key without a value. */
  final Version absent() {
    return of(present, key, revision, HistoryEvent.absence(revision));
  }

  final @Nullable KeyType type() {
    return event.type();
  }

  final boolean exists() {
    return event.type() != null;
  }

  /** Whether both have the same type, and split it into parts in the same way. */
  final boolean hasFormOf(Version other) {
    return type() == other.type()
        && (this instanceof TextVersion) == (other instanceof TextVersion);
  }

  /** Whether both have the same type, value and expiry. */
  final boolean hasValueOf(Version other) {
    return type() == other.type()
        && event.expiry() == other.event.expiry()
        && (!exists() || ValueComparison.isSame(view(), entry(), other.view(), other.entry()));
  }

  /** False if this version's revision has certainly written only the expiry, or deleted the key. */
  final boolean mayHaveOtherValueThan(Version older) {
    return exists()
        && (type() != older.type()
            || event.objectId() != older.event.objectId()
            || event.size() != older.event.size()
            || !entry().payload().equals(older.entry().payload())
            || (entry().hasElementRows() && !List.of().equals(footprint())));
  }

  /** Where this version's revision has written rows; null if that is unknown. */
  final @Nullable List<byte[]> footprint() {
    Row row = view().reads().get(view().rowKey(present.databases().selected(), key));
    return row == null || row.born() != revision ? null : Footprints.read(present, row);
  }

  /** A part's content, even if it has expired. */
  final @Nullable Content get(PartId part) {
    if (!part.isExpiry()) {
      return exists() ? contentOf(part) : null;
    }
    long expiry = event.expiry();
    return expiry == KeyEntry.NO_EXPIRY
        ? null
        : Content.ofNumber("expiry", expiry, revision, false);
  }

  /** Like {@link Content#isSame}, but it reads the lists and long strings that both sum up. */
  final boolean isSame(PartId part, @Nullable Content left, @Nullable Content right) {
    return Content.isSame(left, right)
        || (left != null
            && right != null
            && left.isSummary()
            && part.equals(PartId.ROOT)
            && WholeVersion.haveSameValue(present, key, left, right));
  }

  /** The part may be one of another type, which this value never has. */
  abstract @Nullable Content contentOf(PartId part);

  /** The first parts from an id on, in order. The expiry is not among them. */
  abstract List<PartId> parts(PartId from, int maxCount);

  /**
   * The parts that this version's revision wrote, without the expiry. Null if that needs a
   * comparison of more than {@code maxCount} parts.
   */
  @Nullable Set<PartId> writtenSince(Version older, int maxCount) {
    return partsWith(older, maxCount);
  }

  /**
   * The parts of both versions, without the expiry. Null if they are more than {@code maxCount}.
   */
  final @Nullable Set<PartId> partsWith(Version older, int maxCount) {
    Set<PartId> parts = new TreeSet<>(parts(PartId.ROOT, maxCount + 1));
    parts.addAll(older.parts(PartId.ROOT, maxCount + 1));
    return parts.size() > maxCount ? null : parts;
  }

  /** Whether this version's revision wrote a part. */
  boolean hasWritten(PartId part, Version older) {
    return !Content.isSame(older.get(part), get(part));
  }

  /** The part that must exist for a command to write this one; null if there is none. */
  @Nullable PartId containerOf(PartId part) {
    return null;
  }

  /** Whether the content only holds other parts. */
  boolean isContainer(Content content) {
    return false;
  }

  /** Whether any command that changes this content to that one may have kept some of it. */
  boolean mayKeepSomeOf(@Nullable Content was, @Nullable Content is) {
    return false;
  }

  /**
   * Whether a write that built on a part would have left the same content after the folded one.
   *
   * @param was the real content before the write, which differs from the folded one
   */
  boolean ignoresDifference(
      PartId part, @Nullable Content folded, @Nullable Content was, Write write) {
    return false;
  }

  /** Whether commands can tell this value's parts apart, so that a read may see the wrong one. */
  boolean hasSeveralParts() {
    return true;
  }

  /** The keyspace at this revision. It shows what has expired too. */
  final Keyspace view() {
    view = view == null ? present.at(revision, 0) : view;
    return view;
  }

  final KeyEntry entry() {
    if (entry == null) {
      entry = view().find(key);
      entry.detach();
    }
    return entry;
  }
}
