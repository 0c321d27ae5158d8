package heartwood.lua.runtime;

/**
 * A value that {@code tostring} shows as an address. Values are numbered in the order in which a
 * run first shows them, so the address is the same on every node.
 */
public abstract sealed class Numbered permits LuaFunction, LuaTable, Coroutine {
  private int number;

  /** The last measurement that counted this value. See {@link Reachable}. */
  short mark;

  /**
   * The value's number, or 0 until it is first shown. Shared values are numbered before the first
   * run.
   */
  public int number() {
    return number;
  }

  public void setNumber(int number) {
    this.number = number;
  }
}
