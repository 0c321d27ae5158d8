package heartwood.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Turns a document in CBOR (RFC 8949) into JSON text, without recursion. Confined to the thread of
 * its input.
 *
 * <pre>
 *   item   major type 3 bits │ argument, or its width, 5 bits │ argument 0 to 8, big-endian
 * </pre>
 *
 * It reads what RedisJSON writes: definite lengths, names that are text, and arrays of numbers as a
 * tag with little-endian bytes (RFC 8746). The text's parser checks UTF-8 and the depth.
 */
final class Cbor {
  private static final int UNSIGNED = 0;
  private static final int NEGATIVE = 1;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;

  /** RedisJSON's own tag for an array of bfloat16, the upper halves of floats. */
  private static final long BFLOAT_16 = 0x10000;

  private static final int MAX_TEXT_BYTES = 1 << 30;
  private static final int CONTAINER_BYTES = 48;

  /** The garbage that finding a float's digits leaves. It grows with the exponent. */
  private static final int FLOAT_BYTES = 96;

  /** An array or a map that has begun. A map has two items for each member. */
  private static final class Container {
    final boolean isMap;
    final long itemCount;
    long itemsRead;

    Container(boolean isMap, long itemCount) {
      this.isMap = isMap;
      this.itemCount = itemCount;
    }
  }

  private final Block block;
  private final MemoryLimit memory;
  private final ArrayDeque<Container> open = new ArrayDeque<>();
  private byte[] text = {};
  private int length;

  Cbor(Block block, MemoryLimit memory) {
    this.block = block;
    this.memory = memory;
  }

  byte[] toJson() throws RdbException {
    readItem(false);
    for (Container parent = open.peek(); parent != null; parent = open.peek()) {
      if (parent.itemsRead == parent.itemCount) {
        put(open.pop().isMap ? '}' : ']');
        continue;
      }
      boolean isName = parent.isMap && parent.itemsRead % 2 == 0;
      if (parent.itemsRead++ > 0) {
        put(parent.isMap && !isName ? ':' : ',');
      }
      readItem(isName);
    }
    if (block.remaining() > 0) {
      throw block.damaged("has bytes after its end");
    }
    memory.willAllocate((long) RdbInput.ARRAY_BYTES + length);
    return Arrays.copyOf(text, length);
  }

  private void readItem(boolean isName) throws RdbException {
    int head = block.unsignedByte();
    int major = head >> 5;
    long argument = argument(head);
    if (isName && major != TEXT) {
      throw block.damaged("has a name that is not text");
    }
    switch (major) {
      case UNSIGNED -> put(Long.toUnsignedString(argument));
      case NEGATIVE -> {
        if (argument < 0) {
          throw block.damaged("has an integer of more than 64 bits");
        }
        put(Long.toString(~argument));
      }
      case TEXT -> readText(requireRemaining(argument));
      case ARRAY, MAP -> {
        boolean isMap = major == MAP;
        memory.willAllocate(CONTAINER_BYTES);
        open.push(new Container(isMap, requireRemaining(argument) * (isMap ? 2 : 1)));
        put(isMap ? '{' : '[');
      }
      case TAG -> readTypedArray(argument);
      default -> readSimple(head, argument);
    }
  }

  private long argument(int head) throws RdbException {
    int low = head & 31;
    if (low > 27) {
      throw unknownItem(head);
    }
    if (low < 24) {
      return low;
    }
    int width = 1 << (low - 24);
    return Long.reverseBytes(block.unsigned(width)) >>> (64 - 8 * width);
  }

  private long requireRemaining(long count) throws RdbException {
    if (count < 0 || count > block.remaining()) {
      throw block.damaged("ends too early");
    }
    return count;
  }

