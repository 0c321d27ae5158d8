package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/** Holds a local variable that inner functions have captured. */
final class Cell {
  @Nullable Object value;

  Cell(@Nullable Object value) {
    this.value = value;
  }
}
