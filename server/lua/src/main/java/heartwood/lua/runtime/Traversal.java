package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The functions that {@code pairs} and {@code ipairs} return. The interpreter has a fast path for
 * them.
 */
public final class Traversal {
  public static final NativeFunction NEXT = new NativeFunction(Traversal::next);

  /**
   * The iterator that {@code ipairs} returns. It yields the item after a given index, or nil at the
   * end.
   */
  public static final NativeFunction NEXT_ITEM = new NativeFunction(Traversal::nextItem);

  private Traversal() {}

  private static @Nullable Object nextItem(Arguments arguments) {
    double number = arguments.number(2) + 1;
    Object value = arguments.table(1).get(number);
    return value == null ? null : Values.of(number, value);
  }

  private static @Nullable Object next(Arguments arguments) {
    LuaTable table = arguments.table(1);
    int slot = nextSlot(arguments.state(), table, arguments.get(2));
    return slot < 0 ? null : Values.of(table.keyAt(slot), table.valueAt(slot));
  }

  /** The slot of the entry that follows a key; -1 after the last. */
  static int nextSlot(LuaState state, LuaTable table, @Nullable Object key) {
    state.meter().find(key);
    int start = table.slotAfter(key);
    if (start < 0) {
      throw state.fault("invalid key to 'next'");
    }
    int slot = table.nextSlot(start);
    state.meter().steps(((slot < 0 ? table.slotCount() : slot) - start) >> 3);
    return slot;
  }
}
