package heartwood.engine.types.string.hyperloglog;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The registers of a small {@link HyperLogLog}, run-length encoded after its header. Stateless.
 *
 * <pre>
 *   00xxxxxx            x + 1 registers are 0
 *   01xxxxxx yyyyyyyy   256 x + y + 1 registers are 0
 *   1vvvvvxx            x + 1 registers are v + 1
 * </pre>
 *
 * <p>The same registers can be written as different runs. Updates choose the runs as Redis does, so
 * that the same commands produce the same bytes.
 */
final class SparseRegisters {
  /** Redis' hll-sparse-max-bytes, with the header. */
  private static final int MAX_BYTES = 3000;

  private static final int MAX_VALUE = 32;
  private static final int MAX_EQUAL_VALUES = 4;
  private static final int MAX_SHORT_ZEROES = 64;

  /** The number of runs around a change that are checked for merging. */
  private static final int RUNS_TO_JOIN = 5;

  private SparseRegisters() {}

  /** Appends registers that are all 0 to a header. */
  static byte[] appendZeroes(byte[] header) {
    return replaced(header, header.length, header.length, run(0, HyperLogLog.REGISTERS));
  }

  // One run, at a position.

  private static boolean isValue(byte[] bytes, int at) {
    return bytes[at] < 0;
  }

  private static int runBytes(byte[] bytes, int at) {
    return (bytes[at] & 0xc0) == 0x40 ? 2 : 1;
  }

  private static int value(byte[] bytes, int at) {
    return isValue(bytes, at) ? ((bytes[at] >> 2) & 31) + 1 : 0;
  }

  private static int length(byte[] bytes, int at) {
    if (isValue(bytes, at)) {
      return (bytes[at] & 3) + 1;
    }
    if (runBytes(bytes, at) == 1) {
      return bytes[at] + 1;
    }
    if (at + 1 == bytes.length) {
      throw HyperLogLog.corrupted();
    }
    return (((bytes[at] & 63) << 8) | (bytes[at + 1] & 0xff)) + 1;
  }

  /** The bytes of a run, or none if its length is 0. */
  private static byte[] run(int value, int length) {
    if (length == 0) {
      return new byte[0];
    } else if (value > 0) {
      return new byte[] {(byte) (0x80 | ((value - 1) << 2) | (length - 1))};
    } else if (length <= MAX_SHORT_ZEROES) {
      return new byte[] {(byte) (length - 1)};
    }
    return new byte[] {(byte) (0x40 | ((length - 1) >> 8)), (byte) (length - 1)};
  }

  // All runs.

  /** Merges a sparse HyperLogLog into {@code registers}, keeping the maximum of each register. */
  static void addTo(byte[] registers, byte[] bytes) {
    forEachRun(
        bytes,
        (value, from, to) -> {
          for (int i = from; i < to && value > 0; i++) {
            registers[i] = (byte) Math.max(registers[i], value);
          }
        });
  }

  /** How many registers have each value. */
  static int[] counts(byte[] bytes) {
    int[] counts = new int[HyperLogLog.VALUES];
    forEachRun(bytes, (value, from, to) -> counts[value] += to - from);
    return counts;
  }

  interface RunVisitor {
    void run(int value, int fromRegister, int toRegister);
  }

  static void forEachRun(byte[] bytes, RunVisitor visitor) {
    int register = 0;
    for (int at = HyperLogLog.HEADER_BYTES; at < bytes.length; at += runBytes(bytes, at)) {
      int end = register + length(bytes, at);
      if (end > HyperLogLog.REGISTERS) {
        throw HyperLogLog.corrupted();
      }
      visitor.run(value(bytes, at), register, end);
      register = end;
    }
    if (register != HyperLogLog.REGISTERS) {
      throw HyperLogLog.corrupted();
    }
  }

  /**
   * Raises a register to {@code value} if it is lower. Returns the changed bytes; the same array if
   * nothing changes; or null if the HyperLogLog must become dense.
   */
  static byte @Nullable [] raise(byte[] bytes, int register, int value) {
    if (value > MAX_VALUE) {
      return null;
    }
    int first = 0;
    int previous = HyperLogLog.HEADER_BYTES;
    int at = previous;
    while (at < bytes.length && first + length(bytes, at) <= register) {
      first += length(bytes, at);
      previous = at;
      at += runBytes(bytes, at);
    }
    if (at >= bytes.length) {
      throw HyperLogLog.corrupted();
    }
    int former = value(bytes, at);
    if (former >= value) {
      return bytes;
    }
    ByteArrayOutputStream runs = new ByteArrayOutputStream();
    runs.writeBytes(run(former, register - first));
    runs.writeBytes(run(value, 1));
    runs.writeBytes(run(former, first + length(bytes, at) - register - 1));
    int more = runs.size() - runBytes(bytes, at);
    if (more > 0 && bytes.length + more > MAX_BYTES) {
      return null;
    }
    return joined(replaced(bytes, at, at + runBytes(bytes, at), runs.toByteArray()), previous);
  }

  private static byte[] replaced(byte[] bytes, int from, int to, byte[] runs) {
    byte[] changed = Arrays.copyOf(bytes, bytes.length + runs.length - (to - from));
    System.arraycopy(runs, 0, changed, from, runs.length);
    System.arraycopy(bytes, to, changed, from + runs.length, bytes.length - to);
    return changed;
  }

  /** Joins runs of the same value where one run has room for both. */
  private static byte[] joined(byte[] bytes, int from) {
    byte[] joined = bytes;
    int at = from;
    for (int i = 0; i < RUNS_TO_JOIN && at < joined.length; i++) {
      int next = at + runBytes(joined, at);
      int value = value(joined, at);
      if (value > 0 && next < joined.length && value == value(joined, next)) {
        int length = length(joined, at) + length(joined, next);
        if (length <= MAX_EQUAL_VALUES) {
          joined = replaced(joined, at, next + 1, run(value, length));
          continue; // It may be joined with the next one too.
        }
      }
      at = next;
    }
    return joined;
  }
}
