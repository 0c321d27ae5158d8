package heartwood.storage;

/**
 * The space left in an LMDB file. Immutable.
 *
 * @param reusableBytes free pages inside the file, which the next writes use. A value of many pages
 *     needs adjacent ones, so the file may still grow
 * @param growableBytes how much the file may grow before its map is full, regardless of free disk
 *     space
 */
public record FileRoom(long reusableBytes, long growableBytes) {
  /** For a file that is closed or being replaced. */
  public static final FileRoom UNKNOWN = new FileRoom(0, Long.MAX_VALUE);
}
