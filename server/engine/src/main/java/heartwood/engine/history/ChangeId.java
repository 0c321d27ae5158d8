package heartwood.engine.history;

import heartwood.engine.keyspace.Keyspace;

/**
 * A position in the list of changes, which is the same on every node. Immutable.
 *
 * @param number counts the changes of the revision from 1, over all databases; 0 is the position
 *     before the first
 */
public record ChangeId(long revision, long number) {
  /** The position after all changes of a revision. */
  public static ChangeId endOf(long revision) {
    return new ChangeId(revision + 1, 0);
  }

  /** The position just before this change. */
  public ChangeId before() {
    return new ChangeId(revision, Math.max(0, number - 1));
  }

  public boolean isAfter(ChangeId other) {
    return revision != other.revision ? revision > other.revision : number > other.number;
  }

  /** Whether the history still has all changes after this position. */
  public boolean isKeptIn(Keyspace present) {
    return revision > present.history().past().horizon();
  }

  @Override
  public String toString() {
    return revision + "-" + number;
  }
}
