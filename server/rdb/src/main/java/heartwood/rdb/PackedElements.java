package heartwood.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** The elements of a {@link Block}, in one of Redis' compact encodings. Confined to one thread. */
public abstract class PackedElements {
  /** The count of a block that does not state how many elements it has. */
  static final long NOT_STATED = -1;

  private static final int MAX_DIGITS = 20;

  final Block block;
  private long readCount;

  PackedElements(Block block) {
    this.block = block;
  }

  abstract long statedCount();

  boolean isAtEnd() throws RdbException {
    return block.isAtEnd();
  }

  /** Reads an element. An integer is returned as its digits. */
  abstract byte[] decode() throws RdbException;

  final boolean hasNext() throws RdbException {
    if (!isAtEnd()) {
      return true;
    }
    if (statedCount() != NOT_STATED && statedCount() != readCount) {
      throw block.damaged("states " + statedCount() + " elements, but has " + readCount);
    }
    return false;
  }

  public final byte[] next() throws RdbException {
    if (!hasNext()) {
      throw block.damaged("has too few elements");
    }
    readCount++;
    return decode();
  }

  final long nextLong() throws RdbException {
    byte[] digits = next();
    try {
      return Long.parseLong(digits.length > MAX_DIGITS ? "" : new String(digits, US_ASCII));
    } catch (NumberFormatException e) {
      throw block.damaged("has text in the place of an integer");
    }
  }
}
