package heartwood.engine.history;

import heartwood.engine.keyspace.FieldExpiries;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.RaisedFloors;
import heartwood.engine.keyspace.ValueOperations;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.name.Slots;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Permanently removes the history of a key before a revision. Confined to the thread of its
 * keyspace, valid within one command.
 *
 * <p>To do so, it raises the key's floor, which is its oldest readable revision: see {@link
 * RaisedFloors}. Each flush or swap gives a database another namespace, the prefix of its rows, and
 * the key has a floor in each of them. If SWAPDB gave a namespace to several databases, all of them
 * lose the key's history.
 */
public final class HistoryPurge {
  public static final int MAX_VERSIONS = 1_000_000;
  public static final int MAX_OBJECTS = 100_000;

  private final Keyspace keyspace;
  private final Past past;
  private final RaisedFloors floors;

  /** The key's rows in namespaces that FLUSHDB had emptied before the floor. */
  private final List<byte[]> flushed = new ArrayList<>();

  public HistoryPurge(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.past = keyspace.history().past();
    this.floors =
        new RaisedFloors(keyspace.history(), keyspace.writer().rows(), FloorReason.PURGED);
  }

  /**
   * Purges the history of a key of the selected database before a revision, which may be the
   * present one.
   *
   * @param isRename whether the command with this id renames or moves a key
   * @return false, without any change, if there were more than {@link #MAX_VERSIONS} versions or
   *     {@link #MAX_OBJECTS} objects
   */
  public boolean purge(byte[] key, long revision, IntPredicate isRename) {
    long horizon = past.horizon();
    FormerNames formerNames = new FormerNames(keyspace, floors, isRename);
    List<Namespaces.Span> spans =
        Namespaces.spans(
            past, keyspace.databases().selected(), horizon, keyspace.history().lastRevision());
    byte[] anyRawKey = keyspace.layout().metadataKey(0, key); // Hashes a long name only once.
    for (int i = 0; i < spans.size(); i++) {
      Namespaces.Span span = spans.get(i);
      long floor = i == 0 ? revision : Math.min(revision, span.last() + 1);
      byte[] rawKey = KeyLayout.metadataKeyIn(span.namespace(), anyRawKey);
      long from = Math.max(horizon, floors.floorOf(rawKey));
      if (floor > from) {
        floors.add(rawKey, from, floor, MAX_VERSIONS + 1 - floors.versionCount());
        if (keyspace.has(Feature.PURGED_FORMER_NAMES)) {
          formerNames.add(rawKey, from, floor);
        }
      }
      if (floor > from || keyspace.has(Feature.PURGED_ORPHANS)) {
        byte[] death =
            KeyLayout.deadKey(span.last() + 1, KeyLayout.DEAD_NAMESPACE, span.namespace());
        if (floor == span.last() + 1 && keyspace.reads().get(death) != null) {
          addFlushed(rawKey, floor);
        }
      }
    }
    if (!formerNames.purge()
        || floors.versionCount() > MAX_VERSIONS
        || floors.objectCount() > MAX_OBJECTS) {
      return false;
    }
    removeExpired(key, revision);
    clearRemains(key, revision);
    IntStream.concat(IntStream.of(Slots.slotOf(key)), floors.slots())
        .distinct()
        .forEach(slot -> PurgedSlots.add(keyspace, slot));
    floors.write();
    flushed.forEach(this::forget);
    int database = keyspace.databases().selected();
    keyspace.participants().destructiveWrites().add(DestructiveWrites.Kind.PURGE, database, 1);
    return true;
  }

  /**
   * Marks the key's row in a flushed namespace for deletion, and raises the floor of its elements.
   * The flush's own revision may have written the row, and then no earlier version leads to them.
   */
  private void addFlushed(byte[] rawKey, long floor) {
    flushed.add(rawKey);
    Row row = keyspace.has(Feature.PURGED_ORPHANS) ? keyspace.reads().get(rawKey) : null;
    long objectId = row == null ? KeyEntry.NO_OBJECT : MetadataRow.objectIdOf(row.value());
    if (objectId != KeyEntry.NO_OBJECT) {
      floors.addRows(KeyLayout.objectPosition(objectId), floor);
    }
  }

  /**
   * Deletes the key if it has expired but is still stored. Its value counts as history then, and
   * must go too.
   */
  private void removeExpired(byte[] key, long revision) {
    KeyEntry present = keyspace.find(key);
    if (present.isStored() && !present.exists() && revision > keyspace.history().lastRevision()) {
      keyspace.writer().remove(present);
    }
  }

  /**
   * Overwrites what the current value's rows still hold of removed elements and expired fields. The
   * old versions of those rows end in this revision, so it helps only if the purge reaches up to
   * it.
   */
  private void clearRemains(byte[] key, long revision) {
    if (keyspace.has(Feature.PURGED_REMAINS) && revision > keyspace.history().lastRevision()) {
      KeyEntry present = keyspace.find(key);
      if (present.exists() && present.hasElementRows()) {
        present.detach();
        if (present.expiringElements() > 0
            && keyspace.clock().isDue(present.firstElementExpiry())) {
          new FieldExpiries(keyspace, present).sweepAll();
        }
        ValueOperations.of(present).clearRemains(keyspace, present);
      }
    }
  }

  /**
   * Deletes the row of a flushed key, which would otherwise stay until the background sweep reaches
   * it.
   */
  private void forget(byte[] rawKey) {
    Row row = keyspace.reads().get(rawKey);
    if (row != null) {
      long objectId = MetadataRow.objectIdOf(row.value());
      WriteTxn txn = keyspace.command().writes();
      txn.forget(rawKey);
      if (objectId != KeyEntry.NO_OBJECT) {
        keyspace.writer().rows().dropObject(objectId);
      }
    }
  }
}
