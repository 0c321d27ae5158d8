package heartwood.engine.types.string.hyperloglog;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * A HyperLogLog, which estimates how many different elements it was given. It uses the same byte
 * format as Redis. Confined to one command.
 *
 * <pre>
 *   offset  bytes
 *   0       4      HYLL
 *   4       1      encoding: 0 dense, 1 sparse
 *   5       3      0
 *   8       8      the last estimate, little endian; the highest bit says that it is out of date
 *   16      12288  dense: register n in the bits from 6n on, the lowest bit of a byte first
 *   16      rest   sparse: see {@link SparseRegisters}
 * </pre>
 *
 * <p>Each element belongs to one of 16384 registers, by the lowest bits of its hash. The register
 * has the longest run of zero bits in the rest of such a hash, plus 1 (Flajolet et al.,
 * "HyperLogLog", 2007).
 */
final class HyperLogLog {
  static final int REGISTERS = 1 << 14;

  /**
   * The number of hash bits left after the register is chosen. A register's value is at most this
   * plus 1.
   */
  static final int HASH_BITS = 50;

  static final int HEADER_BYTES = 16;

  private static final int REGISTER_BITS = 6;
  private static final int MAX_REGISTER = 63;

  /** The number of values that a register can have. */
  static final int VALUES = MAX_REGISTER + 1;

  static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / 8;

  /** The largest valid size. The sparse encoding needs at most one two-byte run per register. */
  static final int MAX_BYTES = HEADER_BYTES + 2 * REGISTERS;

  private static final int ENCODING_AT = 4;
  private static final int DENSE = 0;
  private static final int SPARSE = 1;
  private static final int ESTIMATE_AT = 8;
  private static final int OUT_OF_DATE = 0x80;

  private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

  // Eight registers move between 48 packed bits and eight bytes: by fours, by twos, and singly.
  private static final long FOURS = 0x0000_0000_00ff_ffffL;
  private static final long TWOS = 0x0000_0fff_0000_0fffL;
  private static final long ONES = 0x003f_003f_003f_003fL;
  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

  /** The highest bit of each of eight packed registers. */
  private static final long TOP_BITS = 0x8208_2082_0820L;

  private byte[] bytes;

  private HyperLogLog(byte[] bytes) {
    this.bytes = bytes;
  }

  static HyperLogLog empty() {
    byte[] header = Arrays.copyOf(MAGIC, HEADER_BYTES);
    header[ENCODING_AT] = SPARSE;
    return new HyperLogLog(SparseRegisters.appendZeroes(header));
  }

  /**
   * Reads a HyperLogLog that is stored as a string.
   *
   * @param bytes the stored bytes; the new object takes ownership of them
   */
  static HyperLogLog of(byte[] bytes) {
    Errors.require(hasValidHeader(bytes), "WRONGTYPE Key is not a valid HyperLogLog string value.");
    return new HyperLogLog(bytes);
  }

  static boolean hasValidHeader(byte[] bytes) {
    return bytes.length >= HEADER_BYTES
        && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        && (bytes[ENCODING_AT] == SPARSE
            || (bytes[ENCODING_AT] == DENSE && bytes.length == DENSE_BYTES));
  }

  /** Whether a string of {@link #DENSE_BYTES} has the header of the dense encoding. */
  static boolean hasDenseHeader(IntUnaryOperator stored) {
    for (int i = 0; i < MAGIC.length; i++) {
      if (stored.applyAsInt(i) != MAGIC[i]) {
        return false;
      }
    }
    return stored.applyAsInt(ENCODING_AT) == DENSE;
  }

  /** Whether an element's hash would change a dense HyperLogLog. Reads only its register. */
  static boolean isChangedBy(long hash, IntUnaryOperator stored) {
    return dense(registerOf(hash), stored) < valueOf(hash);
  }

  static CommandException corrupted() {
    return new CommandException("INVALIDOBJ Corrupted HLL object detected");
  }

  /** The bytes to store. Callers must not change them. */
  byte[] bytes() {
    return bytes;
  }

  boolean isDense() {
    return bytes[ENCODING_AT] == DENSE;
  }

  /** Adds an element by its hash. Returns whether that has changed a register. */
  boolean add(long hash) {
    return raise(registerOf(hash), valueOf(hash));
  }

  private static int registerOf(long hash) {
    return (int) hash & (REGISTERS - 1);
  }

  private static int valueOf(long hash) {
    long rest = (hash >>> (Long.SIZE - HASH_BITS)) | (1L << HASH_BITS);
    return 1 + Long.numberOfTrailingZeros(rest);
  }

  /** Raises a register to {@code value} if it is lower. Returns whether the register changed. */
  boolean raise(int register, int value) {
    if (!isDense()) {
      byte[] raised = SparseRegisters.raise(bytes, register, value);
      if (raised != null) {
        boolean isChanged = raised != bytes;
        bytes = raised;
        return isChanged;
      }
      makeDense(registers());
    }
    boolean isLower = dense(register, at -> bytes[at] & 0xff) < value;
    if (isLower) {
      setDense(register, value);
    }
    return isLower;
  }

