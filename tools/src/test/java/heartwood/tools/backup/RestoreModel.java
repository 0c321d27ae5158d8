package heartwood.tools.backup;

import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.clock.AdjustableClock;
import heartwood.server.config.ConfigException;
import heartwood.storage.Directories;
import heartwood.tools.backup.NodeContent.Item;
import heartwood.tools.console.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes at random between backups, archive runs, restarts and rollbacks, and records what the node
 * holds at each moment. A restored node must hold exactly that, less what has expired since and
 * what the restore has named as left out. A restart is also a checkpoint. Confined to one thread.
 */
final class RestoreModel {
  private static final int STEPS = 16;

  /**
   * The clock is stepped in whole ticks, and also runs on by itself for some seconds. So moments
   * and expiries lie well between two ticks.
   */
  private static final Duration TICK = Duration.ofMinutes(20);

  private static final Pattern FOLDER = Pattern.compile("archiving to (.+) from entry");

  /** K and L become keys, F a field or member, V a value, J a JSON string, and T a time to live. */
  private static final List<String> WRITES =
      """
      SET K V|SET K V PX T|SET K V EX 600|SET K V PX T|APPEND K V|DEL K|PEXPIRE K T|PEXPIRE K T|PERSIST K
      HSET K F V F V|HSET K F V|HDEL K F|HPEXPIRE K T FIELDS 1 F|HSETEX K PX T FIELDS 1 F V
      HPERSIST K FIELDS 1 F|RPUSH K V V|RPUSH K V|LPOP K|SADD K F V|SPOP K|ZADD K T F|ZADD K T V
      XADD K * F V|XGROUP CREATE K g 0 MKSTREAM|XREADGROUP GROUP g F COUNT 1 STREAMS K >
      JSON.SET K $ {"a":[],"n":9}|JSON.SET K $ {"a":[1]}|JSON.SET K F J|JSON.ARRAPPEND K $.a J
      JSON.NUMINCRBY K $..n 1|JSON.DEL K F
      RENAME K L|COPY K L REPLACE|MOVE K 1|EVAL redis.call('set',KEYS[1],math.random()) 1 K
      """
          .lines()
          .flatMap(line -> Pattern.compile("\\|").splitAsStream(line))
          .toList();

  private record Recorded(String revision, Instant time, List<Item> content) {}

  /** A stopped node's directory, and the moments that led to it. */
  private record Copy(Path directory, List<Recorded> history) {}

  /** A backup or a folder of the archive, which must restore each of these moments. */
  private record Saved(Path source, List<Recorded> history) {}

  private final Path directory;
  private final Path archive;
  private final long seed;
  private final SplittableRandom random;
  private final boolean losesHistory;
  private final AdjustableClock clock = new AdjustableClock();
  private final List<Copy> copies = new ArrayList<>();
  private final List<Saved> saved = new ArrayList<>();
  private final Set<String> deletedLibraries = new HashSet<>();
  private List<Recorded> history = new ArrayList<>();
  private Path data;
  private TestNode node;
  private int pathCount;

  RestoreModel(Path directory, long seed) throws ConfigException {
    this.directory = directory;
    this.seed = seed;
    archive = directory.resolve("archive");
    random = new SplittableRandom(seed);
    losesHistory = seed % 3 == 0;
    clock.set(Duration.ofDays(-2));
    data = directory.resolve("data");
    node = new TestNode(data, clock);
  }

  void run() throws Exception {
    try {
      if (losesHistory) {
        node.run(
            "CONFIG SET history-max-versions-per-key 3", "CONFIG SET history-exclude-pattern k0");
      }
      for (int step = 0; step < STEPS; step++) {
        write();
        disturb();
      }
      archive();
      restart();
      backUp(); // It has no log, so a restore takes its moments from the history.
    } finally {
      node.close();
    }

    assertThat(succeeding("verify", archive)).doesNotContain("does not continue");
    Saved lastFolder = saved.get(saved.size() - 2);
    for (Saved source : List.of(lastFolder, saved.get(saved.size() - 1), pick(saved))) {
      check(source.source(), pick(source.history()));
    }
  }

  private void write() {
    for (int i = random.nextInt(4, 10); i > 0; i--) {
      node.run("SELECT " + (random.nextInt(5) == 0 ? 1 : 0));
      node.call(command()); // It may meet a key of another type.
    }
    history.add(
        new Recorded(node.now(), clock.instant().plus(TICK.dividedBy(4)), NodeContent.of(node)));
    clock.advance(TICK.multipliedBy(random.nextInt(1, 4)));
  }

