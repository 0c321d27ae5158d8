package heartwood.server.keyspace;

import heartwood.server.keyspace.name.GlobPattern;
import java.util.Arrays;

/**
 * A span of revisions in which keys that match a pattern were excluded from history. Versions that
 * were written and replaced within the span are deleted at once, with their elements and their rows
 * in the expiry indexes. So no moment within the span can be read for these keys.
 *
 * <p>Immutable.
 *
 * @param fromRevision the revision that set the pattern; older versions are kept
 * @param untilRevision the revision that removed it, or {@link #ACTIVE}
 * @param firstObjectId the lowest id of the objects that were created since {@code fromRevision}
 */
record Exclusion(
    byte[] pattern, GlobPattern glob, long fromRevision, long untilRevision, long firstObjectId) {

  static final long ACTIVE = Long.MAX_VALUE;

  Exclusion(byte[] pattern, long fromRevision, long untilRevision, long firstObjectId) {
    this(pattern, new GlobPattern(pattern), fromRevision, untilRevision, firstObjectId);
  }

  boolean isActive() {
    return untilRevision == ACTIVE;
  }

  boolean hasPattern(byte[] other) {
    return Arrays.equals(pattern, other);
  }

  /** Whether some versions of a moment may be deleted. The last revision is always complete. */
  boolean hides(long revision, long lastRevision) {
    return revision >= fromRevision && revision < Math.min(untilRevision, lastRevision);
  }

  /** Returns a copy of this exclusion that ends at the revision that removed its pattern. */
  Exclusion endedIn(long revision) {
    return new Exclusion(pattern, glob, fromRevision, revision, firstObjectId);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Exclusion that
        && fromRevision == that.fromRevision
        && untilRevision == that.untilRevision
        && Arrays.equals(pattern, that.pattern);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(pattern) + Long.hashCode(fromRevision);
  }
}
