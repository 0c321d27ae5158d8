package heartwood.lua.compiler;

import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.Prototype;

/** Compiles the text of a script. Thread-safe. */
public final class LuaCompiler {
  private LuaCompiler() {}

  /**
   * Compiles source text into a function without parameters.
   *
   * @param chunk the name that error messages show before the line
   * @throws LuaError with Lua's message, if the text is not a valid program
   */
  public static Prototype compile(String chunk, byte[] source) {
    return compile(chunk, chunk, source);
  }

  /**
   * Like {@link #compile(String, byte[])}, but uses a separate chunk name in syntax errors, where
   * Lua shows more of a long name.
   */
  public static Prototype compile(String chunk, String chunkInErrors, byte[] source) {
    Expression.Function main = Parser.parse(chunkInErrors, source);
    return new FunctionCompiler(chunk, main, null).compile();
  }
}
