package heartwood.engine.types.mixed;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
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
    for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
      if (words.tryTake("asc")) {
        isDescending = false;
      } else if (words.tryTake("desc")) {
        isDescending = true;
      } else if (words.tryTake("alpha")) {
        isAlphabetic = true;
      } else if (words.tryTake("limit", 2)) {
        offset = words.takeLong();
        count = words.takeLong();
      } else if (mayStore && words.tryTake("store", 1)) {
        destination = words.take();
      } else if (words.tryTake("by", 1)) {
        by = new SortPattern(words.takeBytes());
        keepsOrder |= !by.namesKeys();
      } else if (words.tryTake("get", 1)) {
        gets.add(new SortPattern(words.takeBytes()));
      } else {
        throw Errors.syntax();
      }
    }
    return new SortRequest(
        by, keepsOrder, isAlphabetic, isDescending, offset, count, gets, destination);
  }
}
