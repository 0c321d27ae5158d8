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

  /** Whether this point comes after a member. */
  boolean isAfter(ScoredMember other) {
    int order = Double.compare(other.score(), score);
    if (order == 0 && member != null) {
      order = Arrays.compareUnsigned(other.member(), member);
    }
    return order < 0 || (order == 0 && isAfter);
  }

  /** Whether this point may be between two members with this score. */
  boolean comparesBytesAt(double otherScore) {
    return member != null && otherScore == score;
  }
}
