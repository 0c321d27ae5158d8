package heartwood.engine.history.diff;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.ValueOperations;

/** A type that says what has changed between two of its values. */
public interface DiffType extends ValueOperations {
  /** Adds the changes to a page. Returns false if the page was full before the last one. */
  boolean diff(ValuePair values, DiffPage page);

  /**
   * Whether a revision has replaced the whole value but kept its object id, so that it is not an
   * edit: see {@link heartwood.engine.keyspace.Rewrites}.
   *
   * @param entry the value at that revision, which must have an object id
   */
  default boolean isRewrittenIn(KeyEntry entry, long revision) {
    return false;
  }
}
