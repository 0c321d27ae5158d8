package heartwood.engine.types.zset;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of ZRANGE, ZRANGESTORE and the older range commands. Immutable.
 *
 * @param offset members of the range to skip; negative: all
 * @param count the maximum number of members to return; negative: all
 */
record RangeRequest(
    MemberRange range, boolean isReverse, long offset, long count, boolean withScores) {
  private static final String LIMIT_BY_RANK =
      "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX";
  private static final String SCORES_BY_BYTES =
      "ERR syntax error, WITHSCORES not supported in combination with BYLEX";

  enum Kind {
    BY_RANK,
    BY_SCORE,
    BY_BYTES
  }

  /**
   * Reads a range and its options.
   *
   * @param first the first argument of the range
   * @param knownKind from the command's name; null if BYSCORE or BYLEX may set it
   * @param knownReverse from the command's name; null if REV may set it
   * @param isStored whether the result goes to a key, so that WITHSCORES makes no sense
   */
  static RangeRequest parse(
      Arguments args,
      int first,
      @Nullable Kind knownKind,
      @Nullable Boolean knownReverse,
      boolean isStored) {
    Kind kind = knownKind;
    Boolean reverse = knownReverse;
    long offset = 0;
    long count = -1;
    boolean withScores = false;
    for (OptionCursor words = new OptionCursor(args, first + 2); words.hasNext(); ) {
      if (!isStored && words.tryTake("withscores")) {
        withScores = true;
      } else if (words.tryTake("limit", 2)) {
        offset = words.takeLong();
        count = words.takeLong();
      } else if (reverse == null && words.tryTake("rev")) {
        reverse = true;
      } else if (kind == null && words.tryTake("bylex")) {
        kind = Kind.BY_BYTES;
      } else if (kind == null && words.tryTake("byscore")) {
        kind = Kind.BY_SCORE;
      } else {
        throw Errors.syntax();
      }
    }
    boolean isReverse = reverse != null && reverse;
    if (count != -1 && (kind == null || kind == Kind.BY_RANK)) {
      throw new CommandException(LIMIT_BY_RANK);
    }
    if (withScores && kind == Kind.BY_BYTES) {
      throw new CommandException(SCORES_BY_BYTES);
    }
    return new RangeRequest(
        range(args, first, kind, isReverse), isReverse, offset, count, withScores);
  }

  /**
   * Parses the bounds. In a reverse range the upper bound comes first, unless the bounds are ranks.
   */
  private static MemberRange range(
      Arguments args, int first, @Nullable Kind kind, boolean isReverse) {
    int min = isReverse ? first + 1 : first;
    int max = isReverse ? first : first + 1;
    if (kind == Kind.BY_SCORE) {
      return MemberRange.ByScore.parse(args, min, max);
    }
    return kind == Kind.BY_BYTES
        ? MemberRange.ByBytes.parse(args, min, max)
        : MemberRange.ByRank.parse(args, first, isReverse);
  }

  void forEach(SortedSetValue set, Consumer<ScoredMember> visitor) {
    forEach(set, visited -> {}, visitor);
  }

  /**
   * @param willVisit gets the number of members first, unless there are none
   */
  void forEach(SortedSetValue set, LongConsumer willVisit, Consumer<ScoredMember> visitor) {
    if (!set.exists() || offset < 0) {
      return;
    }
    MemberRange.Ranks ranks = range.ranks(set);
    long members = ranks.count() - offset;
    long passed = isReverse ? set.size() - ranks.to() : ranks.from();
    if (members > 0) {
      long visited = count < 0 ? members : Math.min(count, members);
      willVisit.accept(visited);
      set.forEach(passed + offset, visited, isReverse, visitor);
    }
  }
}
