package heartwood.engine.command.script;

import heartwood.engine.command.CommandException;
import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.Prototype;
import heartwood.lua.runtime.Reachable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A compiled script. Immutable; thread-safe.
 *
 * <p>The first line may be {@code #!lua flags=no-writes,…}, which Redis calls a shebang.
 *
 * @param text as the client sent it
 * @param bytes the memory that the text and the compiled body take, the same on every node
 * @param hasFlags whether there is such a line
 * @param isReadOnly whether it has the flag {@code no-writes}
 */
record Script(byte[] text, Prototype body, long bytes, boolean hasFlags, boolean isReadOnly) {
  /** The name of every script in error messages. */
  static final String NAME = "user_script";

  private static final String NO_WRITES = "no-writes";

  /**
   * The accepted flags. Only those of {@link ScriptFlags} have an effect. A function's flags are
   * stored as bits in this order, so it never changes.
   */
  static final List<String> FLAGS =
      List.of(NO_WRITES, "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  static final int NO_WRITES_BIT = 1 << FLAGS.indexOf(NO_WRITES);
  static final int ALLOW_OOM_BIT = 1 << FLAGS.indexOf("allow-oom");

  /**
   * Compiles a text.
   *
   * @throws CommandException with Redis' error if the text is not a valid script
   */
  static Script compile(byte[] text) {
    boolean hasFlags = hasShebang(text);
    int begin = hasFlags ? endOfFirstLine(text) : 0;
    if (hasFlags && begin == text.length) {
      throw new CommandException("ERR Invalid script shebang");
    }
    boolean isReadOnly = hasFlags && (flagsOf(text) & NO_WRITES_BIT) != 0;
    Prototype body = compile(NAME, text, begin, "script (new function)");
    return new Script(text, body, text.length + Reachable.bytesOf(body), hasFlags, isReadOnly);
  }

  /** Compiles the code of a function library, after {@link LibraryHeader} has accepted it. */
  static Script compileLibrary(byte[] text) {
    Prototype body = compile("user_function", text, endOfFirstLine(text), "function");
    return new Script(text, body, text.length + Reachable.bytesOf(body), true, false);
  }

  /**
   * @param begin 0, or the newline after the first line, which preserves line numbers
   */
  private static Prototype compile(String chunk, byte[] text, int begin, String what) {
    try {
      return LuaCompiler.compile(chunk, Arrays.copyOfRange(text, begin, text.length));
    } catch (LuaError e) {
      throw new CommandException("ERR Error compiling " + what + ": " + e.getMessage());
    }
  }

  static boolean hasShebang(byte[] text) {
    return text.length >= 2 && text[0] == '#' && text[1] == '!';
  }

  /** The position of the first newline, or the length of the text. */
  static int endOfFirstLine(byte[] text) {
    int end = 0;
    while (end < text.length && text[end] != '\n') {
      end++;
    }
    return end;
  }

  /** Reads the flags of a text with a shebang, as bits. */
  static int flagsOf(byte[] text) {
    String line = new String(text, 0, endOfFirstLine(text), StandardCharsets.UTF_8);
    String[] words = line.strip().split("\\s+", -1);
    if (!words[0].equals("#!lua")) {
      throw new CommandException("ERR Unexpected engine in script shebang: " + words[0]);
    }
    int bits = 0;
    for (int i = 1; i < words.length; i++) {
      if (!words[i].startsWith("flags=")) {
        throw new CommandException("ERR Unknown lua shebang option: " + words[i]);
      }
      for (String flag : words[i].substring(6).split(",", -1)) {
        if (!FLAGS.contains(flag)) {
          throw new CommandException("ERR Unexpected flag in script shebang: " + flag);
        }
        bits |= 1 << FLAGS.indexOf(flag);
      }
    }
    return bits;
  }

  boolean hasText(ByteBuffer other) {
    return other.equals(ByteBuffer.wrap(text));
  }
}
