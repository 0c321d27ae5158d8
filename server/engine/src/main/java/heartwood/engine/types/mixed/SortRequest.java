package heartwood.engine.types.mixed;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of SORT and SORT_RO. Immutable.
 *
 * @param by names what to compare in place of the elements; null for the elements themselves
 * @param keepsOrder whether the elements stay in their order: BY has a pattern that names no keys
 * @param offset elements to skip
 * @param count the maximum number of elements to return; negative: all
 * @param gets what to return for each element; none for the element itself
 * @param destination the position of the destination key, or 0
 */
record SortRequest(
    @Nullable SortPattern by,
    boolean keepsOrder,
    boolean isAlphabetic,
    boolean isDescending,
    long offset,
    long count,
    List<SortPattern> gets,
    int destination) {

  static SortRequest parse(Arguments args, boolean mayStore) {
    SortPattern by = null;
    boolean keepsOrder = false;
    boolean isAlphabetic = false;
    boolean isDescending = false;
    long offset = 0;
    long count = -1;
    List<SortPattern> gets = new ArrayList<>();
    int destination = 0;
    for (int i = 2; i < args.count(); i++) {
      int left = args.count() - i - 1;
      if (args.is(i, "asc")) {
        isDescending = false;
      } else if (args.is(i, "desc")) {
        isDescending = true;
      } else if (args.is(i, "alpha")) {
        isAlphabetic = true;
      } else if (args.is(i, "limit") && left >= 2) {
        offset = Numbers.requireLong(args, ++i);
        count = Numbers.requireLong(args, ++i);
      } else if (args.is(i, "store") && left >= 1 && mayStore) {
        destination = ++i;
      } else if (args.is(i, "by") && left >= 1) {
        by = new SortPattern(args.bytes(++i));
        keepsOrder |= !by.namesKeys();
      } else if (args.is(i, "get") && left >= 1) {
        gets.add(new SortPattern(args.bytes(++i)));
      } else {
        throw Errors.syntax();
      }
    }
    return new SortRequest(
        by, keepsOrder, isAlphabetic, isDescending, offset, count, gets, destination);
  }
}
