package heartwood.rdb;

/**
 * Reads an intset, the compact encoding of a set of integers. Numbers are little-endian.
 *
 * <pre>
 *   width 4 (2, 4 or 8) │ count 4 │ signed integers of that width
 * </pre>
 */
final class Intset extends PackedElements {
  private final long width;
  private final long count;

  Intset(RdbInput input) throws RdbException {
    super(input.block("intset"));
    width = block.unsigned(4);
    count = block.unsigned(4);
    if (width != 2 && width != 4 && width != 8) {
      throw block.damaged("has integers of " + width + " bytes (expected: 2, 4 or 8)");
    }
  }

  @Override
  long statedCount() {
    return count;
  }

  @Override
  boolean isAtEnd() {
    return block.remaining() == 0;
  }

  @Override
  byte[] decode() throws RdbException {
    return block.digits(block.signed((int) width));
  }
}
