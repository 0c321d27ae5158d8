package heartwood.lua.runtime;

/** A function of a script, with the variables of outer functions that it uses. */
final class Closure extends LuaFunction {
  final Prototype prototype;
  final Cell[] upvalues;

  Closure(Prototype prototype, Cell[] upvalues) {
    this.prototype = prototype;
    this.upvalues = upvalues;
  }
}
