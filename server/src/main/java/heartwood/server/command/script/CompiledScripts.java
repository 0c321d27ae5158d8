package heartwood.server.command.script;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently used compiled scripts. It only saves time: a script that is missing here is
 * compiled again from the text in the state. Thread-safe.
 */
final class CompiledScripts {
  /** The limit for all scripts together. Only the newest script may exceed it, by itself. */
  static final long MAX_BYTES = 16 << 20;

  /** An entry of the map, with its key. */
  private static final int ENTRY_BYTES = 200;

  /** By SHA-1, the least recently used first. */
  private final LinkedHashMap<ByteBuffer, Script> scripts = new LinkedHashMap<>(64, 0.75f, true);

  private long bytes;

  /**
   * The compiled form of a text.
   *
   * @param text is compared with the script that is found, because two texts can have the same
   *     SHA-1
   */
  synchronized @Nullable Script find(byte[] sha1, ByteBuffer text) {
    Script script = scripts.get(ByteBuffer.wrap(sha1));
    return script != null && script.hasText(text) ? script : null;
  }

  synchronized void add(byte[] sha1, Script script) {
    Script former = scripts.put(ByteBuffer.wrap(sha1), script);
    bytes += bytesOf(script) - (former == null ? 0 : bytesOf(former));
    var oldest = scripts.values().iterator();
    while (bytes > MAX_BYTES && scripts.size() > 1) {
      bytes -= bytesOf(oldest.next());
      oldest.remove();
    }
  }

  private static long bytesOf(Script script) {
    return ENTRY_BYTES + script.bytes();
  }
}
