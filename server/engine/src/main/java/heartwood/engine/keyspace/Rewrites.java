package heartwood.engine.keyspace;

import heartwood.engine.version.Feature;

/**
 * Decides whether a new value is a <i>rewrite</i>: it replaces the old one in the rows of the same
 * object. History then has successive versions of each row, and stores their differences. With a
 * new object, the whole old one would wait for the horizon. Stateless.
 *
 * <p>A rewrite never deletes a row. Deleted rows count towards a command's budget, which would then
 * refuse transactions that fit without rewrites. Each type checks this for its own rows.
 *
 * <p>For clients a rewrite is a replacement, and not an edit. So the type records its revision, for
 * {@link heartwood.engine.history.diff.DiffType#isRewrittenIn}.
 */
public final class Rewrites {
  /** Bounds the old rows that a write compares. Logged commands depend on it. */
  public static final int MAX_BYTES = 63 << 10;

  private Rewrites() {}

  /** Whether a key's object can take a new value of this type and size. */
  public static boolean canKeepObject(Keyspace keyspace, KeyEntry entry, KeyType type, long bytes) {
    // The rows of an excluded or moved key may belong to a history that must not get new values.
    return entry.type() == type
        && entry.hasElementRows()
        && Math.max(entry.size(), bytes) <= MAX_BYTES
        && !entry.isDraft
        && !entry.isMoved()
        && keyspace.has(Feature.STRING_DIFFERENCES)
        && keyspace.history().rules().exclusionOf(entry) == null;
  }
}
