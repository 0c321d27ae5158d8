package heartwood.rdb;

/**
 * Reads a zipmap, the compact encoding of hashes before Redis 2.6. Fields and values alternate.
 *
 * <pre>
 *   pairs 1 (FE: not stated) │ pairs │ FF
 *
 *   pair     length │ field │ length │ unused bytes 1 │ value │ the unused bytes
 *   length   1 byte, or FE │ 4 bytes, little-endian
 * </pre>
 */
final class Zipmap extends PackedElements {
  private static final int BIG = 0xfe;

  private final int pairCount;
  private boolean isAtValue;

  Zipmap(RdbInput input) throws RdbException {
    super(input.block("zipmap"));
    pairCount = block.unsignedByte();
  }

  @Override
  long statedCount() {
    return pairCount >= BIG ? NOT_STATED : 2L * pairCount;
  }

  @Override
  byte[] decode() throws RdbException {
    int first = block.unsignedByte();
    long length = first == BIG ? block.unsigned(4) : first;
    int unusedBytes = isAtValue ? block.unsignedByte() : 0;
    byte[] element = block.take(length);
    block.skip(unusedBytes);
    isAtValue = !isAtValue;
    return element;
  }
}
