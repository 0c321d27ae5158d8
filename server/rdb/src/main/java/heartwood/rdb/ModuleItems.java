package heartwood.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads what a module has saved: integers, floats and strings, each after a tag, and then the tag
 * 0. So the data can be skipped from any item on. Confined to one thread.
 */
final class ModuleItems {
  private static final int END = 0;
  private static final int SIGNED = 1;
  private static final int UNSIGNED = 2;
  private static final int FLOAT = 3;
  private static final int DOUBLE = 4;
  private static final int STRING = 5;

  /** The items are intact, but not those that the reader expects. */
  static final class UnknownLayout extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final RdbInput input;

  /** The tag of the next item. */
  private long tag;

  ModuleItems(RdbInput input) throws RdbException {
    this.input = input;
    tag = input.number();
  }

  static void expect(boolean condition) {
    if (!condition) {
      throw new UnknownLayout();
    }
  }

  boolean isAtEnd() {
    return tag == END;
  }

  long integer() throws RdbException {
    expect(tag == SIGNED || tag == UNSIGNED);
    return advancePast(input.number());
  }

  double number() throws RdbException {
    expect(tag == DOUBLE);
    return advancePast(Double.longBitsToDouble(input.littleEndian(8)));
  }

  /** Has one char for each byte, without C's closing zero. */
  String string() throws RdbException {
    expect(tag == STRING);
    String string = advancePast(new String(input.string(), ISO_8859_1));
    return string.endsWith("\0") ? string.substring(0, string.length() - 1) : string;
  }

  /** A count, and so many strings. */
  List<String> strings() throws RdbException {
    List<String> strings = new ArrayList<>();
    for (long rest = integer(); rest != 0; rest--) {
      strings.add(string());
    }
    return strings;
  }

  private <T> T advancePast(T value) throws RdbException {
    tag = input.number();
    return value;
  }

  void skipNumbers() throws RdbException {
    while (tag != END && tag != STRING) {
      skip();
    }
  }

  void skipRest() throws RdbException {
    while (tag != END) {
      skip();
    }
  }

  private void skip() throws RdbException {
    if (tag == SIGNED || tag == UNSIGNED) {
      input.number();
    } else if (tag == FLOAT || tag == DOUBLE) {
      input.bigEndian(tag == FLOAT ? 4 : 8);
    } else if (tag == STRING) {
      input.skipString();
    } else {
      throw input.damaged("unknown module opcode " + tag);
    }
    tag = input.number();
  }
}
