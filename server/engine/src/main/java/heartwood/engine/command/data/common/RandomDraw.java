package heartwood.engine.command.data.common;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.collection.MemberValue;
import heartwood.resp.ReplySink;

/**
 * How many members HRANDFIELD, SRANDMEMBER and ZRANDMEMBER draw: {@code count [option]}. Immutable.
 *
 * @param count not negative
 * @param mayRepeat whether the count was negative, so that a member may come several times
 * @param hasOption whether the reply has the values or scores too
 */
public record RandomDraw(long count, boolean mayRepeat, boolean hasOption) {
  /** Limits the reply of a negative count. Redis has no limit. */
  private static final long MAX_REPEATED = 1 << 20;

  private static final int COUNT = 2;

  public static RandomDraw parse(Arguments args, String option) {
    long count = Numbers.requireLong(args, COUNT);
    Errors.require(count != Long.MIN_VALUE, Errors.NOT_A_COUNT);
    boolean hasOption = args.count() == COUNT + 2 && args.is(COUNT + 1, option);
    if (args.count() > COUNT + 1 && !hasOption) {
      throw Errors.syntax();
    }
    Errors.require(count >= -MAX_REPEATED, Errors.OUT_OF_RANGE);
    return new RandomDraw(Math.abs(count), count < 0, hasOption);
  }

  /** Visits as many random members of a value as {@link #outOf} has returned for it. */
  public <V> void visit(MemberValue<V> value, long drawn, V visitor) {
    if (drawn > 0 && mayRepeat) {
      value.randomRepeated(drawn, visitor);
    } else if (drawn > 0) {
      value.randomDistinct(drawn, visitor);
    }
  }

  /** Without a count: replies with one random member, or with null. */
  public static <V> void replyOne(MemberValue<V> value, ReplySink reply, V replying) {
    if (value.exists()) {
      value.randomDistinct(1, replying);
    } else {
      reply.nullBulk();
    }
  }

  /** The number of members to draw from a collection of the given size. */
  public long outOf(long size) {
    return mayRepeat && size > 0 ? count : Math.min(count, size);
  }
}
