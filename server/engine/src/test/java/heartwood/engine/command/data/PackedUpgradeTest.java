package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.keyspace.StrictStore;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomSmallCollections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Random commands around the limits of packed values, on a server that stays at cluster version 2
 * and on one that is upgraded meanwhile. Both must report the same values and the same history.
 * {@code -Dseed=…} replays a run, {@code -Dcommands=…} makes it longer.
 */
class PackedUpgradeTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int COMMANDS = Integer.getInteger("commands", 700);

  private final Random random = new Random(SEED);
  private final RandomSmallCollections commands = new RandomSmallCollections(SEED);
  private final StrictStore oldStore = new StrictStore();
  private final StrictStore upgradedStore = new StrictStore();
  private final DataServer old = new DataServer(oldStore);
  private final DataServer upgraded = new DataServer(upgradedStore);

  @Test
  void valuesAndHistoryReadTheSameInBothLayouts() {
    oldStore.rules = 2;
    for (int i = 0; i < COMMANDS; i++) {
      upgradedStore.rules = i < COMMANDS / 10 ? 2 : 3;
      compare(commands.next());
      read(commands.key());
      endEntry();
    }

    compare("FLUSHALL");
    upgraded.sweepRows = Integer.MAX_VALUE;
    upgradedStore.raiseHorizon(upgraded.revision);
    upgraded.endEntry();
    assertThat(upgradedStore.rowsOf((byte) 3)).as("rows of elements").isZero();
    assertThat(upgraded.executor.internalErrors()).isZero();
  }

  private void read(String key) {
    long revision = Math.max(2, old.revision - random.nextInt(200));
    String all =
        key.startsWith("h")
            ? "HGETALL " + key
            : key.startsWith("z") ? "ZRANGE " + key + " 0 -1 WITHSCORES" : "SMEMBERS " + key;
    switch (random.nextInt(8)) {
      case 0 -> compare("HISTORY " + key + " COUNT 3 FROM @" + revision);
      case 1 -> compare("TIMELINE DIFF @" + revision + " now COUNT 1000");
      case 2 -> compare("OBJECT ENCODING " + key);
      case 3 -> compare("MEMORY USAGE " + key + " SAMPLES 0");
      case 4 -> {
        byte[][] words = words(all);
        assertThat(Replies.normalized(words, upgraded.callAt(revision, words)))
            .isEqualTo(Replies.normalized(words, old.callAt(revision, words)));
      }
      case 5 -> compare(all);
      default -> compareFieldHistory(key, revision);
    }
  }

  private void compareFieldHistory(String key, long from) {
    byte[][] words =
        words("HISTORY " + key + " FIELD " + commands.name(key) + " FROM @" + from + " COUNT 1000");
    List<?> events = (List<?>) upgraded.call(words);

    assertThat(events).as("-Dseed=%d: %s", SEED, Replies.shown(words)).isEqualTo(old.call(words));
  }

  private void endEntry() {
    for (DataServer server : List.of(old, upgraded)) {
      server.endEntry();
      server.stampMillis++;
    }
  }

  private void compare(String line) {
    compare(words(line));
  }

  private void compare(byte[][] command) {
    assertThat(Replies.normalized(command, upgraded.call(command)))
        .as("-Dseed=%d: %.200s", SEED, Replies.shown(command))
        .isEqualTo(Replies.normalized(command, old.call(command)));
  }

  private static byte[][] words(String line) {
    return RandomCommands.bytes(line.split(" ", -1));
  }
}
