package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies a value with its expiries, but leaves out expired elements. Reads the elements in pages,
 * because a write may invalidate an open cursor. Confined to the keyspace's thread.
 */
public final class KeyCopy {
  private static final int PAGE_BYTES = 128 << 10;

  private final Keyspace keyspace;
  private final ReadTxn elements;
  private final long stampMillis;
  private long delayMillis;
  private long leftOutFields;

  /**
   * @param elements where to read the elements of the copied key: its {@link KeyEntry#linkedRows}
   */
  public KeyCopy(Keyspace keyspace, ReadTxn elements) {
    this(keyspace, elements, keyspace.clock().expiredUntilMillis());
  }

  /**
   * @param stampMillis fields that have expired by this time are left out. All slices of a copy
   *     must use the same time, because a field has two rows
   */
  public KeyCopy(Keyspace keyspace, ReadTxn elements, long stampMillis) {
    this.keyspace = keyspace;
    this.elements = elements;
    this.stampMillis = stampMillis;
  }

  /** Makes the copied fields expire later. Returns this copy. */
  public KeyCopy postponing(long millis) {
    delayMillis = millis;
    return this;
  }

  /** Copies the value and the expiry of one key to another. */
  void copy(KeyEntry from, KeyEntry to) {
    to.takeValueOf(from);
    if (from.hasObject()) {
      to.setObjectId(keyspace.writer().rows().newObjectId());
    }
    if (from.hasElementRows()) {
      copyElements(from.objectId(), KeyLayout.objectPosition(from.objectId()), to);
    }
    save(keyspace, to, leftOutFields);
  }

  /** Saves a key whose elements are copied. */
  static void save(Keyspace keyspace, KeyEntry copy, long leftOutFields) {
    if (leftOutFields > 0) {
      new FieldExpiries(keyspace, copy).leftOut(leftOutFields);
    }
    keyspace.writer().save(copy);
  }

  /** Copies the elements of an object, starting at the given raw key. */
  public void copyElements(long fromObject, byte[] fromRawKey, KeyEntry to) {
    copySlice(fromObject, fromRawKey, to, to.objectId(), Slice.unlimited());
  }

  /**
   * Copies elements until the slice is used up. Returns the raw key at which the next slice begins,
   * or null after the last element.
   *
   * @param key the key that has the new object, or will get it
   */
  public byte @Nullable [] copySlice(
      long fromObject, byte[] fromRawKey, KeyEntry key, long toObject, Slice slice) {
    byte[] end = KeyLayout.objectPosition(fromObject + 1);
    byte[] position = fromRawKey;
    List<byte[]> page = new ArrayList<>();
    do {
      page.clear();
      position = readPage(position, end, slice, page);
      for (int i = 0; i < page.size(); i += 2) {
        byte[] rawKey = page.get(i);
        KeyLayout.putLong(rawKey, 1, toObject);
        if (delayMillis != 0) {
          FieldExpiries.postpone(rawKey, page.get(i + 1), delayMillis);
        }
        keyspace.writer().putElement(key, rawKey, page.get(i + 1));
      }
    } while (position != null && !slice.isUsedUp());
    return position;
  }

  /** Adds keys and values to a page. Returns the raw key after the page, or null at the end. */
  private byte @Nullable [] readPage(byte[] from, byte[] to, Slice slice, List<byte[]> page) {
    Slice ofPage = new Slice(PAGE_BYTES);
    try (Cursor cursor = elements.scan(from, to)) {
      while (cursor.next()) {
        ByteBuffer rawKey = cursor.key();
        long bytes = (long) rawKey.remaining() + cursor.value().remaining();
        if (!ofPage.tryTakeRow(bytes) || !slice.tryTakeRow(bytes)) {
          return KeyLayout.bytes(rawKey);
        }
        if (!FieldExpiries.isDue(rawKey, cursor.value(), stampMillis - delayMillis)) {
          page.add(KeyLayout.bytes(rawKey));
          page.add(KeyLayout.bytes(cursor.value()));
        } else if (rawKey.get(rawKey.position() + KeyLayout.ELEMENT_HEAD - 1) == KeyLayout.FIELD) {
          leftOutFields++;
        }
      }
    }
    return null;
  }

  /** How many expired fields this copy has left out so far. */
  public long leftOutFields() {
    return leftOutFields;
  }
}
