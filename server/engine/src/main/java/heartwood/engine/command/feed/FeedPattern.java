package heartwood.engine.command.feed;

import heartwood.engine.command.CommandException;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.Arrays;

/**
 * The pattern of a feed. Where it cannot decide, it matches: a surplus entry is better than a lost
 * one. Immutable.
 */
final class FeedPattern {
  private static final int MAX_BYTES = 1024;

  /** The limit of one match, in rows of a {@link ReadBudget}. Only a very long key reaches it. */
  private static final int MAX_MATCH_ROWS = 10_000;

  private static final int UNITS_A_ROW = 3;

  private final byte[] bytes;
  private final GlobPattern glob;
  private final byte[] literal;

  /** The pattern up to its first star, which is all that a truncated name can be held against. */
  private final GlobPattern beginning;

  FeedPattern(byte[] bytes) {
    if (bytes.length > MAX_BYTES) {
      throw new CommandException(
          "ERR the pattern of a change feed may have at most " + MAX_BYTES + " bytes");
    }
    this.bytes = bytes;
    glob = new GlobPattern(bytes);
    literal = glob.longestLiteral();
    beginning = glob.upToFirstStar(ChangeScan.MIN_TRUNCATED_BYTES);
  }

  /** Bytes that every matching key contains; may be empty. */
  byte[] literal() {
    return literal;
  }

  boolean matches(ChangeScan change, Effort effort) {
    ReadBudget steps = new ReadBudget();
    steps.limitRows(MAX_MATCH_ROWS);
    try {
      return (change.isTruncated() ? beginning : glob).matches(change.key(), steps);
    } catch (LongReadException e) {
      return true;
    } finally {
      effort.spend(1 + UNITS_A_ROW * steps.visitedRows());
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FeedPattern that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
