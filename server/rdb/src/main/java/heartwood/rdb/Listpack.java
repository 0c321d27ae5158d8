package heartwood.rdb;

/**
 * Reads a listpack, the compact encoding of streams and, since Redis 7, of other types. Numbers are
 * little-endian.
 *
 * <pre>
 *   bytes 4 │ count 2 (FFFF: not stated) │ elements │ FF
 *
 *   element   0xxxxxxx                     an unsigned integer
 *             10LLLLLL │ bytes
 *             110xxxxx xxxxxxxx            a signed integer, high bits first
 *             1110LLLL LLLLLLLL │ bytes    high bits first
 *             F0 │ length 4 │ bytes
 *             F1 │ 2, F2 │ 3, F3 │ 4, F4 │ 8    a signed integer
 * </pre>
 *
 * Each element is followed by its length, for reading backwards: seven bits in each byte, the most
 * significant first. The high bit is set in all bytes but the first.
 */
final class Listpack extends PackedElements {
  static final int MANY = 0xffff;

  private final long count;

  Listpack(RdbInput input) throws RdbException {
    super(input.block("listpack"));
    block.requireOwnLength();
    count = block.unsigned(2);
  }

  @Override
  long statedCount() {
    return count == MANY ? NOT_STATED : count;
  }

  @Override
  byte[] decode() throws RdbException {
    int start = block.position();
    byte[] element = decode(block.unsignedByte());
    requireBackLength(block.position() - start);
    return element;
  }

  private byte[] decode(int first) throws RdbException {
    if (first < 0x80) {
      return block.digits(first);
    } else if (first < 0xc0) {
      return block.take(first & 0x3f);
    } else if (first < 0xe0) {
      return block.digits((first << 8 | block.unsignedByte()) << 19 >> 19);
    } else if (first < 0xf0) {
      return block.take((first & 0x0f) << 8 | block.unsignedByte());
    }
    return switch (first) {
      case 0xf0 -> block.take(block.unsigned(4));
      case 0xf1, 0xf2, 0xf3 -> block.digits(block.signed(first - 0xf1 + 2));
      case 0xf4 -> block.digits(block.signed(8));
      default -> throw block.damaged("has the unknown encoding " + first);
    };
  }

  /** The width is not checked, because Redis pads some lengths with a leading zero. */
  private void requireBackLength(int length) throws RdbException {
    long stated = block.unsignedByte();
    for (int i = 1; i < 5 && stated < length; i++) {
      stated = stated << 7 | (block.unsignedByte() ^ 0x80);
    }
    if (stated != length) {
      throw block.damaged("has an element with two different lengths");
    }
  }
}
