package heartwood.server.keyspace;

/**
 * Decides how a collection loses many elements at once. It either deletes their rows, or copies the
 * remaining elements to a new object and leaves the old object to the sweep. Stateless.
 */
final class Remainder {
  /** A collection that loses no more elements than this always deletes their rows. */
  static final int MANY_ELEMENTS = 1000;

  private Remainder() {}

  /** Whether copying what is kept writes fewer rows than deleting what is removed. */
  static boolean isCheaperToCopy(long kept, long removed) {
    return removed > MANY_ELEMENTS && kept <= removed;
  }
}
