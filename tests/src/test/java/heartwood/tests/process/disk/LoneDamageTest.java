package heartwood.tests.process.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.StartException;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.FileRemains;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeded faults in the files of a node without peers. Each key must be right, named or counted. */
@Tag("slow")
@Tag("long")
class LoneDamageTest {
  private static final int PAGE = 4096;
  private static final int META_TXN = 144;
  private static final int FAULTS_A_NODE = 10;
  private static final List<String> FAULTS =
      List.of(
          "bit",
          "bit",
          "bit",
          "two-bits",
          "live-row",
          "live-row",
          "live-row",
          "header-bit",
          "branch-bit",
          "count-bit",
          "zeroed-page",
          "other-page",
          "older-page",
          "truncated",
          "deleted");

  private final Map<String, Integer> outcomes = new TreeMap<>();
  private long keyCount;
  private long rightCount;
  private long doubtedCount;

  @Test
  void everyKeyIsRightNamedOrCounted(@TempDir Path root) throws Exception {
    TestLog.current().allowErrors("node failed, stopping", "node stopped after a failure");
    int count = Sizes.of("damage.faults", 4, 20);
    int left = count;
    for (long seed = Long.getLong("test.seed", 1); left > 0; seed++) {
      Random random = new Random(seed);
      Path home = root.resolve("seed-" + seed);
      SalvageLoad load = fill(home, random, seed % 4 != 0, seed % 3 == 0);
      for (int i = 0; i < FAULTS_A_NODE && left-- > 0; i++) {
        Path directory = copyToDamage(home);
        String fault = "seed " + seed + ": " + harm(directory, home.resolve("older"), random);
        try {
          outcomes.merge(recover(directory, load, fault, i % 5 == 4), 1, Integer::sum);
        } catch (Exception | AssertionError e) {
          throw new AssertionError(fault, e);
        }
        Directories.delete(directory);
      }
      Directories.delete(home);
    }

    System.out.printf(
        "outcomes: %s; right after a salvage with losses: %d of %d keys; kept but in doubt: %d%n",
        outcomes, rightCount, keyCount, doubtedCount);
    if (count >= 100) { // A few faults may all be severe.
      assertThat(rightCount).isGreaterThan(keyCount * 9 / 10);
      assertThat(doubtedCount).isLessThan(keyCount / 3);
      assertThat(outcomes.getOrDefault("beyond salvage", 0)).isLessThan(count / 25);
    }
  }

  /** The state then opens at its commit before the last, which the log has left behind. */
  @Test
  void lostWriteOfTheLastMetaPageIsReported(@TempDir Path home) throws Exception {
    TestLog.current().allowErrors("node failed, stopping", "node stopped after a failure");
    SalvageLoad load = fill(home, new Random(1), true, false);
    Path directory = copyToDamage(home);
    byte[] file = Files.readAllBytes(directory.resolve(LoneNode.STATE));
    ByteBuffer metas = ByteBuffer.wrap(file).order(ByteOrder.nativeOrder());
    int newest = metas.getLong(META_TXN) > metas.getLong(PAGE + META_TXN) ? 0 : PAGE;
    byte[] older = Files.readAllBytes(home.resolve("older").resolve(LoneNode.STATE));
    System.arraycopy(older, newest, file, newest, PAGE);
    Files.write(directory.resolve(LoneNode.STATE), file);

    assertThat(recover(directory, load, "older meta page of the state", false))
        .isIn("salvaged, all in doubt", "rebuilt itself", "harmless");
  }

  private static Path copyToDamage(Path home) throws IOException {
    Path directory = home.resolve("damaged");
    LoneNode.copy(home.resolve("sound"), directory);
    Files.delete(directory.resolve("ORIGIN")); // This is damage in place.
    Files.writeString(directory.resolve("RUNNING"), "1 failed"); // In place of a scrub.
    return directory;
  }

