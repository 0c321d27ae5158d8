package heartwood.simulation;

import java.util.Arrays;

/** The operations that wrote a register, each with its index. Confined to the simulation. */
final class RegisterVersions {
  private long[] indexes = new long[64];
  private long[] operationIds = new long[64];
  private int count;

  /** Adds a write that is later than all others. */
  void add(long index, long operationId) {
    if (count == indexes.length) {
      indexes = Arrays.copyOf(indexes, count * 2);
      operationIds = Arrays.copyOf(operationIds, count * 2);
    }
    indexes[count] = index;
    operationIds[count++] = operationId;
  }

  /** The id of the last operation that wrote the register up to an index; 0 if there was none. */
  long at(long index) {
    int found = Arrays.binarySearch(indexes, 0, count, index);
    int place = found >= 0 ? found : -found - 2;
    return place < 0 ? 0 : operationIds[place];
  }
}
