package heartwood.lua.compiler;

/** A local variable or parameter. */
final class Variable {
  final String name;
  final FunctionScope owner;

  /** Whether an inner function also uses the variable. If so, it is stored in a cell. */
  boolean isCaptured;

  /** The variable's register, assigned when its declaration is compiled. */
  int register = -1;

  Variable(String name, FunctionScope owner) {
    this.name = name;
    this.owner = owner;
  }
}
