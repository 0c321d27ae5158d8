package heartwood.storage.version;

/**
 * Sizes the arrays of an overlay, except its hash index, whose size must be a power of two. They
 * count towards its limit, so doubling a large one would fill the overlay at once, before the
 * running checkpoint can hurry. Stateless.
 */
final class ArrayGrowth {
  static final int FIRST_LENGTH = 16;

  private ArrayGrowth() {}

  /** The length of an array that has room for this many elements, and some more. */
  static int lengthFor(int count) {
    return count + Math.max(FIRST_LENGTH, count / 4);
  }

  /** An array to reuse, with undefined contents. It is a smaller one if most of it was unused. */
  static long[] forReuse(long[] array, int used) {
    return array.length > 2 * lengthFor(used) ? new long[lengthFor(used)] : array;
  }
}
