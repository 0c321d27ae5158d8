package heartwood.engine.types.list;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.collection.ElementRun;
import heartwood.storage.Hash64;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The Bloom filter of a list's chunk: 32 bits, of which each element sets up to three. A search
 * reads only the chunks whose filter has all bits of the wanted element. Branches store the
 * filters, so the hash is part of the format. Stateless.
 *
 * <p>The filter is most exact where it saves most: for long elements, which have a row each.
 */
final class ListFilter {
  /** The filter that every element passes. */
  static final int UNKNOWN = -1;

  private ListFilter() {}

  static int of(ElementRun elements) {
    int filter = 0;
    if (elements.byteCount() > ListTree.MAX_CHUNK_BYTES) {
      for (ByteBuffer element : elements.views()) {
        filter |= bitsOf(element);
      }
      return filter;
    }
    // In a usual chunk, each length takes one byte. One copy is cheaper than many views.
    byte[] bytes = KeyLayout.bytes(elements.bytes());
    CRC32C crc = new CRC32C();
    for (int at = 0; at < bytes.length; at += 1 + bytes[at]) {
      crc.reset();
      crc.update(bytes, at + 1, bytes[at]);
      filter |= bitsOf(bytes[at], crc);
    }
    return filter;
  }

  static int bitsOf(ByteBuffer element) {
    CRC32C crc = new CRC32C();
    crc.update(element.duplicate());
    return bitsOf(element.remaining(), crc);
  }

  private static int bitsOf(int length, CRC32C crc) {
    int hash = (int) Hash64.mix(length, crc.getValue());
    return 1 << (hash & 31) | 1 << (hash >>> 5 & 31) | 1 << (hash >>> 10 & 31);
  }

  static boolean passes(int filter, int bits) {
    return (filter & bits) == bits;
  }
}
