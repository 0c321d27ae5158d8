package heartwood.engine.keyspace;

import static java.util.Objects.requireNonNull;

import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One key: its stored {@link MetadataRow}, and the changes that a command makes to it. {@link
 * KeyWriter#save} writes the changes. Confined to the thread of its keyspace, valid within one
 * command.
 *
 * <p>If all elements of a key expire, the key disappears with the last of them: see {@link
 * #goneAt}. So the metadata row alone shows whether the key exists at a stamp.
 */
public final class KeyEntry {
  /** The expiry of a key that never expires. */
  public static final long NO_EXPIRY = 0;

  public static final long NO_OBJECT = 0;

  private static final byte[] EMPTY = {};

  /** Indexes compare each edited part with their fields. */
  private static final int MAX_EDITED_PARTS = 64;

  public final byte[] key;
  final byte[] rawKey;
  final NamespaceCounts counts;

  /**
   * Whether the store has a row, expired or not. {@link KeyWriter#save} updates all "stored"
   * fields.
   */
  boolean isStored;

  /** Whether the "expired" and "new" events of this key, if any, were already emitted. */
  boolean isAnnounced;

  /** Whether it is a value that no key has yet: see {@link KeyWriter#draft}. */
  boolean isDraft;

  /** Whether a sweep has just read its row, and its row in {@link ExpiryIndex#KEYS}. */
  boolean isSwept;

  long storedExpiry = NO_EXPIRY;
  long storedGoneAt = NO_EXPIRY;
  long storedFirstElementExpiry = NO_EXPIRY;
  long storedExpiringElements;
  long storedObjectId = NO_OBJECT;
  boolean storedIsMoved;

  /** Whether the stored object has no rows, so that nothing is left to sweep when it dies. */
  boolean storedIsPacked;

  long storedVersion;

  /** See {@link #wakeOnly}. */
  byte @Nullable [] onlyGroup;

  private @Nullable Exclusion exclusion;
  private @Nullable Exclusions searchedExclusions;
  private long version;

  /** Invariant: null exactly when the key does not exist at the stamp. */
  private @Nullable KeyType type;

  private long expiry = NO_EXPIRY;
  private long objectId = NO_OBJECT;
  private long size;
  private boolean isLarge;

  private boolean mayElementsExpire;
  private boolean isMoved;
  private boolean isPacked;

  /** Invariant: 0 exactly when there is no first and no last expiry; never more than the size. */
  private long expiringElements;

  private long firstElementExpiry = NO_EXPIRY;
  private long lastElementExpiry = NO_EXPIRY;

  /** The payload; a slice of the store's row until {@link #setPayload}. */
  private byte @Nullable [] payload;

  private int payloadOffset;
  private int payloadLength;
  private @Nullable ByteBuffer row;

  /** Null until a command describes its change. */
  private @Nullable List<byte[]> editedParts;

  private boolean isWhollyChanged;

  KeyEntry(byte[] key, byte[] rawKey, NamespaceCounts counts) {
    this.key = key;
    this.rawKey = rawKey;
    this.counts = counts;
  }

  /** A key without a value, to compare with. It must not be saved. */
  public static KeyEntry absent(byte[] key) {
    return new KeyEntry(key, EMPTY, new NamespaceCounts(0));
  }

  /**
   * Loads the stored row. If it has expired by the stamp, the key does not exist for commands, but
   * the entry remembers that it has a row.
   */
  void load(Row stored, long stampMillis, KeyTypes types) {
    ByteBuffer value = stored.value();
    MetadataRow.requireFormat(value);
    if (!MetadataRow.isOf(key, value)) {
      throw new IllegalStateException("two keys with the same SHA-256 prefix");
    }
    isStored = true;
    storedVersion = stored.born();
    storedIsMoved = MetadataRow.isMoved(value);
    storedIsPacked = MetadataRow.isPacked(value);
    storedExpiry = MetadataRow.expiryOf(value);
    storedObjectId = MetadataRow.objectIdOf(value);
    if (storedObjectId != NO_OBJECT) {
      size = MetadataRow.sizeOf(value);
    }
    if (MetadataRow.mayElementsExpire(value)) {
      setElementExpiries(
          MetadataRow.expiringElementsOf(value),
          MetadataRow.firstElementExpiryOf(value),
          MetadataRow.lastElementExpiryOf(value));
    }
    storedExpiringElements = expiringElements;
    storedFirstElementExpiry = firstElementExpiry;
    storedGoneAt = goneAt(storedExpiry, size, expiringElements, lastElementExpiry);
    if (storedGoneAt != NO_EXPIRY && storedGoneAt <= stampMillis) {
      size = 0;
      setElementsLasting();
      return;
    }
    version = stored.born();
    type = types.ofRow(value);
    expiry = storedExpiry;
    objectId = storedObjectId;
    isLarge = MetadataRow.isLarge(value);
    isMoved = storedIsMoved;
    isPacked = storedIsPacked;
    row = value;
    payloadOffset = MetadataRow.payloadPosition(value);
    payloadLength = value.limit() - payloadOffset;
    if (objectId == NO_OBJECT) {
      size = payloadLength;
    }
  }

  /** Encodes this entry as a metadata row. */
  public byte[] encode() {
    return encode(null, null);
  }

  byte[] encode(byte @Nullable [] commands, byte @Nullable [] footprint) {
    byte[] encoded = MetadataRow.encodeHead(this, commands, footprint);
    copyPayload(0, encoded, encoded.length - payloadLength, payloadLength);
    return encoded;
  }

  /** Says that the value stays the same, except for the parts that {@link #onEdit} names. */
  public void onPartialChange() {
    if (editedParts == null) {
      editedParts = new ArrayList<>();
    }
  }

  /**
   * Names a hash's field, or a member of a document's root, that changes. A caller that names one
   * must name all, because indexes then ignore the others.
   *
   * @param part null if any part may change
   */
  public void onEdit(byte @Nullable [] part) {
    onPartialChange();
    List<byte[]> parts = requireNonNull(editedParts);
    if (part == null
        || part.length > KeyLayout.MAX_WHOLE_BYTES
        || parts.size() == MAX_EDITED_PARTS) {
      isWhollyChanged = true;
    } else {
      parts.add(part);
    }
  }

  /** The only parts that may differ from those at the lookup; null if that is not known. */
  @Nullable List<byte[]> editedParts() {
    return isWhollyChanged || version == 0 ? null : editedParts;
  }

  /** Says that this command's changes can serve only the blocked clients of one consumer group. */
  public void wakeOnly(byte[] group) {
    onlyGroup = group;
  }

  /** Whether the key exists at the command's stamp. */
  public boolean exists() {
    return type != null;
  }

  /**
   * The revision that wrote the key last, at the time of the lookup; 0 if it did not exist. For
   * WATCH.
   */
  public long version() {
    return version;
  }

  public @Nullable KeyType type() {
    return type;
  }

  public KeyType requireType() {
    KeyType presentType = type;
    if (presentType == null) {
      throw new IllegalStateException("the key does not exist");
    }
    return presentType;
  }

  /** Throws WRONGTYPE if the key exists with another type. */
  public void requireTypeOrAbsent(KeyType wanted) {
    if (type != null && type != wanted) {
      throw new WrongTypeException();
    }
  }

  /** Whether the store has a row, even if the key has expired. */
  public boolean isStored() {
    return isStored;
  }

  /** Bytes of a string, elements of any other type. */
  public long size() {
    return size;
  }

  /** Milliseconds since 1970, or {@link #NO_EXPIRY}. */
  public long expiry() {
    return expiry;
  }

  /**
   * Sets the expiry, which takes effect at the next save. If it is in the past, the save deletes
   * the key.
   */
  public void setExpiry(long millis) {
    expiry = millis;
  }

  /** Adds to the expiries of an old value, for a copy that is {@link KeyCopy#postponing}. */
  public void postponeExpiries(long millis) {
    expiry += expiry == NO_EXPIRY ? 0 : millis;
    if (expiringElements > 0) {
      setElementExpiries(expiringElements, firstElementExpiry + millis, lastElementExpiry + millis);
    }
  }

  /**
   * The time when the key disappears if it is not written again: its own expiry, or that of its
   * last element if all elements expire. {@link #NO_EXPIRY} if it stays.
   */
  public long goneAt() {
    return goneAt(expiry, size, expiringElements, lastElementExpiry);
  }

  static long goneAt(long expiry, long size, long expiringElements, long last) {
    if (expiringElements == 0 || expiringElements < size) {
      return expiry;
    }
    return expiry == NO_EXPIRY ? last : Math.min(expiry, last);
  }

  /** Whether the expiry indexes must be updated for this entry. */
  boolean haveTimesChanged() {
    return storedExpiry != expiry
        || storedGoneAt != goneAt()
        || storedFirstElementExpiry != firstElementExpiry;
  }

  /** Called after the expiry indexes were updated for this entry. */
  void keepTimes() {
    storedExpiry = expiry;
    storedGoneAt = goneAt();
    storedFirstElementExpiry = firstElementExpiry;
    storedExpiringElements = expiringElements;
  }

  /** Whether some element has an expiry, or ever had one. */
  public boolean mayElementsExpire() {
    return mayElementsExpire;
  }

  /** The number of elements with an expiry, including elements that have already expired. */
  public long expiringElements() {
    return expiringElements;
  }

  /** The earliest expiry of an element, in the past or not; or {@link #NO_EXPIRY}. */
  public long firstElementExpiry() {
    return firstElementExpiry;
  }

  /** The latest expiry of an element, in the past or not; or {@link #NO_EXPIRY}. */
  long lastElementExpiry() {
    return lastElementExpiry;
  }

  void setElementExpiries(long count, long first, long last) {
    mayElementsExpire = true;
    expiringElements = count;
    firstElementExpiry = first;
    lastElementExpiry = last;
  }

  private void setElementsLasting() {
    setElementExpiries(0, NO_EXPIRY, NO_EXPIRY);
    mayElementsExpire = false;
  }

  /** Whether Redis would have switched from the compact encoding to the large one. */
  public boolean isLarge() {
    return isLarge;
  }

  public void setLarge(boolean large) {
    isLarge = large;
  }

  public boolean hasObject() {
    return objectId != NO_OBJECT;
  }

  /** Whether the elements are rows under the object id. */
  public boolean hasElementRows() {
    return hasObject() && !isPacked;
  }

  /** See {@link KeyType#linkedRows}. */
  public ReadTxn linkedRows(ReadTxn view) {
    return hasElementRows() ? requireType().linkedRows(view, this) : view;
  }

  /** Whether the elements are in the payload: see {@link PackedElements}. */
  public boolean isPacked() {
    return isPacked;
  }

  /** The elements of a packed value. They stay valid after writes. */
  public PackedElements packed() {
    detach();
    return new PackedElements(requireNonNull(payload), payloadOffset, payloadLength);
  }

  /** Makes a new value a packed one. */
  public void setPacked(PackedElements elements) {
    isPacked = true;
    elements.storeIn(this);
  }

  /** Makes a packed value one without elements, whose object will get rows. */
  public void setUnpacked() {
    isPacked = false;
    storedIsPacked &= storedObjectId != objectId;
    size = 0;
    setPayload(EMPTY, 0, 0);
  }

  public long objectId() {
    return objectId;
  }

  public void setSize(long newSize) {
    size = newSize;
  }

  /** Makes this a new value whose elements are stored under an object id. */
  public void setObject(KeyType newType, long newObjectId) {
    type = newType;
    isWhollyChanged = true;
    setObjectId(newObjectId);
    isPacked = false;
    size = 0;
    isLarge = false;
    setElementsLasting();
    setPayload(EMPTY, 0, 0);
  }

  /** Makes this a value that is stored in the metadata row. */
  public void setInline(KeyType newType, byte[] bytes, int offset, int length) {
    type = newType;
    setObjectId(NO_OBJECT);
    isPacked = false;
    size = length;
    isLarge = false;
    setElementsLasting();
    setPayload(bytes, offset, length);
  }

  /** Sets the type-specific payload. The array is read when the entry is saved. */
  public void setPayload(byte[] bytes, int offset, int length) {
    payload = bytes;
    payloadOffset = offset;
    payloadLength = length;
    row = null;
  }

  /** Copies the payload out of the store's buffer, which the next write makes invalid. */
  public void detach() {
    if (row != null) {
      byte[] copy = new byte[payloadLength];
      row.get(payloadOffset, copy);
      setPayload(copy, 0, copy.length);
    }
  }

  /** Uses the written row as the source of the payload from now on. */
  void keepPayloadOf(byte[] written) {
    setPayload(written, written.length - payloadLength, payloadLength);
  }

  /** Makes the value refer to the elements under another object id. */
  public void setObjectId(long newObjectId) {
    objectId = newObjectId;
    isMoved = false;
  }

  /**
   * Whether the elements may belong to the history of another name, although this name is excluded
   * from history.
   */
  boolean isMoved() {
    return isMoved;
  }

  /** Marks an object that was moved to a name that is excluded from history. */
  void setMoved() {
    isMoved = hasElementRows();
  }

  /** The exclusion that keeps the key out of history now, or null. */
  @Nullable Exclusion exclusion(Exclusions exclusions, Namespaces namespaces) {
    if (searchedExclusions != exclusions) {
      int database =
          exclusions.namesDatabases()
              ? namespaces.databaseOf(counts.namespace)
              : Namespaces.NO_DATABASE;
      exclusion = exclusions.activeOf(database, key);
      searchedExclusions = exclusions;
    }
    return exclusion;
  }

  public int payloadLength() {
    return payloadLength;
  }

  public byte payloadByte(int position) {
    return payload != null
        ? payload[payloadOffset + position]
        : requireRow().get(payloadOffset + position);
  }

  /** A view of the payload, valid until the next write. */
  public ByteBuffer payload() {
    return payload != null
        ? ByteBuffer.wrap(payload, payloadOffset, payloadLength)
        : requireRow().slice(payloadOffset, payloadLength);
  }

  public void copyPayload(int from, byte[] target, int offset, int length) {
    if (length == 0) {
      return; // A key that does not exist has no payload.
    }
    if (payload != null) {
      System.arraycopy(payload, payloadOffset + from, target, offset, length);
    } else {
      requireRow().get(payloadOffset + from, target, offset, length);
    }
  }

  private ByteBuffer requireRow() {
    ByteBuffer present = row;
    if (present == null) {
      throw new IllegalStateException("the key does not exist");
    }
    return present;
  }

  /** Takes the other key's value and expiry. The elements stay under the same object id. */
  void takeValueOf(KeyEntry other) {
    isWhollyChanged = true;
    other.detach();
    type = other.type;
    expiry = other.expiry;
    objectId = other.objectId;
    size = other.size;
    isLarge = other.isLarge;
    mayElementsExpire = other.mayElementsExpire;
    expiringElements = other.expiringElements;
    firstElementExpiry = other.firstElementExpiry;
    lastElementExpiry = other.lastElementExpiry;
    isMoved = other.isMoved;
    isPacked = other.isPacked;
    payload = other.payload;
    payloadOffset = other.payloadOffset;
    payloadLength = other.payloadLength;
    row = null;
  }

  /** Makes the next save delete the key. */
  public void setAbsent() {
    isWhollyChanged = true;
    type = null;
    expiry = NO_EXPIRY;
    setObjectId(NO_OBJECT);
    isPacked = false;
    size = 0;
    isLarge = false;
    setElementsLasting();
    setPayload(EMPTY, 0, 0);
  }
}
