package heartwood.engine.command;

import heartwood.resp.Request;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A command's name and arguments as slices of one byte array, in the format of the log entry.
 * Reusable and not thread-safe; what {@link #slice} returns shares the array.
 *
 * <pre>
 *   varint count | count × varint length | the arguments' bytes, one after the other
 * </pre>
 *
 * A varint has seven bits in each byte, the least significant first. The high bit is set in all
 * bytes but the last.
 */
public final class Arguments implements Request {
  private static final int MAX_VARINT_BYTES = 5;

  private static final int MAX_KEPT_OFFSETS = 1024;
  private static final byte[] NO_BYTES = {};

  private byte[] bytes = NO_BYTES;
  private int count;
  private int[] offsets = new int[8];
  private int end;
  private long parsingSteps;

  /** An upper limit for the bytes that a request takes in this format. */
  public static long maxEncodedBytes(Request request) {
    long size = MAX_VARINT_BYTES * (request.count() + 1L);
    for (int i = 0; i < request.count(); i++) {
      size += request.length(i);
    }
    return size;
  }

  /** The exact number of bytes that a request takes in this format. */
  public static long encodedBytes(Request request) {
    long size = varintBytes(request.count());
    for (int i = 0; i < request.count(); i++) {
      size += varintBytes(request.length(i)) + (long) request.length(i);
    }
    return size;
  }

  /** Writes a request at an offset and returns the offset after it. */
  public static int encode(Request request, byte[] target, int offset) {
    int count = request.count();
    int position = Varint.put(target, offset, count);
    for (int i = 0; i < count; i++) {
      position = Varint.put(target, position, request.length(i));
    }
    for (int i = 0; i < count; i++) {
      request.copyTo(i, target, position);
      position += request.length(i);
    }
    return position;
  }

  /** Counts the work of parsing a number. A script pays for it, because it can repeat the call. */
  public void addParsingSteps(long steps) {
    parsingSteps += steps;
  }

  /** The sum since this object was created. */
  public long parsingSteps() {
    return parsingSteps;
  }

  /** The request itself if it has this format, otherwise a copy. */
  public static Arguments from(Request request) {
    return request instanceof Arguments decoded ? decoded : copyOf(request);
  }

  public static Arguments copyOf(Request request) {
    byte[] bytes = new byte[Math.toIntExact(encodedBytes(request))];
    encode(request, bytes, 0);
    Arguments copy = new Arguments();
    copy.decode(bytes, 0);
    return copy;
  }

  /** Arguments that the node itself creates. */
  public static Arguments of(byte[]... arguments) {
    int size = MAX_VARINT_BYTES * (arguments.length + 1);
    for (byte[] argument : arguments) {
      size += argument.length;
    }
    byte[] target = new byte[size];
    int position = Varint.put(target, 0, arguments.length);
    for (byte[] argument : arguments) {
      position = Varint.put(target, position, argument.length);
    }
    for (byte[] argument : arguments) {
      System.arraycopy(argument, 0, target, position, argument.length);
      position += argument.length;
    }
    Arguments result = new Arguments();
    result.decode(target, 0);
    return result;
  }

  public static Arguments of(String... arguments) {
    byte[][] bytes = new byte[arguments.length][];
    for (int i = 0; i < arguments.length; i++) {
      bytes[i] = arguments[i].getBytes(StandardCharsets.UTF_8);
    }
    return of(bytes);
  }

  /** Arguments of the first {@code count} lengths. The caller fills them in {@link #array()}. */
  public static Arguments allocate(int[] lengths, int count) {
    int size = varintBytes(count);
    for (int i = 0; i < count; i++) {
      size += varintBytes(lengths[i]) + lengths[i];
    }
    byte[] target = new byte[size];
    int position = Varint.put(target, 0, count);
    for (int i = 0; i < count; i++) {
      position = Varint.put(target, position, lengths[i]);
    }
    Arguments result = new Arguments();
    result.decode(target, 0);
    return result;
  }

  /** A copy of one argument of a request. */
  public static byte[] bytesOf(Request request, int argument) {
    byte[] bytes = new byte[request.length(argument)];
    request.copyTo(argument, bytes, 0);
    return bytes;
  }

  /** A view of the encoded arguments at an offset. */
  public static Arguments at(byte[] source, int offset) {
    Arguments view = new Arguments();
    view.decode(source, offset);
    return view;
  }

  /** Reads encoded arguments at an offset and returns the offset after them. */
  public int decode(byte[] source, int offset) {
    bytes = source;
    int position = offset;
    int value = source[position++];
    if (value < 0) {
      value = longVarint(source, position - 1);
      position += varintBytes(value) - 1;
    }
    count = value;
    if (offsets.length <= count) {
      offsets = new int[Math.max(count + 1, offsets.length * 2)];
    }
    for (int i = 0; i < count; i++) {
      int length = source[position++];
      if (length < 0) {
        length = longVarint(source, position - 1);
        position += varintBytes(length) - 1;
      }
      offsets[i] = length;
    }
    for (int i = 0; i < count; i++) {
      int length = offsets[i];
      offsets[i] = position;
      position += length;
    }
    offsets[count] = position;
    end = position;
    return end;
  }

  /** Forgets the arguments, so that a reused object does not keep a large request in memory. */
  public void clear() {
    bytes = NO_BYTES;
    count = 0;
    if (offsets.length > MAX_KEPT_OFFSETS) {
      offsets = new int[MAX_KEPT_OFFSETS];
    }
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public int length(int argument) {
    return offsets[argument + 1] - offsets[argument];
  }

  @Override
  public byte byteAt(int argument, int position) {
    return bytes[offsets[argument] + position];
  }

  @Override
  public void copyTo(int argument, byte[] target, int offset) {
    System.arraycopy(bytes, offsets[argument], target, offset, length(argument));
  }

  /** A view of some arguments, as a command of their own. */
  public Arguments part(int first, int partCount) {
    Arguments part = new Arguments();
    part.bytes = bytes;
    part.count = partCount;
    part.offsets = Arrays.copyOfRange(offsets, first, first + partCount + 1);
    part.end = offsets[first + partCount];
    return part;
  }

  /** The array that contains all arguments. Callers must not change it. */
  public byte[] array() {
    return bytes;
  }

  /** The position in {@link #array()} where an argument begins. */
  public int offset(int argument) {
    return offsets[argument];
  }

  /** A copy of an argument. */
  public byte[] bytes(int argument) {
    return Arrays.copyOfRange(bytes, offsets[argument], offsets[argument + 1]);
  }

  /** A view of an argument. */
  public ByteBuffer slice(int argument) {
    return ByteBuffer.wrap(bytes, offsets[argument], length(argument)).slice();
  }

  /** An argument as UTF-8 text: for names and options, not for data. */
  public String text(int argument) {
    return new String(bytes, offsets[argument], length(argument), StandardCharsets.UTF_8);
  }

  /** Whether an argument equals an ASCII word, ignoring case. The word is given in lower case. */
  public boolean is(int argument, String lowerCaseWord) {
    if (length(argument) != lowerCaseWord.length()) {
      return false;
    }
    int offset = offsets[argument];
    for (int i = 0; i < lowerCaseWord.length(); i++) {
      int letter = bytes[offset + i];
      if (letter >= 'A' && letter <= 'Z') {
        letter += 'a' - 'A';
      }
      if (letter != lowerCaseWord.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** The constant that an argument names, ignoring case, or null. Names must be in upper case. */
  public <E extends Enum<E>> @Nullable E constant(int argument, E[] constants) {
    for (E constant : constants) {
      String name = constant.name();
      boolean isEqual = name.length() == length(argument);
      for (int i = 0; isEqual && i < name.length(); i++) {
        int letter = byteAt(argument, i);
        isEqual = name.charAt(i) == (letter >= 'a' && letter <= 'z' ? letter - 'a' + 'A' : letter);
      }
      if (isEqual) {
        return constant;
      }
    }
    return null;
  }

  private static int longVarint(byte[] source, int offset) {
    if (Varint.end(source, offset, offset + MAX_VARINT_BYTES) < 0) {
      throw new IllegalArgumentException("varint at offset " + offset + ": over 5 bytes");
    }
    return (int) Varint.get(source, offset);
  }

  private static int varintBytes(int value) {
    return Varint.length(Integer.toUnsignedLong(value));
  }

  /** Passes a copy of each argument from one on to an action, and counts where it returns true. */
  public long countFrom(int first, Predicate<byte[]> action) {
    long hits = 0;
    for (int i = first; i < count; i++) {
      hits += action.test(bytes(i)) ? 1 : 0;
    }
    return hits;
  }
}
