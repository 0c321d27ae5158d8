package heartwood.server.keyspace;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A place in the order of a sorted set: before or after all members with a score, or before or
 * after one member, which need not exist. Immutable.
 */
public final class ScorePoint {
  private final double score;
  private final byte @Nullable [] member;
  private final boolean isAfter;

  private ScorePoint(double score, byte @Nullable [] member, boolean isAfter) {
    this.score = score + 0.0; // -0.0 becomes 0.0
    this.member = member;
    this.isAfter = isAfter;
  }

  public static ScorePoint ofScore(double score, boolean isAfter) {
    return new ScorePoint(score, null, isAfter);
  }

  public static ScorePoint ofMember(double score, byte[] member, boolean isAfter) {
    return new ScorePoint(score, member, isAfter);
  }

  /** Whether this point comes after a member whose name lies in a row. */
  boolean isAfter(double otherScore, byte[] row, int nameOffset, int nameBytes) {
    if (otherScore != score) {
      return otherScore < score;
    }
    int order =
        member == null
            ? 0
            : Arrays.compareUnsigned(
                row, nameOffset, nameOffset + nameBytes, member, 0, member.length);
    return order < 0 || (order == 0 && isAfter);
  }
}