  private String[] command() {
    String library = "library" + random.nextInt(2);
    String template =
        switch (random.nextInt(80)) {
          case 0 -> "FLUSHDB";
          case 1 -> "SWAPDB 0 1";
          case 2, 3 -> losesHistory ? "TIMELINE PURGE K" : "DEL K";
          case 4 -> "FUNCTION DELETE " + library;
          case 5, 6 -> "FUNCTION LOAD REPLACE CODE";
          default -> pick(WRITES);
        };
    if (template.startsWith("FUNCTION DELETE")) {
      deletedLibraries.add(library);
    }
    String[] words = template.split(" ", -1);
    for (int i = 0; i < words.length; i++) {
      words[i] =
          switch (words[i]) {
            case "K", "L" -> "k" + random.nextInt(6);
            case "F" -> "f" + random.nextInt(3);
            // A long value gives its key rows of its own.
            case "V" -> "v".repeat(random.nextInt(6) == 0 ? 5000 : 1) + random.nextInt(1000);
            case "J" -> '"' + "v".repeat(random.nextInt(3) == 0 ? 5000 : 1) + '"';
            case "T" ->
                String.valueOf(
                    TICK.toMillis() * random.nextInt(random.nextInt(4) == 0 ? 100 : 8)
                        + TICK.toMillis() / 2);
            case "CODE" ->
                "#!lua name=%s\nredis.register_function('%s',function()return(%d)end)"
                    .formatted(library, library, random.nextInt(1000));
            default -> words[i];
          };
    }
    return words;
  }

  private void disturb() throws Exception {
    switch (random.nextInt(12)) {
      case 0, 1, 2, 3 -> archive();
      case 4 -> backUp();
      case 5, 6, 7 -> {
        if (copies.isEmpty() || random.nextInt(3) == 0) {
          restart();
        } else {
          rollBack(pick(copies));
        }
      }
      default -> {}
    }
  }

  private void restart() throws Exception {
    node.close();
    copies.add(new Copy(copyOf(data), List.copyOf(history)));
    node = new TestNode(data, clock);
  }

  private void rollBack(Copy old) throws Exception {
    long archivedIndex = node.info("archive_last_index");
    node.close();
    data = copyOf(old.directory());
    history = new ArrayList<>(old.history());
    node = new TestNode(data, clock);
    // Mostly the new log overtakes the archive, so that its length does not give the fork away.
    boolean overtakes = random.nextInt(3) > 0;
    while (overtakes && node.info("raft_last_log_index") <= archivedIndex) {
      node.run("INCR filler");
    }
  }

  private void archive() {
    String interval = "--base-interval=" + (random.nextInt(5) == 0 ? "1ms" : "1d");
    String output =
        succeeding(
            "archive", "--to", archive, "-p", node.port(), "--once", "--timeout=2m", interval);
    Matcher folder = FOLDER.matcher(output);
    assertThat(folder.find()).as(output).isTrue();
    assertThat(output).doesNotContain("cannot prove", "gap");
    saved.add(new Saved(Path.of(folder.group(1)), List.copyOf(history)));
  }

  private void backUp() {
    Path file = newPath();
    succeeding("backup", "--to", file, "-p", node.port(), "--timeout=2m");
    saved.add(new Saved(file, List.copyOf(history)));
  }

  private void check(Path source, Recorded moment) throws Exception {
    boolean hasNoKey =
        moment.content().stream().allMatch(item -> item.database() == NodeContent.LIBRARY);
    String at = random.nextBoolean() || hasNoKey ? moment.revision() : moment.time().toString();
    Path restored = newPath();
    String output = restore(source, restored, at);

    try (TestNode other = new TestNode(restored, clock)) {
      List<Item> found = NodeContent.of(other);
      assertThat(found)
          .as("-Drestore.firstSeed=%d: %s at %s: %s", seed, source, at, output)
          .containsExactlyElementsOf(
              moment.content().stream()
                  .filter(item -> item.goneMillis() > clock.millis())
                  .filter(item -> found.contains(item) || !isNamedAsLeftOut(item, output))
                  .toList());
    }
  }

  /** Names the whole archive first, which must either ask or choose the right folder. */
  private String restore(Path source, Path restored, String at) {
    ToolRun run =
        ToolRun.of(
            "restore",
            source.startsWith(archive) ? archive : source,
            "--dir",
            restored,
            "--at",
            at);
    if (run.text().contains("Name one of them")) {
      assertThat(Directories.list(archive)).hasSizeGreaterThan(1);
      run = ToolRun.of("restore", source, "--dir", restored, "--at", at);
    }
    if (!run.text().contains("use --allow-missing")) {
      return run.requireExit(ExitCode.OK);
    }
    assertThat(losesHistory || !run.text().contains(" keys ")).as(run.text()).isTrue();
    return succeeding("restore", source, "--dir", restored, "--at", at, "--allow-missing");
  }

  private boolean isNamedAsLeftOut(Item item, String output) {
    if (item.database() == NodeContent.LIBRARY) {
      return output.contains("library " + item.name())
          || (deletedLibraries.contains(item.name()) && output.contains("stay deleted"));
    }
    return output.contains('"' + item.name() + "\" in database " + item.database())
        || output.contains("pattern \"" + item.name() + '"');
  }

  private Path copyOf(Path original) throws Exception {
    Path copy = newPath();
    TestNode.copy(original, copy);
    return copy;
  }

  private Path newPath() {
    return directory.resolve("path" + ++pathCount);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
