package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.testsupport.LogLines;
import org.junit.jupiter.api.Test;

class ScriptLogTest {
  @Test
  void aScriptCannotWriteControlCharactersToTheLog() {
    LogLines lines = new LogLines(RedisLibrary.class);
    try (lines) {
      new DataServer().ask("EVAL \"redis.log(3, 'a', string.char(13, 10, 27), 'b')\" 0");
    }

    assertThat(lines.all()).contains("script logged text=\"a ??? b\"");
  }
}
