package heartwood.engine.keyspace.author;

import java.util.Arrays;

/** A short list of numbers, which is searched from end to end. Confined to one thread. */
final class IntList {
  private static final int[] EMPTY = {};

  private int[] values = EMPTY;
  private int size;

  int size() {
    return size;
  }

  int get(int position) {
    return values[position];
  }

  boolean contains(int value) {
    return positionOf(value) < size;
  }

  /** Returns false if it has the value already. */
  boolean add(int value) {
    if (contains(value)) {
      return false;
    }
    values = size < values.length ? values : Arrays.copyOf(values, 2 * size + 2);
    values[size++] = value;
    return true;
  }

  void remove(int value) {
    int position = positionOf(value);
    if (position < size) {
      values[position] = values[--size];
    }
  }

  void clear() {
    size = 0;
  }

  private int positionOf(int value) {
    int position = 0;
    while (position < size && values[position] != value) {
      position++;
    }
    return position;
  }
}
