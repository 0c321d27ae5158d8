package heartwood.server.types.string.hyperloglog;

import heartwood.server.command.CommandException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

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

  private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / 8;

  /** The largest valid size. The sparse encoding needs at most one two-byte run per register. */
  static final int MAX_BYTES = HEADER_BYTES + 2 * REGISTERS;

  private static final int ENCODING_AT = 4;
  private static final int DENSE = 0;
  private static final int SPARSE = 1;
  private static final int ESTIMATE_AT = 8;
  private static final int OUT_OF_DATE = 0x80;

  private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};

  private byte[] bytes;

  private HyperLogLog(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Creates an empty HyperLogLog. */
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
    if (!hasValidHeader(bytes)) {
      throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
    }
    return new HyperLogLog(bytes);
  }

  static boolean hasValidHeader(byte[] bytes) {
    return bytes.length >= HEADER_BYTES
        && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        && (bytes[ENCODING_AT] == SPARSE
            || (bytes[ENCODING_AT] == DENSE && bytes.length == DENSE_BYTES));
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

  /** Adds an element. Returns whether that has changed a register. */
  boolean add(byte[] element) {
    long hash = ElementHash.of(element);
    int register = (int) hash & (REGISTERS - 1);
    long rest = (hash >>> (Long.SIZE - HASH_BITS)) | (1L << HASH_BITS);
    return raise(register, 1 + Long.numberOfTrailingZeros(rest));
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
      makeDense();
    }
    boolean isLower = dense(register) < value;
    if (isLower) {
      setDense(register, value);
    }
    return isLower;
  }

  void makeDense() {
    if (isDense()) {
      return;
    }
    byte[] registers = new byte[REGISTERS];
    addTo(registers);
    bytes = Arrays.copyOf(Arrays.copyOf(bytes, HEADER_BYTES), DENSE_BYTES);
    bytes[ENCODING_AT] = DENSE;
    for (int i = 0; i < REGISTERS; i++) {
      setDense(i, registers[i]);
    }
  }

  private int dense(int register) {
    int bit = register * REGISTER_BITS;
    int at = HEADER_BYTES + bit / 8;
    int next = at + 1 < bytes.length ? bytes[at + 1] & 0xff : 0;
    return (((next << 8) | (bytes[at] & 0xff)) >>> (bit % 8)) & MAX_REGISTER;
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
    int at = HEADER_BYTES;
    for (int i = 0; i < REGISTERS; i += 4) { // Four registers are packed into three bytes.
      int bits =
          (bytes[at] & 0xff) | ((bytes[at + 1] & 0xff) << 8) | ((bytes[at + 2] & 0xff) << 16);
      for (int j = i; j < i + 4; j++) {
        registers[j] = (byte) Math.max(registers[j], bits & MAX_REGISTER);
        bits >>>= REGISTER_BITS;
      }
      at += 3;
    }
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
    return CardinalityEstimate.ofCounts(isDense() ? denseCounts() : SparseRegisters.counts(bytes));
  }

  /** How many registers have each value. */
  private int[] denseCounts() {
    // Neighbours are often equal. With a table for each of four, no increment waits for the last.
    int[] tables = new int[4 * VALUES];
    ByteBuffer words = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    for (int at = HEADER_BYTES; at < DENSE_BYTES; at += 3) {
      int bits = words.getInt(at - 1) >>> Byte.SIZE;
      tables[bits & MAX_REGISTER]++;
      tables[VALUES + ((bits >>> REGISTER_BITS) & MAX_REGISTER)]++;
      tables[2 * VALUES + ((bits >>> (2 * REGISTER_BITS)) & MAX_REGISTER)]++;
      tables[3 * VALUES + (bits >>> (3 * REGISTER_BITS))]++;
    }
    int[] counts = new int[VALUES];
    for (int i = 0; i < tables.length; i++) {
      counts[i % VALUES] += tables[i];
    }
    return counts;
  }

  /** Marks the stored estimate as out of date. */
  void expireEstimate() {
    bytes[ESTIMATE_AT + 7] |= (byte) OUT_OF_DATE;
  }
}
