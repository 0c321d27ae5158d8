package heartwood.lua;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.Meter;

/**
 * Runs the scripts of hoarders.lua, and prints each one that its budget of bytes did not end. It is
 * meant for a JVM with a small heap. The argument is the budget in MB.
 */
final class Hoarders {
  private Hoarders() {}

  public static void main(String[] args) {
    long budget = Long.parseLong(args[0]) << 20;
    Sandbox sandbox = new Sandbox(host -> host.set("B", (double) budget));
    for (String script : Lua.resource("hoarders.lua").lines().skip(1).toList()) {
      String outcome = run(sandbox, script, budget);
      if (!outcome.equals("script used up its budget of " + budget + " bytes")) {
        System.out.println(outcome + ": " + script);
      }
    }
  }

  private static String run(Sandbox sandbox, String script, long budget) {
    try {
      LuaState run = sandbox.start(Meter.ofHeldBytes(500_000_000, budget), 0);
      run.call(run.load(LuaCompiler.compile("user_script", OurLua.bytes(script))));
      return "returned";
    } catch (BudgetExceededException | LuaError | OutOfMemoryError e) {
      return String.valueOf(e.getMessage());
    }
  }
}