  private static SalvageLoad fill(
      Path home, Random random, boolean compactsLog, boolean stopsInOrder) throws Exception {
    Path directory = home.resolve("sound");
    SalvageLoad load = new SalvageLoad(random);
    try (LoneNode node = new LoneNode(directory)) {
      node.run(
          "ACL SETUSER default >revoked",
          "SET flushed 1",
          random.nextBoolean() ? "FLUSHALL" : "DEL flushed",
          "FT.CREATE all PREFIX 1 hash: SCHEMA f TAG");
      load.prepare(node);
      for (int i = 0; i < 3; i++) {
        load.tokens.write(node, i == 0 ? 3000 : 100);
        node.checkpoint();
      }
      load.beginRecording(node);
      load.writeTokens(node, 100);
      node.checkpoint();
      LoneNode.copy(directory.resolve("state"), home.resolve("older/state"));
      LoneNode.copy(directory.resolve("log"), home.resolve("older/log"));
      load.writeTokens(node, 100);
      node.run("ACL SETUSER default resetpass >secret");
      node.node.close();
    }
    if (compactsLog) {
      LoneNode.compactLog(directory);
    }
    try (LoneNode node = new LoneNode(directory).logIn()) {
      load.writeTail(node);
      if (stopsInOrder) {
        node.node.close();
      }
    }
    return load;
  }

  private static String harm(Path directory, Path older, Random random) throws IOException {
    while (true) {
      String part =
          List.of("state-", "state-", "state-", "state-", "log/data", "journal", "")
              .get(random.nextInt(7));
      List<Path> files =
          LoneNode.filesOf(directory).stream()
              .filter(file -> file.toString().contains(part))
              .toList();
      Path file = files.get(random.nextInt(files.size()));
      String fault = FAULTS.get(random.nextInt(FAULTS.size()));
      if (fault.equals("deleted")) {
        Path gone = random.nextBoolean() ? file : file.getName(0);
        Directories.delete(directory.resolve(gone));
        return gone + " deleted";
      }
      if (fault.equals("live-row")) {
        return "two bits in row " + harmRow(directory.resolve(LoneNode.STATE), random);
      }
      byte[] now = Files.readAllBytes(directory.resolve(file));
      byte[] then =
          Arrays.copyOf(
              Files.exists(older.resolve(file)) ? Files.readAllBytes(older.resolve(file)) : now,
              now.length);
      byte[] unwanted = fault.equals("older-page") ? then : new byte[now.length];
      int[] pages =
          IntStream.iterate(0, at -> at + 16 <= now.length, at -> at + PAGE)
              .filter(
                  at ->
                      !Arrays.equals(
                          now,
                          at,
                          Math.min(at + PAGE, now.length),
                          unwanted,
                          at,
                          Math.min(at + PAGE, now.length)))
              .filter(at -> !fault.equals("branch-bit") || now[at + 10] == 1)
              .toArray();
      if (pages.length == 0) {
        continue;
      }
      int at = pages[random.nextInt(pages.length)];
      int length = Math.min(PAGE, now.length - at);
      int[] used = IntStream.range(at, at + length).filter(i -> now[i] != 0).toArray();
      byte bit = (byte) (1 << random.nextInt(8));
      switch (fault) {
        case "bit", "branch-bit" -> now[used[random.nextInt(used.length)]] ^= bit;
        case "two-bits" ->
            now[used[random.nextInt(used.length)]] ^= (byte) (3 << random.nextInt(7));
        case "header-bit" -> now[at + random.nextInt(16)] ^= bit;
        case "count-bit" -> now[at + 12] ^= bit;
        case "other-page" ->
            System.arraycopy(
                now,
                Math.min(now.length - length, pages[random.nextInt(pages.length)]),
                now,
                at,
                length);
        default -> System.arraycopy(unwanted, at, now, at, length);
      }
      Files.write(
          directory.resolve(file), fault.equals("truncated") ? Arrays.copyOf(now, at) : now);
      return file + " " + fault + " at " + at;
    }
  }

