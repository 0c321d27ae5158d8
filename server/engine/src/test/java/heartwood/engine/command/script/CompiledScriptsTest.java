package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class CompiledScriptsTest {
  private final CompiledScripts cache = new CompiledScripts();

  @Test
  void manyTinyScriptsEvictTheOldest() {
    byte[] text = "return 1".getBytes(StandardCharsets.US_ASCII);
    Script script = Script.compile(text);
    int count = (int) (CompiledScripts.MAX_BYTES / 400); // Each takes more than 400 bytes.

    for (int i = 0; i <= count; i++) {
      cache.add(key(i), script, null);
    }

    assertThat(cache.find(key(0), ByteBuffer.wrap(text))).isNull();
    assertThat(cache.find(key(count), ByteBuffer.wrap(text))).isSameAs(script);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(20).putInt(number).array();
  }
}
