package heartwood.engine.command.spec;

import java.util.Arrays;

/**
 * The arguments of a request that are keys. Reusable, to avoid a new list for each request. Not
 * thread-safe.
 */
public final class KeyPositions {
  private int[] positions = new int[8];
  private KeySpec[] specs = new KeySpec[8];
  private int count;

  public void clear() {
    count = 0;
  }

  public int count() {
    return count;
  }

  /**
   * The argument position of a key. Keys are numbered in the order in which the key specs find
   * them.
   */
  public int position(int key) {
    return positions[key];
  }

  /** The key spec that found the given key. */
  public KeySpec spec(int key) {
    return specs[key];
  }

  /** Shifts all positions, for a request that is part of another request. */
  public void shift(int arguments) {
    for (int i = 0; i < count; i++) {
      positions[i] += arguments;
    }
  }

  public void add(int position, KeySpec spec) {
    if (count == positions.length) {
      positions = Arrays.copyOf(positions, 2 * count);
      specs = Arrays.copyOf(specs, 2 * count);
    }
    positions[count] = position;
    specs[count] = spec;
    count++;
  }
}
