package heartwood.engine.types.json.value;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rewrites;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.version.Feature;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The JSON document of a key. Confined to the thread of its keyspace, valid within one command.
 *
 * <p>The payload of the metadata row is the root value, see {@link Encoding}. If the document has
 * {@link Pages}, the key has an object, and the payload begins with the number of pages that were
 * ever allocated, as a varint, and the {@link LastEdit}. The key's size is the bytes of the root
 * value and of all pages.
 *
 * <p>An edit takes a {@link JsonValue} as an address, and follows it again from the root. So the
 * matches of a path can be edited one after the other. It returns false if the address no longer
 * leads to a value of the right kind. Nothing is written before {@link #save}.
 */
public final class JsonDocument implements Value {
  private static final byte[] NO_ENTRIES = {};

  private final Keyspace keyspace;
  private final KeyEntry entry;
  private final KeyType type;
  private final JsonMeter meter;
  private Pages pages;
  private LastEdit lastEdit;

  /** Null if the key does not exist. */
  private @Nullable JsonValue root;

  /** Whether the pages belong to the key's present object. */
  private boolean hasObject;

  private boolean isChanged;

  /** Opens a key, which may be absent. Throws WRONGTYPE if it has another type. */
  public JsonDocument(Keyspace keyspace, KeyEntry entry, KeyType type, JsonMeter meter) {
    entry.requireTypeOrAbsent(type);
    this.keyspace = keyspace;
    this.entry = entry;
    this.type = type;
    this.meter = meter;
    hasObject = entry.hasObject();
    entry.detach();
    ByteBuffer payload = entry.exists() ? entry.payload().slice() : ByteBuffer.allocate(0);
    long pageCount = hasObject ? Varint.get(payload) : 0;
    lastEdit = hasObject ? LastEdit.decode(payload) : LastEdit.NONE;
    long pageBytes = entry.size() - payload.remaining();
    pages = new Pages(keyspace, meter, entry.objectId(), pageCount, pageBytes);
    root = entry.exists() ? JsonValue.stored(pages, KeyLayout.bytes(payload)) : null;
  }

  /** Whether a revision has set a paged document whole, as one of the {@link Rewrites}. */
  public static boolean isRewrittenIn(KeyEntry paged, long revision) {
    ByteBuffer payload = paged.payload();
    Varint.get(payload); // The number of pages.
    return LastEdit.decode(payload).isRewriteIn(revision);
  }

  public KeyEntry entry() {
    return entry;
  }

  public boolean exists() {
    return root != null;
  }

  /** The key must exist. */
  public JsonValue root() {
    return requireNonNull(root);
  }

  /** The value that has the same names and indexes now, or null. */
  public @Nullable JsonValue find(JsonValue address) {
    JsonValue above = address.parent();
    if (above == null) {
      return root;
    }
    JsonValue parent = find(above);
    if (parent == null || parent.tag != above.tag) {
      return null;
    }
    if (parent.tag == Encoding.OBJECT) {
      return parent.member(address.requireName());
    }
    return address.index() < parent.size() ? parent.child(address.index()) : null;
  }

  /**
   * The positions that lead to a value outside which an older version is the same. Null if that
   * version is known to be the same everywhere.
   */
  public int @Nullable [] changedSince(JsonDocument older) {
    if (hasObjectOf(older) && lastEdit.revision() == older.lastEdit.revision()) {
      return null;
    }
    return editSince(older).positions();
  }

  /** Compares values of this version with those of an older one. */
  public VersionComparison comparedWith(JsonDocument older) {
    if (changedSince(older) == null) {
      return new VersionComparison(page -> true);
    }
    LastEdit edit = editSince(older);
    return new VersionComparison(
        edit.pages() == null
            ? null
            : page -> page <= older.pages.count() && !edit.mayHaveEdited(page));
  }

  private LastEdit editSince(JsonDocument older) {
    boolean isNext = hasObjectOf(older) && lastEdit.previous() == older.lastEdit.revision();
    return isNext ? lastEdit : LastEdit.NONE;
  }

  private boolean hasObjectOf(JsonDocument other) {
    return hasObject && entry.objectId() == other.entry.objectId();
  }

  public long readBytes() {
    return entry.payloadLength() + pages.readBytes();
  }

  /** Creates the document or replaces it. A large old one takes no more time than a small one. */
  public void set(JsonValue value) {
    JsonValue literal = literalOf(value, 0);
    entry.onEdit(null);
    pages = new Pages(keyspace, meter, KeyEntry.NO_OBJECT, 0, 0);
    hasObject = false;
    lastEdit = LastEdit.NONE;
    setRoot(writer().store(literal));
  }

  public boolean replace(JsonValue address, JsonValue value) {
    if (address.parent() == null && exists()) {
      set(value);
      return true;
    }
    return edit(
        address,
        null,
        old -> {
          JsonValue literal = literalOf(value, old.depth());
          writer().free(old);
          return writer().store(literal);
        });
  }

  /** Replaces a member where it is, or adds it at the end. */
  public boolean put(JsonValue object, byte[] name, JsonValue value) {
    JsonValue found = find(object);
    JsonValue member = found == null ? null : found.member(name);
    if (member != null) {
      return replace(member, value);
    }
    return edit(
        object,
        JsonKind.OBJECT,
        name,
        old -> {
          Bytes added = new Bytes(meter, 32).addCounted(name, 0, name.length);
          added.add(writer().store(literalOf(value, old.depth() + 1)));
          if (old.isPaged()) {
            old.names().add(name);
          }
          return writer().splice(old, old.size(), old.size(), added.finish(), 1);
        });
  }

  /** Removes a value. The last member of an object moves into the gap. The root is the key. */
  public boolean remove(JsonValue address) {
    JsonValue value = find(address);
    if (value == null) {
      return false;
    }
    JsonValue parent = value.parent();
    if (parent == null) {
      root = null;
      isChanged = true;
    } else if (parent.tag == Encoding.ARRAY) {
      removeRange(parent, value.index(), value.index() + 1);
    } else {
      edit(parent, JsonKind.OBJECT, value.copyOfName(), object -> withoutMember(object, value));
    }
    return true;
  }

  private byte[] withoutMember(JsonValue object, JsonValue member) {
    JsonValue last = object.child(object.size() - 1);
    writer().free(member);
    if (object.isPaged()) {
      object.names().remove(member, last);
    }
    byte[] shorter = writer().splice(object, last.index(), last.index() + 1, NO_ENTRIES, 0);
    if (last.index() == member.index()) {
      return shorter;
    }
    byte[] moved = Arrays.copyOfRange(last.bytes, last.entryAt, last.end);
    return writer()
        .splice(JsonValue.stored(pages, shorter), member.index(), member.index() + 1, moved, 1);
  }

  /** Inserts elements before an index, which may be the array's size. */
  public boolean insert(JsonValue array, int index, List<JsonValue> values) {
    return edit(
        array,
        JsonKind.ARRAY,
        old -> {
          Bytes added = new Bytes(meter, 32);
          int depth = old.depth() + 1;
          values.forEach(each -> added.add(writer().store(literalOf(each, depth))));
          return writer().splice(old, index, index, added.finish(), values.size());
        });
  }

  /** Removes the elements {@code from <= i < to}. */
  public boolean removeRange(JsonValue array, int from, int to) {
    return edit(
        array,
        JsonKind.ARRAY,
        old -> {
          Iterator<JsonValue> elements = old.children(from).iterator();
          for (int i = from; i < to; i++) {
            writer().free(elements.next());
          }
          return writer().splice(old, from, to, NO_ENTRIES, 0);
        });
  }

  /** Adds bytes to the end of a string. */
  public boolean append(JsonValue string, byte[] utf8) {
    return edit(
        string,
        JsonKind.STRING,
        old -> writer().splice(old, old.size(), old.size(), utf8, utf8.length));
  }

  private boolean edit(
      JsonValue address, @Nullable JsonKind kind, Function<JsonValue, byte[]> change) {
    return edit(address, kind, null, change);
  }

  /**
   * @param kind that the value must have; null for any
   * @param member the only member of the value that changes, or null
   */
  private boolean edit(
      JsonValue address,
      @Nullable JsonKind kind,
      byte @Nullable [] member,
      Function<JsonValue, byte[]> change) {
    JsonValue old = find(address);
    if (old == null || (kind != null && old.kind() != kind)) {
      return false;
    }
    lastEdit =
        lastEdit.with(keyspace.context().revision(), old, keyspace.has(Feature.JSON_EDITED_PAGES));
    entry.onEdit(old.parent() == null ? member : rootMemberAround(old));
    write(old, change.apply(old));
    return true;
  }

  /** The name of the root's member that is or contains a value; null if the root is an array. */
  private static byte @Nullable [] rootMemberAround(JsonValue value) {
    JsonValue parent = requireNonNull(value.parent());
    if (parent.parent() != null) {
      return rootMemberAround(parent);
    }
    return parent.tag == Encoding.OBJECT ? value.copyOfName() : null;
  }

  /** A splice marks its own pages. This is for the parents that need none. */
  private void markPagesAbove(JsonValue value) {
    JsonValue parent = value.parent();
    if (parent != null) {
      if (parent.isPaged()) {
        parent.tree().seek(value.index(), pages::markEdited);
      }
      markPagesAbove(parent);
    }
  }

  /** Gives a value new bytes. That changes its parents up to the first one that is in pages. */
  private void write(JsonValue old, byte[] value) {
    JsonValue parent = old.parent();
    if (parent == null) {
      setRoot(value);
    } else if (Arrays.equals(value, 0, value.length, old.bytes, old.at, old.end)) {
      if (lastEdit.pages() != null) {
        markPagesAbove(old);
      }
      setRoot(root().bytes);
    } else {
      Bytes child = new Bytes(meter, old.at - old.entryAt + value.length);
      child.add(old.bytes, old.entryAt, old.at).add(value);
      write(parent, writer().splice(parent, old.index(), old.index() + 1, child.finish(), 1));
    }
  }

  private void setRoot(byte[] value) {
    root = JsonValue.stored(pages, value);
    isChanged = true;
  }

  /** A value that refers to no pages, for a place that is in so many containers. */
  private JsonValue literalOf(JsonValue value, int depth) {
    JsonValue literal = value;
    if (!value.isLiteral()) {
      long mark = keyspace.meter().collectedBytes();
      JsonBuilder copy = new JsonBuilder(meter);
      value.emit(copy);
      literal = copy.build();
      keyspace.meter().dropCollectedSince(mark); // It is garbage after the edit.
    }
    meter.steps(50 + 2L * (literal.end - literal.at));
    if (depth > 0 && depth + literal.height() > JsonValue.MAX_DEPTH) {
      throw new CommandException(JsonValue.TOO_DEEP);
    }
    return literal;
  }

  private ValueWriter writer() {
    return new ValueWriter(pages);
  }

  /** Writes the edits, if there are any. It is the last call that may use a page. */
  public void save() {
    if (!isChanged) {
      return;
    }
    isChanged = false;
    if (root == null) {
      keyspace.writer().remove(entry);
    } else if (pages.bytes() == 0) {
      entry.setInline(type, root.bytes, 0, root.end);
      keyspace.writer().save(entry);
    } else {
      savePaged(root.bytes);
    }
  }

  private void savePaged(byte[] value) {
    long size = value.length + pages.bytes();
    long maxBytes = keyspace.meter().budgetBytes() / MemoryBounds.BUDGET_PER_COMMAND;
    if (size > maxBytes && size > entry.size()) {
      throw LargeChangeException.overValueLimit(maxBytes);
    }
    keyspace.writer().touch(entry);
    if (!hasObject
        && Rewrites.canKeepObject(keyspace, entry, type, size)
        && pages.tryToTakeRowsOf(entry)) {
      keyspace.writer().beginRewrite(entry, type);
      lastEdit = LastEdit.ofRewrite(keyspace.context().revision());
    } else if (!hasObject) {
      entry.setObject(type, keyspace.writer().rows().newObjectId());
    }
    hasObject = true;
    Bytes payload = new Bytes(meter, 32).addVarint(pages.count());
    lastEdit.with(pages.edited()).encode(payload);
    entry.setPayload(payload.add(value).finish(), 0, payload.length);
    entry.setSize(size);
    pages.save(entry);
  }

  @Override
  public String encoding() {
    return "raw";
  }

  @Override
  public long estimatedBytes(long samples) {
    return entry.size();
  }

  /** The bytes that store a value of a document. */
  public static long estimatedBytes(JsonValue value) {
    long[] bytes = {value.end - value.at};
    ValueWriter.forEachPage(value, page -> bytes[0] += value.pages().get(page).length);
    return bytes[0];
  }
}
