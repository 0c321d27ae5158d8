package heartwood.engine.history.patch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.collection.GroupedType;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes one {@link KeyPatch} whose guard holds. Confined to the thread of its keyspace, valid
 * within one revision.
 */
final class KeyPatcher {

  private final Keyspace keyspace;
  private final PastValues values;
  private final KeyPatch patch;
  private final byte[] key;

  KeyPatcher(Keyspace keyspace, PastValues values, KeyPatch patch) {
    this.keyspace = keyspace;
    this.values = values;
    this.patch = patch;
    key = patch.key();
  }

  /**
   * @param copy the finished copy of the base, if that has element rows
   */
  void apply(int rewind, @Nullable SlicedCopy copy) {
    keyspace.writer().beginInner(rewind);
    // These marks keep an undo without a plan from taking the patch for a new value of a client.
    keyspace
        .writer()
        .recorder()
        .beginWrite(
            rewind,
            patch.base() == KeyPatch.PRESENT ? WriteKind.READS_KEY : WriteKind.REBUILDS_KEY);
    long expiry =
        patch.expiry() == KeyPatch.SAME_EXPIRY ? keyspace.find(key).expiry() : patch.expiry();
    takeBase(expiry, copy);
    if (!patch.elements().isEmpty()) {
      new ListPatcher(keyspace, values, patch).apply();
    } else if (!patch.parts().isEmpty()) {
      editParts(requireNonNull(patch.type()));
    }
    keyspace.writer().flush();
    KeyEntry entry = keyspace.find(key);
    if (entry.exists() && entry.expiry() != expiry) {
      entry.setExpiry(expiry);
      keyspace.writer().save(entry);
    }
    keyspace.events().ofKey(NotificationClass.GENERIC, entry.exists() ? "restore" : "del", entry);
    keyspace
        .participants()
        .destructiveWrites()
        .add(DestructiveWrites.Kind.REWIND, keyspace.databases().selected(), 1);
  }

  private void takeBase(long expiry, @Nullable SlicedCopy copy) {
    if (patch.base() == KeyPatch.NOTHING) {
      keyspace.writer().remove(keyspace.find(key));
    } else if (patch.base() != KeyPatch.PRESENT) {
      PastValues.Value old = values.at(patch.base(), key);
      old.entry().setExpiry(expiry);
      if (copy != null) {
        copy.giveTo(keyspace, old.entry());
      } else {
        keyspace.writer().copy(old.entry(), old.view().reads(), keyspace.find(key));
      }
    }
  }

  private void editParts(KeyType type) {
    if (type instanceof TreeType trees) {
      PatchedTree.edit(trees, trees.tree(keyspace, keyspace.find(key)), patch, values).save();
    } else if (type instanceof BytesType strings) {
      strings.put(keyspace, keyspace.find(key), requireNonNull(patch.parts().get(0).text()));
    } else if (type instanceof GroupedType streams) {
      editStream(streams);
    } else {
      editUnits((UnitType) type, patch.parts());
    }
  }

  /** The removals come last, so that the key does not run empty. */
  private void editUnits(UnitType type, List<PartEdit> edits) {
    PastValues.Value now = values.now(key);
    List<Unit> removed =
        edits.stream()
            .filter(PartEdit::isRemoval)
            .map(edit -> now.unit(type, edit.id(), edit.names()))
            .filter(Objects::nonNull)
            .toList();
    edits.stream().filter(edit -> !edit.isRemoval()).forEach(edit -> put(type, edit, now.entry()));
    removed.forEach(unit -> type.removeUnit(keyspace, now.entry(), unit));
  }

  private void put(UnitType type, PartEdit edit, KeyEntry target) {
    byte[] text = edit.text();
    if (text == null) {
      PastValues.Value old = values.at(edit.source(), key);
      put(type, requireNonNull(old.unit(type, edit.id(), edit.names())), old, target);
    } else {
      List<ByteBuffer> content = List.of(ByteBuffer.wrap(((MemberType) type).valueOfShown(text)));
      put(
          type,
          new Unit("", edit.names().get(0), content, edit.expiry()),
          new PastValues.Value(keyspace, target),
          target);
    }
  }

  private void put(UnitType type, Unit unit, PastValues.Value source, KeyEntry target) {
    if (!type.putUnit(keyspace, target, unit, source.view(), source.entry())) {
      throw new IllegalStateException("a patch puts a part out of order");
    }
  }

  /** The edit of the last id comes first, if there is one. */
  private void editStream(GroupedType type) {
    PartEdit head = patch.parts().get(0).id().length == 0 ? patch.parts().get(0) : null;
    List<PartEdit> units = patch.parts().subList(head == null ? 0 : 1, patch.parts().size());
    if (patch.rebuilds()) {
      rebuild(type, units);
    } else {
      editUnits(type, units);
    }
    keyspace.writer().flush();
    if (head != null) {
      type.takeHead(keyspace, keyspace.find(key), values.at(head.source(), key).entry());
    }
  }

  private void rebuild(UnitType type, List<PartEdit> edits) {
    PastValues.Value now = values.now(key);
    NavigableMap<byte[], PartEdit> all = new TreeMap<>(Arrays::compareUnsigned);
    long object = now.entry().objectId();
    long present = keyspace.history().lastRevision();
    try (Cursor rows =
        now.entry()
            .linkedRows(keyspace.reads())
            .scan(
                KeyLayout.elementPosition(object, type.firstUnitKind()),
                KeyLayout.after(KeyLayout.elementPosition(object, type.lastUnitKind())))) {
      while (rows.next()) {
        byte[] rawKey = KeyLayout.bytes(rows.key());
        byte[] id =
            Arrays.copyOfRange(rawKey, KeyLayout.objectPosition(object).length, rawKey.length);
        all.put(id, new PartEdit(id, List.of(), present, null, KeyEntry.NO_EXPIRY, null));
      }
    }
    edits.forEach(edit -> all.put(edit.id(), edit));
    KeyEntry draft = keyspace.writer().draft(now.entry(), new byte[0]);
    all.values().stream().filter(edit -> !edit.isRemoval()).forEach(edit -> put(type, edit, draft));
    type.finishDraft(keyspace, draft, KeyEntry.absent(key), now.entry());
    keyspace.writer().adopt(draft, draft.objectId(), 0, now.entry());
  }
}
