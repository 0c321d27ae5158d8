package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cluster version 3 stores and removes large collections in other ways. Random commands must get
 * the same replies from a server that stays at version 2 and from one that is upgraded meanwhile.
 */
@Tag("slow")
@Tag("long")
class LargeCollectionsUpgradeTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int COMMANDS = Integer.getInteger("commands", 120);

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final DataServer old = new DataServer();
  private final DataServer upgraded = new DataServer();
  private int lastId;

  @Test
  void largeSortedSetsSurviveTheUpgrade() {
    compare(
        () ->
            switch (random.nextInt(10)) {
              case 0, 1 -> "ZADD k" + many(1200, () -> below(500) + " " + member());
              case 2 -> "ZREMRANGEBYRANK k " + below(300) + " -" + (1 + below(1000));
              case 3 -> "ZREMRANGEBYSCORE k " + below(500) + " " + below(500);
              case 4 -> "ZPOPMAX k " + below(random.nextBoolean() ? 5 : 2000);
              case 5 -> "ZUNIONSTORE k 1 k WEIGHTS " + (random.nextInt(9) == 0 ? "-0" : "1");
              case 6 -> "ZREM k" + many(50, this::member);
              case 7 -> "ZRANGE k " + below(500) + " +inf BYSCORE LIMIT 0 20";
              case 8 -> "ZMSCORE k" + many(50, this::member);
              default -> "ZRANGE k 0 -1 WITHSCORES";
            });
  }

  /** Long members make a deep tree. */
  private String member() {
    int number = below(9000);
    return "m".repeat(number % 4 == 0 ? 450 : 1) + number;
  }

  @Test
  void largeListsSurviveTheUpgrade() {
    compare(
        () ->
            switch (random.nextInt(10)) {
              case 0 -> "LPUSH k" + many(900, this::element);
              case 1 -> "RPUSH k" + many(900, this::element);
              case 2 -> "LREM k " + (below(4000) - 2000) + " " + element();
              case 3 -> "LREM k " + (below(5) - 2) + " " + element();
              case 4 -> "LSET k " + below(1000) + " " + element();
              case 5 -> "LINSERT k AFTER " + element() + " " + element();
              case 6 -> "LTRIM k " + below(40) + " -" + (1 + below(40));
              case 7 -> "LPOS k " + element() + " COUNT 0 RANK -1 MAXLEN " + below(2000);
              case 8 -> "LPOS k " + element() + " COUNT 0";
              default -> "LRANGE k 0 -1";
            });
  }

  private String element() {
    int number = below(200);
    return random.nextInt(4) > 0 ? "common" : "e".repeat(number % 3 * 60) + number;
  }

  @Test
  void largeStreamsSurviveTheUpgrade() {
    compare(
        () ->
            switch (random.nextInt(12)) {
              case 0 -> addEntries();
              case 1 -> "XGROUP CREATE k g " + recentId() + " MKSTREAM";
              case 2 -> "XREADGROUP GROUP g " + consumer() + " COUNT 30 STREAMS k >";
              case 3 -> "XREADGROUP GROUP g " + consumer() + " COUNT 9 STREAMS k " + recentId();
              case 4 -> "XACK k g" + many(300, this::recentId);
              case 5 -> "XCLAIM k g " + consumer() + " 0" + many(20, this::recentId) + " FORCE";
              case 6 -> "XAUTOCLAIM k g " + consumer() + " 0 " + recentId() + " COUNT 9";
              case 7 -> "XDEL k" + many(20, this::recentId);
              case 8 -> trim();
              case 9 -> random.nextInt(4) == 0 ? "XGROUP DELCONSUMER k g c0" : "XPENDING k g";
              case 10 -> "XPENDING k g - + 1000 " + consumer();
              default -> "XINFO STREAM k FULL COUNT 200";
            });
  }

  private String addEntries() {
    for (int i = 0; i < 700; i++) {
      compare("XADD k " + ++lastId + " f v");
    }
    return "XGROUP SETID k g " + recentId();
  }

  private String trim() {
    String threshold = random.nextBoolean() ? "MAXLEN ~ " + below(800) : "MINID ~ " + recentId();
    return "XTRIM k " + threshold + " LIMIT " + below(3) * 800;
  }

  private String recentId() {
    return "" + Math.max(0, lastId - below(700));
  }

  private String consumer() {
    return "c" + below(3);
  }

  private int below(int bound) {
    return random.nextInt(bound);
  }

  private static String many(int count, Supplier<String> word) {
    return Stream.generate(word).limit(count).collect(Collectors.joining(" ", " ", ""));
  }

  private void compare(Supplier<String> commands) {
    old.store.rules = 2;
    for (int i = 0; i < COMMANDS; i++) {
      upgraded.store.rules = i < COMMANDS / 4 ? 2 : 3;
      compare(commands.get());
    }
    upgraded.sweepRows = Integer.MAX_VALUE;
    compare("DEL k");
    assertThat(upgraded.store.rowsOf((byte) 3)).as("rows of elements").isZero();
    assertThat(upgraded.executor.internalErrors()).isZero();
  }

  private void compare(String line) {
    byte[][] command = CommandLine.parse(line);
    assertThat(upgraded.call(command))
        .as("-Dseed=%d: %.100s", SEED, line)
        .isEqualTo(old.call(command));
  }
}