  /** Replaces all registers, in the dense encoding. */
  void makeDense(byte[] registers) {
    byte[] dense = isDense() ? bytes : Arrays.copyOf(bytes, DENSE_BYTES);
    dense[ENCODING_AT] = DENSE;
    for (int i = 0; i < REGISTERS / Long.BYTES; i++) {
      long bits = (long) LONG.get(registers, Long.BYTES * i);
      bits = (bits & ONES) | ((bits >>> 8) & ONES) << 6;
      bits = (bits & TWOS) | ((bits >>> 16) & TWOS) << 12;
      bits = (bits & FOURS) | (bits >>> 32) << 24;
      putEight(dense, HEADER_BYTES + REGISTER_BITS * i, bits);
    }
    bytes = dense;
  }

  private static void putEight(byte[] dense, int at, long packed) {
    INT.set(dense, at, (int) packed);
    SHORT.set(dense, at + Integer.BYTES, (short) (packed >>> Integer.SIZE));
  }

  /** Raises the registers of this dense HyperLogLog to those of another one. */
  void addAll(HyperLogLog other) {
    if (other.isDense()) {
      addDense(bytes, other.bytes);
      return;
    }
    SparseRegisters.forEachRun(
        other.bytes,
        (value, from, to) -> {
          for (int i = from; i < to && value > 0; i++) {
            raise(i, value);
          }
        });
  }

  private static void addDense(byte[] own, byte[] other) {
    int last = DENSE_BYTES - REGISTER_BITS;
    for (int at = HEADER_BYTES; at < last; at += REGISTER_BITS) {
      raiseEight(own, at, (long) LONG.get(own, at), (long) LONG.get(other, at));
    }
    // The last word begins two bytes early, so that it ends with the array.
    raiseEight(
        own, last, (long) LONG.get(own, last - 2) >>> 16, (long) LONG.get(other, last - 2) >>> 16);
  }

  /** Compares eight packed registers at once: by their top bits, or else by their lower five. */
  private static void raiseEight(byte[] dense, int at, long own, long other) {
    long lowerFive = (own | TOP_BITS) - (other & ~TOP_BITS);
    long different = own ^ other;
    long below = ((different & other) | ~(different | lowerFive)) & TOP_BITS;
    if (below != 0) {
      putEight(dense, at, own ^ (different & ((below << 1) - (below >>> (REGISTER_BITS - 1)))));
    }
  }

  /** A copy of the registers, each in one byte. */
  byte[] registers() {
    byte[] registers = new byte[REGISTERS];
    addTo(registers);
    return registers;
  }

  private static int dense(int register, IntUnaryOperator stored) {
    int bit = register * REGISTER_BITS;
    int at = HEADER_BYTES + bit / 8;
    int next = at + 1 < DENSE_BYTES ? stored.applyAsInt(at + 1) : 0;
    return (((next << 8) | stored.applyAsInt(at)) >>> (bit % 8)) & MAX_REGISTER;
  }

  private void setDense(int register, int value) {
    int bit = register * REGISTER_BITS;
    int at = HEADER_BYTES + bit / 8;
    int mask = MAX_REGISTER << (bit % 8);
    int shifted = value << (bit % 8);
    bytes[at] = (byte) ((bytes[at] & ~mask) | shifted);
    if (mask > 0xff) {
      bytes[at + 1] = (byte) ((bytes[at + 1] & ~(mask >>> 8)) | (shifted >>> 8));
    }
  }

  /** Merges this HyperLogLog into {@code registers}, keeping the maximum of each register. */
  void addTo(byte[] registers) {
    if (!isDense()) {
      SparseRegisters.addTo(registers, bytes);
      return;
    }
    byte[] dense = bytes;
    for (int i = 0; i < REGISTERS / Long.BYTES; i++) {
      // The word begins two bytes early, so that the last one ends with the array.
      long own = (long) LONG.get(dense, HEADER_BYTES - 2 + REGISTER_BITS * i) >>> 16;
      own = (own & FOURS) | (own >>> 24) << 32;
      own = (own & TWOS) | ((own >>> 12) & TWOS) << 16;
      own = (own & ONES) | ((own >>> 6) & ONES) << 8;
      LONG.set(
          registers, Long.BYTES * i, maxOfBytes(own, (long) LONG.get(registers, Long.BYTES * i)));
    }
  }

  /** The greater byte in each of eight places. All bytes must be below 128. */
  private static long maxOfBytes(long a, long b) {
    long difference = (a | HIGH_BITS) - b;
    long notBelow = difference & HIGH_BITS;
    return b + (difference & (notBelow - (notBelow >>> 7)));
  }

  /** The estimate that is stored, or else a new one. */
  long estimate() {
    if ((bytes[ESTIMATE_AT + 7] & OUT_OF_DATE) == 0) {
      long stored = 0;
      for (int i = 7; i >= 0; i--) {
        stored = (stored << 8) | (bytes[ESTIMATE_AT + i] & 0xff);
      }
      return stored;
    }
    return isDense()
        ? CardinalityEstimate.of(registers())
        : CardinalityEstimate.ofCounts(SparseRegisters.counts(bytes));
  }

  /** Marks the stored estimate as out of date. */
  void expireEstimate() {
    bytes[ESTIMATE_AT + 7] |= (byte) OUT_OF_DATE;
  }
}
