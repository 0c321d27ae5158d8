package heartwood.engine.keyspace.collection;

/**
 * Decides how a collection loses many elements at once. It either deletes their rows, or copies the
 * remaining elements to a new object and leaves the old object to the sweep. Stateless.
 */
public final class BulkRemoval {
  /** A collection that loses no more elements than this always deletes their rows. */
  public static final int MANY_ELEMENTS = 1000;

  /** The memory that a deleted row takes, with a short key. */
  private static final int DELETION_BYTES = 160;

  private BulkRemoval() {}

  /** Whether copying what is kept writes fewer rows than deleting what is removed. */
  public static boolean hasFewerElements(long kept, long removed) {
    return removed > MANY_ELEMENTS && kept <= removed;
  }

  /**
   * Whether the contents of the kept elements take less memory than deleting this many rows. From
   * cluster version 3 on, a copy needs this too: a few large elements could exceed the budget.
   */
  public static boolean hasFewerBytes(long keptBytes, long deletedRows) {
    return keptBytes <= deletedRows * DELETION_BYTES;
  }
}