  /** A float may be stored in fewer bits if that loses nothing, but it is a double. */
  private void readSimple(int head, long bits) throws RdbException {
    switch (head) {
      case 0xf4 -> put("false");
      case 0xf5 -> put("true");
      case 0xf6 -> put("null");
      case 0xf9 -> putFloat(ofHalf(bits), FloatType.FP64);
      case 0xfa -> putFloat(Float.intBitsToFloat((int) bits), FloatType.FP64);
      case 0xfb -> putFloat(Double.longBitsToDouble(bits), FloatType.FP64);
      default -> throw unknownItem(head);
    }
  }

  private RdbException unknownItem(int head) {
    return block.damaged("has the unknown item " + head);
  }

  private void readText(long byteCount) throws RdbException {
    put('"');
    for (long i = 0; i < byteCount; i++) {
      int next = block.unsignedByte();
      if (next < ' ') {
        put(next < 16 ? "\\u000" : "\\u001");
        put(Character.forDigit(next & 15, 16));
      } else {
        if (next == '"' || next == '\\') {
          put('\\');
        }
        put(next);
      }
    }
    put('"');
  }

  /** The bits of a standard tag are {@code 010 float signed little-endian width width}. */
  private void readTypedArray(long tag) throws RdbException {
    int width =
        switch (tag == (int) tag ? (int) tag : -1) {
          case 64, 72 -> 1;
          case 69, 77, 84, (int) BFLOAT_16 -> 2;
          case 70, 78, 85 -> 4;
          case 71, 79, 86 -> 8;
          default -> throw block.damaged("has the unknown tag " + Long.toUnsignedString(tag));
        };
    int head = block.unsignedByte();
    long byteCount = requireRemaining(argument(head));
    if (head >> 5 != BYTES || byteCount % width != 0) {
      throw block.damaged("has a typed array that is not a whole number of elements");
    }
    put('[');
    for (long done = 0; done < byteCount; done += width) {
      if (done > 0) {
        put(',');
      }
      readElement(tag, width);
    }
    put(']');
  }

  private void readElement(long tag, int width) throws RdbException {
    if (tag < 72) {
      put(Long.toUnsignedString(block.unsigned(width)));
    } else if (tag < 80) {
      put(Long.toString(block.signed(width)));
    } else if (width == 8) {
      putFloat(Double.longBitsToDouble(block.unsigned(8)), FloatType.FP64);
    } else if (tag == 84) {
      putFloat(ofHalf(block.unsigned(2)), FloatType.FP16);
    } else if (tag == BFLOAT_16) {
      putFloat(Float.intBitsToFloat((int) block.unsigned(2) << 16), FloatType.BF16);
    } else {
      putFloat(Float.intBitsToFloat((int) block.unsigned(4)), FloatType.FP32);
    }
  }

  /** IEEE 754 binary16: sign 1 bit, exponent 5, fraction 10. */
  private static double ofHalf(long bits) {
    int exponent = (int) (bits >> 10) & 31;
    double fraction = (double) (bits & 1023);
    double magnitude =
        exponent == 31
            ? Double.NaN
            : Math.scalb(exponent == 0 ? 2 * fraction : 1024 + fraction, exponent - 25);
    return bits >> 15 == 0 ? magnitude : -magnitude;
  }

  private void putFloat(double value, FloatType type) throws RdbException {
    if (!Double.isFinite(value)) {
      put("null");
      return;
    }
    memory.willAllocate(FLOAT_BYTES + (value == 0 ? 0 : 4L * Math.abs(Math.getExponent(value))));
    if (Math.copySign(1, value) < 0) {
      put('-');
    }
    put(type.text(Math.abs(value)));
  }

  private void put(String ascii) throws RdbException {
    for (byte each : ascii.getBytes(US_ASCII)) {
      put(each);
    }
  }

  private void put(int oneByte) throws RdbException {
    if (length == text.length) {
      if (length == MAX_TEXT_BYTES) {
        throw block.damaged("is longer than 1 GiB as text");
      }
      int capacity = Math.max(64, 2 * length);
      memory.willAllocate((long) RdbInput.ARRAY_BYTES + capacity);
      text = Arrays.copyOf(text, capacity);
    }
    text[length++] = (byte) oneByte;
  }
}
