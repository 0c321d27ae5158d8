package heartwood.server.keyspace.diff;

import heartwood.server.keyspace.KeyType;

/** A type that says what has changed between two of its values. */
public interface DiffType extends KeyType {
  /** Adds the changes to a page. Returns false if the page was full before the last one. */
  boolean diff(ValuePair values, DiffPage page);
}
