package heartwood.engine.command.data.common;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;

/**
 * The arguments of LMPOP and ZMPOP: {@code numkeys key [key ...] end [COUNT count]}. Immutable.
 *
 * @param isHigh whether they name the high end: RIGHT or MAX
 */
public record MultiPop(int firstKey, int keyCount, boolean isHigh, long count) {
  public static MultiPop parse(Arguments args, int numkeys, String low, String high) {
    long keyCount =
        Numbers.requireAtLeast(args, numkeys, 1, "ERR numkeys should be greater than 0");
    Errors.require(keyCount <= args.count() - numkeys - 2, Errors.SYNTAX);
    int end = numkeys + 1 + (int) keyCount;
    boolean isHigh = args.is(end, high);
    boolean hasCount = args.count() == end + 3 && args.is(end + 1, "count");
    if ((!isHigh && !args.is(end, low)) || (!hasCount && args.count() > end + 1)) {
      throw Errors.syntax();
    }
    long count =
        hasCount
            ? Numbers.requireAtLeast(args, end + 2, 1, "ERR count should be greater than 0")
            : 1;
    return new MultiPop(numkeys + 1, (int) keyCount, isHigh, count);
  }
}
