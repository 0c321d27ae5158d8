package heartwood.server.command.script;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently used compiled scripts. It only saves time: a script that is missing here is
 * compiled again from the text in the state. Thread-safe.
 */
final class CompiledScripts {
  /** Compiled, a script takes about sixteen times the bytes of its text. */
  private static final int MAX_TEXT_BYTES = 4 << 20;

  /** By SHA-1, the least recently used first. */
  private final LinkedHashMap<ByteBuffer, Script> scripts = new LinkedHashMap<>(64, 0.75f, true);

  private int textBytes;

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
    textBytes += script.text().length - (former == null ? 0 : former.text().length);
    var oldest = scripts.entrySet().iterator();
    while (textBytes > MAX_TEXT_BYTES && oldest.hasNext()) {
      Map.Entry<ByteBuffer, Script> entry = oldest.next();
      textBytes -= entry.getValue().text().length;
      oldest.remove();
    }
  }
}
