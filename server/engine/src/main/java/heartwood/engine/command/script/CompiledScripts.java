package heartwood.engine.command.script;

import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ScriptState;
import heartwood.engine.keyspace.limit.ReadBudget;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently used compiled scripts. It only saves time: a script that is missing here is
 * compiled again from the text in the state. Thread-safe.
 */
final class CompiledScripts {
  /** The limit for all scripts together. Only the newest script may exceed it, by itself. */
  static final long MAX_BYTES = 16 << 20;

  /** The maximum size of a text. The compiled form is about sixteen times as large. */
  static final int MAX_TEXT_BYTES = 1 << 20;

  private static final int TEXT_BYTES_A_ROW = 16;

  /** An entry of the map, with its key. */
  private static final int ENTRY_BYTES = 200;

  /**
   * @param edition a {@link ScriptState#edition} in which the state has this script, or null
   */
  private record Entry(Script script, @Nullable Object edition) {}

  /** By a script's SHA-1 or a library's name, the least recently used first. */
  private final LinkedHashMap<ByteBuffer, Entry> scripts = new LinkedHashMap<>(64, 0.75f, true);

  private long bytes;

  /**
   * The compiled form of a text, from the cache if it is there.
   *
   * @param budget moves a read to a reader before it compiles a long text. It is charged nothing
   */
  Script get(byte[] key, ByteBuffer text, ReadBudget budget, Function<byte[], Script> compiler) {
    Script found = find(key, text);
    if (found != null) {
      return found;
    }
    budget.requireShort(text.remaining() / TEXT_BYTES_A_ROW);
    Script script = compiler.apply(copyOf(text));
    add(key, script, null);
    return script;
  }

  /**
   * Like {@link #get}, for a script or library of the state.
   *
   * @param stored reads the text; null if the state lacks it
   */
  @Nullable Script getStored(
      byte[] key,
      Keyspace keyspace,
      Supplier<@Nullable ByteBuffer> stored,
      Function<byte[], Script> compiler) {
    Object edition = keyspace.present().participants().scripts().edition();
    Script script = findStored(key, edition);
    ByteBuffer text = script == null ? stored.get() : null;
    if (text != null) {
      script = get(key, text, keyspace.budget(), compiler);
      add(key, script, edition);
    }
    return script;
  }

  /**
   * @throws CommandException if the text is too long to be compiled
   */
  static byte[] copyOf(ByteBuffer text) {
    if (text.remaining() > MAX_TEXT_BYTES) {
      throw new CommandException(
          "ERR script is too long: " + text.remaining() + " bytes, at most " + MAX_TEXT_BYTES);
    }
    return KeyLayout.bytes(text);
  }

  /**
   * The compiled form of a text.
   *
   * @param text is compared with the script that is found, because two texts can have the same
   *     SHA-1
   */
  synchronized @Nullable Script find(byte[] sha1, ByteBuffer text) {
    Entry entry = scripts.get(ByteBuffer.wrap(sha1));
    return entry != null && entry.script.hasText(text) ? entry.script : null;
  }

  /**
   * The script that was added with this edition of the state's scripts. That saves reading and
   * comparing its text, which often has tens of kilobytes.
   */
  synchronized @Nullable Script findStored(byte[] sha1, Object edition) {
    Entry entry = scripts.get(ByteBuffer.wrap(sha1));
    return entry != null && edition.equals(entry.edition) ? entry.script : null;
  }

  synchronized void add(byte[] sha1, Script script, @Nullable Object edition) {
    Entry former = scripts.put(ByteBuffer.wrap(sha1), new Entry(script, edition));
    bytes += bytesOf(script) - (former == null ? 0 : bytesOf(former.script));
    var oldest = scripts.values().iterator();
    while (bytes > MAX_BYTES && scripts.size() > 1) {
      bytes -= bytesOf(oldest.next().script);
      oldest.remove();
    }
  }

  private static long bytesOf(Script script) {
    return ENTRY_BYTES + script.bytes();
  }
}
