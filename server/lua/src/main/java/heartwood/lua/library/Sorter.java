package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaTable;
import org.jspecify.annotations.Nullable;

/**
 * Lua 5.1's quicksort. The algorithm must match Lua's, because it determines the order of equal
 * items and the effect of an inconsistent order function.
 */
final class Sorter {
  private final Arguments call;
  private final LuaTable table;
  private final @Nullable LuaFunction order;

  Sorter(Arguments call, LuaTable table, @Nullable LuaFunction order) {
    this.call = call;
    this.table = table;
    this.order = order;
  }

  void sort(int length) {
    sort(1, length);
  }

  /** Sorts a range. It recurses only into the smaller partition, so the stack stays shallow. */
  private void sort(int first, int last) {
    int low = first;
    int high = last;
    while (low < high) {
      swapUnlessOrdered(low, high);
      if (high - low == 1) {
        return;
      }
      int middle = (low + high) >>> 1;
      if (isLess(table.get(middle), table.get(low))) {
        swap(middle, low);
      } else {
        swapUnlessOrdered(middle, high);
      }
      if (high - low == 2) {
        return;
      }
      Object pivot = table.get(middle);
      swap(middle, high - 1);
      int border = partition(low, high, pivot);
      swap(high - 1, border);
      if (border - low < high - border) {
        sort(low, border - 1);
        low = border + 1;
      } else {
        sort(border + 1, high);
        high = border - 1;
      }
    }
  }

  /**
   * Partitions a range around the pivot at {@code high - 1}. Smaller items end up before the
   * returned index.
   */
  private int partition(int low, int high, @Nullable Object pivot) {
    int i = low;
    int j = high - 1;
    while (true) {
      while (isLess(table.get(++i), pivot)) {
        if (i > high) {
          throw call.error("invalid order function for sorting");
        }
      }
      while (isLess(pivot, table.get(--j))) {
        if (j < low) {
          throw call.error("invalid order function for sorting");
        }
      }
      if (j < i) {
        return i;
      }
      swap(i, j);
    }
  }

  private void swapUnlessOrdered(int low, int high) {
    if (isLess(table.get(high), table.get(low))) {
      swap(low, high);
    }
  }

  private void swap(int i, int j) {
    Object value = table.get(i);
    set(i, table.get(j));
    set(j, value);
  }

  private void set(int key, @Nullable Object value) {
    call.state().operations().rawSet(table, (double) key, value);
  }

  private boolean isLess(@Nullable Object a, @Nullable Object b) {
    call.meter().steps(1);
    call.meter().compute(2);
    return order == null
        ? call.state().operations().isLess(a, b)
        : Conversions.isTrue(call.state().callForOne(order, a, b));
  }
}
