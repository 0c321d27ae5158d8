package heartwood.server.report;

import java.util.Set;

/**
 * How far a node has come with the changes of the users. Immutable.
 *
 * @param revision of the last change that it has applied; 0 if there was none
 * @param durableRevision the last revision in its checkpoint
 * @param removable the fingerprints of the users that it agrees to delete: see {@code UserRemoval}
 */
public record UserProgress(long revision, long durableRevision, Set<Long> removable) {
  /** A node that has applied no change, or whose release has no users. */
  public static final UserProgress NONE = new UserProgress(0, 0, Set.of());
}
