package heartwood.server.command.script;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.Prototype;
import heartwood.lua.runtime.Reachable;
import heartwood.server.command.CommandException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;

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
   * The accepted flags. Only {@code no-writes} has an effect: the others concern memory, stale
   * replicas and slots.
   */
  private static final Set<String> FLAGS =
      Set.of(NO_WRITES, "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  /**
   * Compiles a text.
   *
   * @throws CommandException with Redis' error if the text is not a valid script
   */
  static Script compile(byte[] text) {
    boolean hasFlags = text.length >= 2 && text[0] == '#' && text[1] == '!';
    boolean isReadOnly = false;
    byte[] source = text;
    if (hasFlags) {
      int end = 0;
      while (end < text.length && text[end] != '\n') {
        end++;
      }
      if (end == text.length) {
        throw new CommandException("ERR Invalid script shebang");
      }
      isReadOnly = readFlags(new String(text, 0, end, StandardCharsets.UTF_8));
      source = Arrays.copyOfRange(text, end, text.length); // The newline preserves line numbers.
    }
    try {
      Prototype body = LuaCompiler.compile(NAME, source);
      return new Script(text, body, text.length + Reachable.bytesOf(body), hasFlags, isReadOnly);
    } catch (LuaError e) {
      throw new CommandException("ERR Error compiling script (new function): " + e.getMessage());
    }
  }

  /** Returns whether the flags have {@code no-writes}. */
  private static boolean readFlags(String line) {
    String[] words = line.strip().split("\\s+", -1);
    if (!words[0].equals("#!lua")) {
      throw new CommandException("ERR Unexpected engine in script shebang: " + words[0]);
    }
    boolean isReadOnly = false;
    for (int i = 1; i < words.length; i++) {
      if (!words[i].startsWith("flags=")) {
        throw new CommandException("ERR Unknown lua shebang option: " + words[i]);
      }
      for (String flag : words[i].substring(6).split(",", -1)) {
        if (!FLAGS.contains(flag)) {
          throw new CommandException("ERR Unexpected flag in script shebang: " + flag);
        }
        isReadOnly |= flag.equals(NO_WRITES);
      }
    }
    return isReadOnly;
  }

  boolean hasText(ByteBuffer other) {
    return other.equals(ByteBuffer.wrap(text));
  }
}
