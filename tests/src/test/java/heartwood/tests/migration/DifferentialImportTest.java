package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random commands go to a real server while an import follows it. The server's own program then
 * compares an export with its data. {@code -Dimport.commands=…} makes the run longer, and {@code
 * -Dseed=…} replays one import.
 */
@Tag("slow")
@Tag("long")
class DifferentialImportTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  private static final long SEED = Long.getLong("seed", 1);
  private static final int COMMANDS = Integer.getInteger("import.commands", 4_000);
  private static final int COMMANDS_AN_IMPORT = 20_000;
  private static final String[] FLAGS = {
    "--enable-debug-command", "local", "--repl-backlog-size", "64mb"
  };

  /**
   * Excepts the round whose fields expire at once: a command may or may not still see them. A list
   * that is cut short could hide other keys.
   */
  private static final String COPIED_AGAIN =
      "key \"(?!TIMED).* in database \\d: (missing|the )|(missing|differs)\n  …";

  /** Deletes the keys that were skipped, and gives each HyperLogLog its cached count. */
  private static final String NORMALIZE =
      """
      for database = 0, 2 do
        redis.call('SELECT', database)
        for _, key in ipairs(redis.call('KEYS', '*')) do
          local type = redis.call('TYPE', key).ok
          if type == 'array' or type == 'vectorset' then redis.call('DEL', key) end
          if type == 'string' then redis.pcall('PFCOUNT', key) end
        end
      end""";

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @ParameterizedTest
  @EnumSource(names = {"REDIS_7_0", "REDIS_8_8", "VALKEY_9_1"})
  void anExportHasTheDigestOfTheSource(RealServer server) throws IOException {
    for (int done = 0; done < COMMANDS; done += COMMANDS_AN_IMPORT) {
      heartwood.run("FLUSHALL", "FUNCTION FLUSH");
      long seed = SEED + done / COMMANDS_AN_IMPORT;
      importAndCompare(server, seed, Math.min(COMMANDS - done, COMMANDS_AN_IMPORT));
    }
  }

  private void importAndCompare(RealServer server, long seed, int count) throws IOException {
    Path original = Files.createDirectory(directory.resolve("source" + seed));
    Path exported = Files.createDirectory(directory.resolve("export" + seed));
    boolean isExact = seed % 5 != 0;
    String report;
    try (Redis source = new Redis(server, original, FLAGS)) {
      RandomSourceWrites writes =
          new RandomSourceWrites(source.client, seed, isExact, seed % 2 == 1);
      writes.send(count / 10); // For the snapshot.
      try (ToolRun follower = importing(source.url(), "--follow", "--skip-unsupported")) {
        follower.awaitOutput("Caught up");
        writes.send(count);
        source.client.run("SET last 1"); // WAIT counts from this client's last write.
        follower.await(
            "-Dseed=" + seed + ": the importer has all writes",
            () -> source.client.call("WAIT", "1", "1000").equals(new Reply.IntegerReply(1)));
      }

      report = importing(source.url(), "--skip-unsupported").expect(0);

      assertThat(report.contains("Skipped")).as(report).isEqualTo(writes.hasUnsupportedKeys());
      if (isExact) {
        assertThat(report).as("-Dseed=%d", seed).doesNotContainPattern(COPIED_AGAIN);
      }
      source.client.run("SAVE");
    }
    List<Object> export = new ArrayList<>(List.of("export", "-p", heartwood.port));
    export.addAll(List.of("--to", exported.resolve("dump.rdb")));
    if (server != RealServer.REDIS_7_0) {
      export.addAll(List.of("--for", server == RealServer.VALKEY_9_1 ? "valkey" : "redis"));
    }
    new ToolRun(export.toArray()).expect(0);
    try (Redis theirs = new Redis(server, original, FLAGS);
        Redis ours = new Redis(server, exported, FLAGS)) {
      requireSameDigest(theirs.client, ours.client, seed);
      theirs.client.run("SELECT 2");
      assertThat(Replied.number(theirs.client.call("DBSIZE"))).isGreaterThan(count / 10);
    }
    System.out.printf(
        "%s seed=%d commands=%d %s%n",
        server, seed, count, report.lines().filter(line -> line.matches("(Co|Sk).*")).toList());
  }

  private static void requireSameDigest(Client theirs, Client ours, long seed) {
    theirs.call("EVAL", NORMALIZE, "0");
    ours.call("EVAL", NORMALIZE, "0");
    assertThat(ours.call("DEBUG", "DIGEST"))
        .as(() -> "-Dseed=" + seed + ", keys that differ: " + differingKeys(theirs, ours))
        .isEqualTo(theirs.call("DEBUG", "DIGEST"));
  }

  private static List<String> differingKeys(Client theirs, Client ours) {
    theirs.run("SELECT 2");
    ours.run("SELECT 2");
    return Replied.texts(theirs.call("KEYS", "*")).stream()
        .filter(
            key ->
                !theirs
                    .call("DEBUG", "DIGEST-VALUE", key)
                    .equals(ours.call("DEBUG", "DIGEST-VALUE", key)))
        .limit(20)
        .toList();
  }
}
