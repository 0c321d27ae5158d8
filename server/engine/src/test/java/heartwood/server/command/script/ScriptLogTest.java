package heartwood.server.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import heartwood.server.command.CommandLine;
import heartwood.server.command.DataServer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ScriptLogTest {
  @Test
  void aScriptCannotWriteControlCharactersToTheLog() {
    Logger logger = (Logger) LoggerFactory.getLogger(RedisLibrary.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      new DataServer()
          .call(CommandLine.parse("EVAL \"redis.log(3, 'a', string.char(13, 10, 27), 'b')\" 0"));
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .contains("script logged text=\"a ??? b\"");
  }
}
