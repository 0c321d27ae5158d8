package heartwood.engine.keyspace;

import heartwood.engine.keyspace.name.GlobPattern;
import java.util.Arrays;

/**
 * A span of revisions in which some keys were excluded from history. Versions that were written and
 * replaced within the span are deleted at once, with their elements and their rows in the expiry
 * indexes. So no moment within the span can be read for these keys.
 *
 * <p>Immutable.
 *
 * @param fromRevision the revision that set the scope; older versions are kept
 * @param untilRevision the revision that removed it, or {@link #ACTIVE}
 * @param firstObjectId the lowest id of the objects that were created since {@code fromRevision}
 */
record Exclusion(Scope scope, long fromRevision, long untilRevision, long firstObjectId) {
  static final long ACTIVE = Long.MAX_VALUE;

  /**
   * The keys of an exclusion, and the setting that names them.
   *
   * @param isCache whether a setting of the cache names them, and not history-exclude-pattern
   * @param database the only database, or {@link #ALL_DATABASES}
   */
  record Scope(boolean isCache, int database, GlobPattern glob) {
    static final int ALL_DATABASES = -1;

    static Scope ofPattern(boolean isCache, byte[] pattern) {
      return new Scope(isCache, ALL_DATABASES, new GlobPattern(pattern));
    }

    static Scope ofCacheDatabase(int database) {
      return new Scope(true, database, new GlobPattern(new byte[] {'*'}));
    }

    /** An unknown database, {@link Namespaces#NO_DATABASE}, may be any. */
    boolean mayInclude(int other) {
      return database == ALL_DATABASES || other == Namespaces.NO_DATABASE || database == other;
    }

    boolean mayInclude(int other, byte[] key) {
      return mayInclude(other) && (database != ALL_DATABASES || glob.matches(key));
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Scope that
          && isCache == that.isCache
          && database == that.database
          && Arrays.equals(glob.bytes(), that.glob.bytes());
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(glob.bytes()) + database;
    }
  }

  boolean isActive() {
    return untilRevision == ACTIVE;
  }

  boolean beganWith(Exclusion other) {
    return fromRevision == other.fromRevision && firstObjectId == other.firstObjectId;
  }

  /** Whether some versions of a moment may be deleted. The last revision is always complete. */
  boolean hides(long revision, long lastRevision) {
    return revision >= fromRevision && revision < Math.min(untilRevision, lastRevision);
  }

  /** Whether no moment can show the object of an excluded key. */
  boolean hidesObject(long objectId, boolean isMoved) {
    return !isMoved && objectId >= firstObjectId;
  }

  /** Returns a copy of this exclusion that ends at the revision that removed its scope. */
  Exclusion endedIn(long revision) {
    return new Exclusion(scope, fromRevision, revision, firstObjectId);
  }
}