  /** Most of a file is free or history, so the other faults rarely hit a key. */
  private static String harmRow(Path file, Random random) throws IOException {
    List<String> rows = new ArrayList<>();
    try (FileRemains remains = requireNonNull(FileRemains.open(file.resolveSibling("")))) {
      remains
          .commits()
          .get(0)
          .walk("current", (key, row, wasCorrected) -> rows.add(ISO_8859_1.decode(row).toString()));
    }
    int number = random.nextInt(rows.size());
    char[] harmed = rows.get(number).toCharArray();
    int at = random.nextInt(harmed.length);
    harmed[at] = (char) (harmed[at] ^ 3);
    Files.writeString(
        file,
        Files.readString(file, ISO_8859_1).replace(rows.get(number), new String(harmed)),
        ISO_8859_1);
    return number + " of the state";
  }

  private String recover(Path directory, SalvageLoad load, String fault, boolean dropsHistory)
      throws Exception {
    try (LoneNode node = new LoneNode(directory).logIn()) {
      assertThat(differences(load.values(), WholeKeys.read(node))).isEmpty();
      assertThat(directory.resolve("before-salvage-1")).doesNotExist();
      return Files.exists(directory.resolve("before-rebuild")) ? "rebuilt itself" : "harmless";
    } catch (StartException refusal) {
      assertThat(refusal)
          .hasMessageEndingWith("heartwood recover --salvage --dir " + directory)
          .hasMessageNotContaining("other node");
    }
    String report;
    try {
      report = LoneNode.salvage(directory, dropsHistory);
    } catch (UnusableDirectoryException e) {
      assertThat(e).hasMessageStartingWith("nothing can be salvaged");
      assertThat(fault).contains(" state");

      System.out.println(fault + ": " + e.getMessage());
      return fault.matches(".*(deleted|truncated).*")
          ? "state deleted or truncated"
          : "beyond salvage";
    }
    try (LoneNode node = new LoneNode(directory).logIn()) {
      String outcome = judge(node, load, report);
      node.run("SET later 1");
      return outcome;
    }
  }

  private String judge(LoneNode node, SalvageLoad load, String report) throws IOException {
    Map<String, List<Reply>> found = WholeKeys.read(node);
    List<String> wrong = differences(load.values(), found);
    long missing =
        count(
            report,
            report.contains("count of the keys is lost")
                ? "(\\d+) rows? of the state"
                : "(\\d+) (?:key is|keys are) lost");
    long outdated =
        report.contains("Any entries") || report.contains("state is older")
            ? Long.MAX_VALUE
            : SalvageLoad.KEYS_AN_ENTRY
                * count(report, "(\\d+) (?:entry|entries|records?) of the log");
    for (String key : wrong) {
      boolean isNamed = report.contains(" " + key + "\n");
      boolean isEarlier = load.hasHad(key, found.get(key));
      assertThat(
              isNamed
                  || (!found.containsKey(key) && missing-- > 0)
                  || (isEarlier && outdated-- > 0))
          .as("%s in%n%s", key, report)
          .isTrue();
    }
    if (!report.contains("Search indexes")) {
      assertThat(Replied.number(Replied.elements(node.run("FT.SEARCH all * LIMIT 0 0")).get(0)))
          .isEqualTo(found.keySet().stream().filter(key -> key.startsWith("0 \"hash:")).count());
    }
    if (!wrong.isEmpty()) {
      doubtedCount +=
          found.keySet().stream().filter(key -> report.contains(" " + key + "\n")).count();
      keyCount += load.values().size();
      rightCount += load.values().keySet().stream().filter(key -> !wrong.contains(key)).count();
    }
    return report.contains("ALL keys")
        ? "salvaged, all in doubt"
        : wrong.isEmpty() ? "salvaged all keys" : "salvaged with losses";
  }

  private static long count(String report, String pattern) {
    return Pattern.compile(pattern)
        .matcher(report)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }

  private static List<String> differences(
      Map<String, List<Reply>> expected, Map<String, List<Reply>> found) {
    return Stream.concat(expected.keySet().stream(), found.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
        .toList();
  }
}
