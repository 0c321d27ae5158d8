package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/** A function that is written in Java. Immutable, so runs may share it. */
public final class NativeFunction extends LuaFunction {
  /** What the function does. */
  @FunctionalInterface
  public interface Body {
    /** Returns one value (null is nil), or several or none as {@link Values}. */
    @Nullable Object call(Arguments arguments);
  }

  final Body body;

  final Object[] captured;

  /**
   * @param captured the values of a script that the body keeps. They count as held memory
   */
  public NativeFunction(Body body, Object... captured) {
    this.body = body;
    this.captured = captured;
  }
}
