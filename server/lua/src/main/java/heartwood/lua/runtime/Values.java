package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/** The results of a native function that returns no value or several. Immutable by convention. */
public final class Values {
  /** No value at all, which is not the same as one nil. */
  public static final Values NONE = new Values();

  final @Nullable Object[] list;

  private Values(@Nullable Object... list) {
    this.list = list;
  }

  /** Takes ownership of the array without copying it. */
  public static Values of(@Nullable Object... list) {
    return new Values(list);
  }

  /** Converts a function's result, either a single value or a {@code Values}, to an array. */
  static @Nullable Object[] list(@Nullable Object result) {
    return result instanceof Values values ? values.list : new @Nullable Object[] {result};
  }

  static @Nullable Object first(@Nullable Object result) {
    if (result instanceof Values values) {
      return values.list.length == 0 ? null : values.list[0];
    }
    return result;
  }
}
