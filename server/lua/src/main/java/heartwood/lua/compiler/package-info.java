/**
 * Turns the text of a script into instructions. {@link heartwood.lua.compiler.LuaCompiler} is the
 * entry point. The lexer splits the text into tokens, the parser builds a tree of statements and
 * expressions and resolves names, and the function compiler produces a prototype for each function.
 *
 * <pre>
 *   bytes -> Lexer -> Parser, ExpressionParser -> FunctionCompiler, ExpressionCompiler -> Prototype
 * </pre>
 *
 * <p>Nothing here runs a script. The output depends only on the source text.
 */
@NullMarked
package heartwood.lua.compiler;

import org.jspecify.annotations.NullMarked;
