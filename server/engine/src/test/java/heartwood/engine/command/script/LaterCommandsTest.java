package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import org.junit.jupiter.api.Test;

/** A script finds the same commands on nodes of different releases. */
class LaterCommandsTest {
  private static final String PUSH = "return redis.call('LPUSH', KEYS[1], 'a')";
  private static final String COUNT = "return redis.call('LLEN', KEYS[1])";

  private final DataServer server = new DataServer();

  private static byte[][] words(String line) {
    return CommandLine.parse(line);
  }

  @Test
  void aCommandIsUnknownUntilTheClusterHasItsVersion() {
    server.store.rules = 0;
    assertThat(server.call(words("EVAL \"" + PUSH + "\" 1 list")).toString())
        .startsWith("-ERR Unknown Redis command called from script");
    assertThat(server.call(words("EVAL \"return redis.call('SET', KEYS[1], 'a')\" 1 k")))
        .isEqualTo("OK");

    server.store.rules = 1;
    assertThat(server.call(words("EVAL \"" + PUSH + "\" 1 list"))).isEqualTo("1");
  }

  @Test
  void historicalReadsUseTheCurrentClusterVersion() {
    server.call(words("LPUSH list a"));
    long then = server.revision;
    server.call(words("LPUSH list b"));

    assertThat(server.callAt(then, words("EVAL_RO \"" + COUNT + "\" 1 list"))).isEqualTo("1");
  }
}
