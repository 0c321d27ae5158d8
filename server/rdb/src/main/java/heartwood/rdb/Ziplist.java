package heartwood.rdb;

/**
 * Reads a ziplist, the compact encoding of Redis 2.6 to 6.2. Numbers are little-endian, except for
 * the lengths of strings.
 *
 * <pre>
 *   bytes 4 │ offset of the last element 4 │ count 2 (FFFF: not stated) │ elements │ FF
 *
 *   element   bytes of the previous element: 1, or FE │ 4
 *             00LLLLLL, or 01LLLLLL LLLLLLLL, or 80 │ length 4; then the bytes
 *             FE │ 1, C0 │ 2, F0 │ 3, D0 │ 4, E0 │ 8    a signed integer
 *             F1 to FD                                  the integers 0 to 12
 * </pre>
 */
final class Ziplist extends PackedElements {
  private static final int MANY = 0xffff;
  private static final int LONG_PREVIOUS = 0xfe;

  private final long count;
  private int previousBytes;

  Ziplist(RdbInput input) throws RdbException {
    super(input.block("ziplist"));
    block.requireOwnLength();
    block.skip(4);
    count = block.unsigned(2);
  }

  @Override
  long statedCount() {
    return count == MANY ? NOT_STATED : count;
  }

  @Override
  byte[] decode() throws RdbException {
    int start = block.position();
    int first = block.unsignedByte();
    if ((first == LONG_PREVIOUS ? block.unsigned(4) : first) != previousBytes) {
      throw block.damaged("has an element with two different lengths");
    }
    byte[] element = decode(block.unsignedByte());
    previousBytes = block.position() - start;
    return element;
  }

  private byte[] decode(int first) throws RdbException {
    if (first < 0x40) {
      return block.take(first);
    } else if (first < 0x80) {
      return block.take((first & 0x3f) << 8 | block.unsignedByte());
    } else if (first < 0xc0) {
      return block.take(Long.reverseBytes(block.unsigned(4)) >>> 32);
    } else if (first >= 0xf1 && first <= 0xfd) {
      return block.digits(first - 0xf1);
    }
    int byteCount =
        switch (first) {
          case 0xfe -> 1;
          case 0xc0 -> 2;
          case 0xf0 -> 3;
          case 0xd0 -> 4;
          case 0xe0 -> 8;
          default -> throw block.damaged("has the unknown encoding " + first);
        };
    return block.digits(block.signed(byteCount));
  }
}
