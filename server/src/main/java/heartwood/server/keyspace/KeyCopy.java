package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Copies values with their expiries, but leaves out expired elements. Reads the elements in pages,
 * because a write may invalidate an open cursor. Confined to the keyspace's thread.
 */
final class KeyCopy {
  private static final int PAGE_ROWS = 512;

  private final Keyspace keyspace;
  private final ReadTxn elements;
  private final long stampMillis;

  /**
   * @param elements where to read the elements of the copied keys
   */
  KeyCopy(Keyspace keyspace, ReadTxn elements) {
    this.keyspace = keyspace;
    this.elements = elements;
    this.stampMillis = keyspace.context().stampMillis();
  }

  /** Copies the value and the expiry of one key to another. */
  void copy(KeyEntry from, KeyEntry to) {
    to.takeValueOf(from);
    if (from.hasObject()) {
      to.setObjectId(keyspace.writer().newObjectId());
      copyElements(from.objectId(), to);
      if (keyspace.clock().isDue(from.firstElementExpiry())) {
        FieldExpiries was = new FieldExpiries(keyspace, from);
        new FieldExpiries(keyspace, to).leftOut(was.countDue(elements));
      }
    }
    keyspace.writer().save(to);
  }

  private void copyElements(long fromObject, KeyEntry to) {
    copyElements(fromObject, KeyLayout.objectPosition(fromObject), to);
  }

  /** Copies the elements of an object, starting at the given raw key. */
  void copyElements(long fromObject, byte[] fromRawKey, KeyEntry to) {
    byte[] position = fromRawKey;
    byte[] end = KeyLayout.objectPosition(fromObject + 1);
    List<byte[]> page = new ArrayList<>();
    do {
      page.clear();
      try (Cursor cursor = elements.scan(position, end)) {
        while (page.size() < 2 * PAGE_ROWS && cursor.next()) {
          if (!FieldExpiries.isDue(cursor.key(), cursor.value(), stampMillis)) {
            page.add(KeyLayout.bytes(cursor.key()));
            page.add(KeyLayout.bytes(cursor.value()));
          }
        }
      }
      for (int i = 0; i < page.size(); i += 2) {
        byte[] rawKey = page.get(i);
        position = Arrays.copyOf(rawKey, rawKey.length + 1);
        KeyLayout.putLong(rawKey, 1, to.objectId());
        keyspace.writer().putElement(to, rawKey, page.get(i + 1));
      }
    } while (!page.isEmpty());
  }
}
