package heartwood.engine.types.zset;

import heartwood.engine.keyspace.PackedElements;
import java.nio.ByteBuffer;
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
  boolean isAfter(double otherScore, ByteBuffer row, int nameOffset, int nameBytes) {
    if (otherScore != score) {
      return otherScore < score;
    }
    return isAfter(member == null ? 0 : compare(row, nameOffset, nameBytes, member));
  }

  /** Whether this point comes after a member of a packed set. */
  boolean isAfter(PackedElements members, int position) {
    double otherScore = members.doubleValue(position);
    if (otherScore != score) {
      return otherScore < score;
    }
    return isAfter(member == null ? 0 : members.compareName(position, member));
  }

  private boolean isAfter(int orderOfNames) {
    return orderOfNames < 0 || (orderOfNames == 0 && isAfter);
  }

  private static int compare(ByteBuffer row, int offset, int length, byte[] name) {
    if (row.hasArray()) {
      int from = row.arrayOffset() + offset;
      return Arrays.compareUnsigned(row.array(), from, from + length, name, 0, name.length);
    }
    int same = row.slice(offset, length).mismatch(ByteBuffer.wrap(name));
    return same < 0 || same == length || same == name.length
        ? length - name.length
        : Byte.compareUnsigned(row.get(offset + same), name[same]);
  }
}
