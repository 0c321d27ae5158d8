package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.command.RealRedis;
import heartwood.testsupport.Sizes;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/**
 * The same random scripts here and on a real redis-server: every reply must be the same. {@code
 * -Dseed=…} replays a run, {@code -Dscripts=…} makes it longer.
 */
class RandomScriptsTest {
  /** Values grow from script to script. */
  private static final int SCRIPTS_A_KEYSPACE = 50;

  @Test
  void randomScriptsReplyAsInRedis() {
    long seed = Long.getLong("seed", 1);
    int count = Sizes.of("scripts", 200, 2_000);
    RandomScript scripts = new RandomScript(seed);

    try (DataServer ours = new DataServer();
        RealRedis theirs = RealRedis.start()) {
      for (int i = 0; i < count; i++) {
        if (i % SCRIPTS_A_KEYSPACE == 0) {
          ours.call(command("FLUSHALL"));
          theirs.call(command("FLUSHALL"));
        }
        String script = scripts.next();
        byte[][] command = command("EVAL", script, "2", "k1", "k2", "3", "word");

        assertThat(ours.call(command))
            .as("-Dseed=%d, script %d%n%s", seed, i, script)
            .isEqualTo(theirs.call(command));
      }
      assertThat(ours.executor.internalErrors()).isZero();
    }
  }

  private static byte[][] command(String... words) {
    byte[][] command = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      command[i] = words[i].getBytes(StandardCharsets.UTF_8);
    }
    return command;
  }
}
