package heartwood.engine.types.zset;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Numbers;
import java.util.Arrays;

/** A range of a sorted set, as arguments name it. Immutable. */
sealed interface MemberRange {
  /** The members from rank {@code from} (inclusive) to rank {@code to} (exclusive). */
  record Ranks(long from, long to) {
    long count() {
      return to > from ? to - from : 0; // The difference of extreme ranks may overflow.
    }
  }

  /** The ranks of this range in a set that exists. */
  Ranks ranks(SortedSetValue set);

  /**
   * Members by their rank.
   *
   * @param start the first rank; a negative one counts from the end
   * @param stop the last rank, in the same way
   * @param isReverse whether ranks count from the highest score down
   */
  record ByRank(long start, long stop, boolean isReverse) implements MemberRange {
    static ByRank parse(Arguments args, int start, boolean isReverse) {
      return new ByRank(
          Numbers.requireLong(args, start), Numbers.requireLong(args, start + 1), isReverse);
    }

    @Override
    public Ranks ranks(SortedSetValue set) {
      long size = set.size();
      long from = Math.max(0, start < 0 ? start + size : start);
      long last = Math.min(size - 1, stop < 0 ? stop + size : stop);
      return isReverse ? new Ranks(size - 1 - last, size - from) : new Ranks(from, last + 1);
    }
  }

  /** Members by their score. A bound that starts with a parenthesis is exclusive. */
  record ByScore(ScorePoint from, ScorePoint to) implements MemberRange {
    private static final String ERROR = "ERR min or max is not a float";

    static ByScore parse(Arguments args, int min, int max) {
      return new ByScore(point(args, min, true), point(args, max, false));
    }

    private static ScorePoint point(Arguments args, int argument, boolean isMin) {
      boolean isExclusive = args.length(argument) > 0 && args.byteAt(argument, 0) == '(';
      args.addParsingSteps(Scores.steps(args.length(argument)));
      double score = Scores.requireBound(args.bytes(argument), isExclusive ? 1 : 0, ERROR);
      return ScorePoint.ofScore(score, isMin == isExclusive);
    }

    @Override
    public Ranks ranks(SortedSetValue set) {
      return new Ranks(set.rank(from), set.rank(to));
    }
  }

  /**
   * Members by their bytes, in a set where those rise with the scores: {@code [a} includes the end,
   * {@code (a} does not, {@code -} and {@code +} are the ends of the set.
   */
  record ByBytes(byte[] min, byte[] max) implements MemberRange {
    static ByBytes parse(Arguments args, int min, int max) {
      return new ByBytes(end(args.bytes(min)), end(args.bytes(max)));
    }

    private static byte[] end(byte[] end) {
      boolean isValid =
          end.length > 0
              && switch (end[0]) {
                case '-', '+' -> end.length == 1;
                case '[', '(' -> true;
                default -> false;
              };
      if (!isValid) {
        throw new CommandException("ERR min or max not valid string range item");
      }
      return end;
    }

    @Override
    public Ranks ranks(SortedSetValue set) {
      SortedSetValue.NameRanks names = set.nameRanks();
      return new Ranks(rank(set, names, min, '('), rank(set, names, max, '['));
    }

    /**
     * @param after the prefix character that puts the bound after the member
     */
    private static long rank(
        SortedSetValue set, SortedSetValue.NameRanks names, byte[] end, char after) {
      return switch (end[0]) {
        case '-' -> 0;
        case '+' -> set.size();
        default -> names.of(Arrays.copyOfRange(end, 1, end.length), end[0] == after);
      };
    }
  }
}
