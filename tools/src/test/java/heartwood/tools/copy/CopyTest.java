package heartwood.tools.copy;

import static heartwood.tools.backup.ToolRun.failing;
import static heartwood.tools.backup.ToolRun.succeeding;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.ConfigException;
import heartwood.testsupport.Await;
import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.RewritingProxy;
import heartwood.tools.backup.TestNode;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CopyTest {
  private static final String LARGE_LIST =
      "for i = 1, 1500 do redis.call('rpush', KEYS[1], string.rep('x', 1000) .. i) end";
  private static final String FILL =
      "for i = 1, ARGV[2] do redis.call('set', ARGV[1] .. i, string.rep('x', 100000)) end";

  @AutoClose private TestNode source;
  @AutoClose private TestNode target;

  @BeforeAll
  void start(@TempDir Path directory) throws ConfigException {
    source = new TestNode(directory.resolve("source"));
    target = new TestNode(directory.resolve("target"));
  }

  @BeforeEach
  void clear() {
    source.run("SELECT 0", "FLUSHALL");
    target.run(
        "SELECT 0", "FLUSHALL", "CONFIG SET max-data-bytes 0", "CONFIG SET rollback-on-error no");
    target.call("CONFIG", "SET", "history-exclude-pattern", "");
    target.call("CONFIG", "SET", "cache-keys", "");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 1500})
  void everyTypeArrivesWithItsExpiriesAndThePrintedUndoTakesItBack(int elementCount) {
    source.run("SELECT 5");
    target.run("SELECT 5", "SET k:hash mine", "SET other mine");
    List<String> reads = EveryType.write(source, elementCount);
    source.run("SET unchosen 1");

    String text = succeeding(copy("--match", "k:*", "--db", 5, "--replace", "--yes"));

    assertThat(text).contains("to create: 6 keys", "to overwrite: 1 key", "Copied 7 keys.");
    assertThat(target.call("DBSIZE")).isEqualTo("8");
    for (String read : reads) {
      assertThat(EveryType.read(target, read))
          .as(read)
          .isEqualTo(EveryType.read(source, read))
          .doesNotContain("(error)");
    }

    target.run("SET later 1");
    succeeding(printedUndo(text));
    assertThat(target.call("KEYS", "*").split(" ", -1))
        .containsExactlyInAnyOrder("k:hash", "other", "later");
    assertThat(target.call("GET", "k:hash")).isEqualTo("mine");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 1500})
  @Tag("long")
  void streamStillKnowsWhatItsProducersHaveSent(int entryCount) {
    source.run("XADD s IDMP p forgotten * f v", "XCFGSET s IDMP-DURATION 3600 IDMP-MAXSIZE 2000");
    String first = source.call("XADD", "s", "IDMPAUTO", "q", "*", "f", "v");
    String last =
        source.call(
            "EVAL",
            "local id; for i = 1, ARGV[1] do id = redis.call('xadd', 's', 'idmp', 'p', i, '*',"
                + " 'f', string.rep('x', 1000)) end; return id",
            "0",
            "" + entryCount);

    succeeding(copy("--match", "s", "--yes"));

    assertThat(target.call("XADD", "s", "IDMP", "p", "" + entryCount, "*", "f", "v"))
        .isEqualTo(last);
    assertThat(target.call("XADD", "s", "IDMPAUTO", "q", "*", "f", "v")).isEqualTo(first);
    assertThat(target.call("XINFO", "STREAM", "s"))
        .contains("3600 idmp-maxsize 2000 pids-tracked 2 iids-tracked " + (entryCount + 1));
  }

  @Test
  void nothingIsWrittenWithoutConsentAndPresentKeysStay() {
    source.run("MSET a old b old");
    target.run("SET a mine");
    String before = target.now();

    assertThat(succeeding(copy("--match", "*", "--dry-run")))
        .contains("to create: 1 key, namely \"b\"");
    assertThat(answering("n", () -> {}, copy("--match", "*")).requireExit(ExitCode.FAILED))
        .contains("Nothing was written");
    assertThat(failing(copy("--match", "c*", "--yes"))).contains("no such key");
    assertThat(target.call("TIMELINE", "DIFF", before, "now")).isEqualTo("0 ");

    answering("y", () -> {}, copy("--match", "*")).requireExit(ExitCode.OK);
    assertThat(target.call("MGET", "a", "b")).isEqualTo("mine old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  @Tag("long")
  void keyThatAClientCreatesAfterThePreviewStays(String rollbackOnError) {
    target.run("CONFIG SET rollback-on-error " + rollbackOnError);
    source.run("MSET a old b old c old");
    source.call("EVAL", LARGE_LIST, "1", "large");

    ToolRun run = answering("y", () -> target.run("MSET b new large new"), copy("--match", "*"));

    assertThat(run.requireExit(ExitCode.OK))
        .contains("Copied 2 keys.", "created them meanwhile: 2 keys");
    assertThat(target.call("MGET", "a", "b", "c", "large")).isEqualTo("old new old new");
    assertThat(target.call("DBSIZE")).isEqualTo("4");
  }

  @Test
  @Tag("long")
  void repeatedRunSkipsAQueueThatClientsHaveConsumedSince() {
    source.run("RPUSH queue job", "ACL SETUSER reader reset on >p ~* +@all -watch");
    source.call("EVAL", LARGE_LIST, "1", "large");
    Object[] command = {
      "copy",
      "redis://reader:p@127.0.0.1:" + source.port(),
      "-p",
      target.port(),
      "--match",
      "*",
      "--yes"
    };
    assertThat(failing(command)).contains("NOT COPIED: 1 key", "+watch");
    assertThat(target.call("LPOP", "queue")).isEqualTo("job");

    source.run("ACL SETUSER reader +watch");

    assertThat(succeeding(command))
        .contains("written by the interrupted run: 1 key", "Copied 1 key.");
    assertThat(target.call("KEYS", "*")).isEqualTo("large");
  }

  @Test
  void momentGivesOldValuesAndLeavesOutThoseThatHaveExpired(@TempDir Path directory)
      throws IOException {
    source.run("MSET a old b old unlisted old");
    source.run("SET session old PX 1");
    String moment = "@" + source.call("HISTORY", "session", "REV", "COUNT", "1").split(" ", -1)[0];
    source.run("FLUSHALL", "SET a new");
    target.run("SET session mine", "SET later mine");
    Await.until("the expiry", () -> source.call("EXISTS", "session").equals("0"));
    Path keys = Files.writeString(directory.resolve("keys"), "a\r\nb\r\nsession\r\nlater\r\n");

    String text = succeeding(copy("--keys", keys, "--at", moment, "--replace", "--yes"));

    assertThat(text)
        .contains("TTL has passed: 1 key", "not in the source: 1 key, namely \"later\"");
    assertThat(target.call("MGET", "a", "b", "session", "unlisted"))
        .isEqualTo("old old mine (nil)");
  }

  @Test
  void misreadLinesOfAListAreNamed(@TempDir Path directory) throws IOException {
    source.run("MSET u:1 1 u:2 1 u:3 1 other 1");
    Path keys = Files.writeString(directory.resolve("keys"), "u:1\nu:2,\n1) \"u:3\"\nother\n");

    for (String run : List.of("--dry-run", "--yes", "--yes")) {
      assertThat(ToolRun.of(copy("--keys", keys, "--match", "u:*", run)).requireExit(4))
          .contains("2 listed keys", "\"1) \\\"u:3\\\"\" \"u:2,\"");
    }

    assertThat(target.call("KEYS", "*")).isEqualTo("u:1");
  }

  @Test
  void momentNamesTheKeysThatItCannotShow() {
    source.run("CONFIG SET history-exclude-pattern visit:*", "MSET visit:2 old a old");

    ToolRun run =
        answering("y", () -> source.run("SET visit:2 new"), copy("--match", "*", "--at", "now"));

    assertThat(run.requireExit(ExitCode.FAILED))
        .contains("history-exclude-pattern visit:*", "NOT COPIED: 1 key, namely \"visit:2\"");
    assertThat(target.call("MGET", "a", "visit:2")).isEqualTo("old (nil)");
  }

  @Test
  void missingRightStopsTheCopyBeforeItsFirstWrite() {
    source.run("MSET order:1 a price:1 b");
    target.run("ACL SETUSER app reset on >p ~order:* +@all +@history");
    Object[] all = copy("--match", "*", "--user", "app", "-a", "p", "--yes");
    assertThat(failing(all)).contains("ACL SETUSER: ~heartwood:copy:*");
    target.run("ACL SETUSER app ~heartwood:copy:*");

    assertThat(failing(all)).contains("forbidden to this user: 1 key, namely \"price:1\"");
    assertThat(target.call("DBSIZE")).isEqualTo("0");

    succeeding(copy("--match", "order:*", "--user", "app", "-a", "p", "--yes"));
    assertThat(target.call("KEYS", "*")).isEqualTo("order:1");
  }

  @Test
  @Tag("long")
  void otherUserOfCopySeesNeitherALargeKeyNorTheJournal() {
    String rights =
        " reset on >p +@read +@write +@transaction +info +time +timeline|now +client|setname"
            + " ~heartwood:copy:* +@history +select";
    target.run("ACL SETUSER ann" + rights + " ~payroll", "ACL SETUSER bob" + rights + " ~bob:*");
    source.call("EVAL", LARGE_LIST, "1", "payroll");
    String before = target.now();

    succeeding(copy("--match", "*", "--user", "ann", "-a", "p", "--yes"));
    target.run("SET bob:1 own");

    assertThat(target.call("LLEN", "payroll")).isEqualTo("1500");
    String changes =
        succeeding(
            "changes", "--csv", "--from", before, "-p", target.port(), "--user", "bob", "-a", "p");
    assertThat(changes.lines().skip(1)).singleElement().asString().contains("bob:1");
  }

  @Test
  void quotaStopsTheCopyBeforeItsFirstWrite() {
    source.run("SET small 1", "SETRANGE large 30000000 x");
    target.run("CONFIG SET max-data-bytes 30mb");

    assertThat(failing(copy("--match", "*", "--yes")))
        .contains("does not fit", "CONFIG SET max-data-bytes");
    assertThat(target.call("DBSIZE")).isEqualTo("0");
  }

  @Test
  void hashWhoseFieldsHaveAllExpiredReplacesNothing() {
    source.run("MULTI", "HSET all f old", "HSET some f old g old");
    source.run("HPEXPIRE all 1 FIELDS 1 f", "HPEXPIRE some 1 FIELDS 1 f", "EXEC");
    String moment = "@" + source.call("HISTORY", "all", "REV", "COUNT", "1").split(" ", -1)[0];
    Await.until("the expiry", () -> source.call("EXISTS", "all").equals("0"));
    target.run("HSET all f mine", "HSET some f mine");

    String text = succeeding(copy("--match", "*", "--at", moment, "--replace", "--yes"));

    assertThat(target.call("HGETALL", "all")).isEqualTo("f mine");
    assertThat(target.call("HGETALL", "some")).isEqualTo("g old");
    assertThat(text).contains("Copied 1 key.", "meanwhile: 1 key, namely \"all\"");
  }

  @Test
  void userWithKeyPatternsCopiesExactExpiries() {
    source.run(
        "ACL SETUSER narrow reset on >p ~order:* +@all +@history",
        "SET order:1 a PXAT 9999999999999");
    String url = "redis://narrow:p@127.0.0.1:" + source.port();

    succeeding("copy", url, "-p", target.port(), "--match", "order:*", "--at", "now", "--yes");

    assertThat(target.call("PEXPIRETIME", "order:1")).isEqualTo("9999999999999");
  }

  @Test
  void keyThatScanReturnsTwiceIsCopiedOnce() throws IOException {
    source.run("RPUSH queue job");
    String name = "$5\r\nqueue\r\n";
    AtomicBoolean isRepeated = new AtomicBoolean();
    UnaryOperator<String> repeat =
        reply -> {
          isRepeated.compareAndSet(false, reply.contains("*1\r\n" + name));
          return reply.replace("*1\r\n" + name, "*2\r\n" + name + name);
        };

    try (RewritingProxy redis = new RewritingProxy(source.port(), repeat)) {
      String text = succeeding("copy", redis.url(), "-p", target.port(), "--match", "*", "--yes");

      assertThat(isRepeated).isTrue();
      assertThat(target.call("LRANGE", "queue", "0", "-1")).isEqualTo("job");
      assertThat(text).contains("to create: 1 key", "Copied 1 key.");
    }
  }

  @Test
  @Tag("long")
  void cacheGivesWayToACopyOnlyIfItMayEvict(@TempDir Path directory) throws ConfigException {
    source.call("EVAL", FILL, "0", "order:", "100");
    try (TestNode full = new TestNode(directory, "--cache-keys", "page:*")) {
      assertThat(full.call("EVAL", FILL, "0", "page:", "300")).isEqualTo("(nil)");
      full.run("ACL SETUSER checkpoint", "CONFIG SET max-data-bytes 40mb");
      Await.until(
          "the measurement",
          () -> full.info("data_bytes") > 28_000_000 && full.info("cache_used_keys") == 300);
      Object[] command = {
        "copy", "redis://127.0.0.1:" + source.port(), "-p", full.port(), "--match", "*", "--yes"
      };
      assertThat(failing(command)).contains("does not fit");

      full.run("CONFIG SET cache-max-bytes 1gb");
      Await.until("the limit", () -> full.info("cache_max_bytes") > 0);

      assertThat(succeeding(command)).contains("Copied 100 keys.");
    }
  }

  @Test
  @Tag("long")
  void historyOfAnyRetentionGivesWayToACopy(@TempDir Path directory) throws ConfigException {
    source.call("EVAL", FILL, "0", "order:", "100");
    try (TestNode full = new TestNode(directory, "--history-retention", "7d")) {
      full.call("EVAL", FILL, "0", "old:", "300");
      full.run("FLUSHALL", "ACL SETUSER checkpoint", "CONFIG SET max-data-bytes 40mb");
      Await.until("the measurement", () -> full.info("history_bytes") > 28_000_000);

      String from = "redis://127.0.0.1:" + source.port();
      assertThat(succeeding("copy", from, "-p", full.port(), "--match", "*", "--yes"))
          .contains("Copied 100 keys.");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"history-exclude-pattern", "cache-keys"})
  @Tag("long")
  void largeKeyWithoutHistoryLeavesNoneUnderItsTemporaryName(String setting) {
    source.call("EVAL", LARGE_LIST, "1", "private");
    source.call("EVAL", LARGE_LIST, "1", "public");
    target.run("CONFIG SET " + setting + " private");
    String before = target.now();

    assertThat(succeeding(copy("--match", "*", "--yes"))).doesNotContain("WARNING");

    assertThat(readablePartials(before)).hasSize(1);
    assertThat(target.call("LLEN", "private")).isEqualTo("1500");
    assertThat(target.call("HISTORY", "public")).contains(readablePartials(before).get(0));
    target.run("TIMELINE PURGE public");
    assertThat(readablePartials(before)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-timeline|purge", "-at -timeline|purge"})
  @Tag("long")
  void userThatMayNotPurgeGetsTheCommand(String rules) {
    source.call("EVAL", LARGE_LIST, "1", "private");
    target.run(
        "CONFIG SET cache-keys private", "ACL SETUSER app reset on >p ~* +@all +@history " + rules);
    String before = target.now();

    String text = succeeding(copy("--match", "*", "--user", "app", "-a", "p", "--yes"));

    assertThat(readablePartials(before)).hasSize(1);
    String purge = "TIMELINE PURGE " + readablePartials(before).get(0);
    assertThat(text).contains(purge);
    target.run(purge);
    assertThat(readablePartials(before)).isEmpty();
  }

  @Test
  @Tag("long")
  void largeKeyThatAClientCreatesFirstLeavesNoHistoryAndTheUndoStillWorks() {
    source.run("SET small old");
    source.call("EVAL", LARGE_LIST, "1", "large");
    String before = target.now();

    ToolRun run = answering("y", () -> target.run("SET large new"), copy("--match", "*"));

    assertThat(readablePartials(before)).isEmpty();
    succeeding(printedUndo(run.requireExit(ExitCode.OK)));
    assertThat(target.call("KEYS", "*")).isEqualTo("large");
  }

  @Test
  @Tag("long")
  void failedRunPurgesItsPartialKeyOrLeavesThatToTheNext() {
    source.call("EVAL", LARGE_LIST, "1", "large");
    target.run("ACL SETUSER app reset on >p ~* +@all +@history -persist");
    Object[] command = copy("--match", "*", "--user", "app", "-a", "p", "--yes");
    String before = target.now();
    failing(command);
    assertThat(readablePartials(before)).isEmpty();

    target.run("ACL SETUSER app -timeline|purge");
    failing(command);
    assertThat(readablePartials(before)).hasSize(1);

    target.run("ACL SETUSER app +@all");
    succeeding(command);
    target.run("TIMELINE PURGE large");
    assertThat(readablePartials(before)).isEmpty();
  }

  @Test
  @Tag("long")
  void repeatedRunPurgesNothingOfALargeKeyWithHistory(@TempDir Path directory) throws IOException {
    source.call("EVAL", LARGE_LIST, "1", "a");
    source.run("SADD z member");
    target.run("ACL SETUSER app reset on >p ~* +@all");
    Path keys = Files.writeString(directory.resolve("keys"), "a\nz\n");
    Object[] command = copy("--keys", keys, "--user", "app", "-a", "p");
    String before = target.now();
    answering("y", () -> target.run("ACL SETUSER app -sadd"), command).requireExit(ExitCode.FAILED);
    target.run("ACL SETUSER app +sadd");

    String text = answering("y", () -> {}, command).requireExit(ExitCode.OK);

    assertThat(text).contains("written by the interrupted run: 1 key, namely \"a\"");
    assertThat(readablePartials(before)).hasSize(1);
    succeeding(printedUndo(text.replace(" --user app --askpass", "")));
    assertThat(target.call("DBSIZE")).isEqualTo("0");
  }

  /** The temporary names that some moment since this one still shows. */
  private List<String> readablePartials(String since) {
    long last = Long.parseLong(target.now().substring(1));
    return LongStream.rangeClosed(Long.parseLong(since.substring(1)), last)
        .mapToObj(revision -> target.call("AT", "@" + revision, "KEYS", "heartwood:copy:*:*"))
        .filter(names -> !names.isEmpty())
        .flatMap(names -> Stream.of(names.split(" ", -1)))
        .distinct()
        .toList();
  }

  @Test
  void sourceThatIsReplacedAfterThePreviewStopsTheCopy(@TempDir Path directory) throws Exception {
    TestNode[] node = {new TestNode(directory.resolve("first"))};
    String port = node[0].port();
    Runnable replace =
        () -> {
          node[0].close();
          node[0] = startOn(port, directory.resolve("second"));
          node[0].run("SET a second");
        };
    Object[] command = {"copy", "redis://127.0.0.1:" + port, "-p", target.port(), "--match", "*"};
    try {
      node[0].run("SET a first");

      assertThat(answering("y", replace, command).requireExit(ExitCode.FAILED))
          .contains("another cluster or sandbox");
      assertThat(target.call("EXISTS", "a")).isEqualTo("0");

      String refusal = failing(command);
      assertThat(refusal).contains("but the source is now the cluster");
      target.run(refusal.replaceAll("(?s).*(HDEL \\S+ \\S+).*", "$1"));
      answering("y", () -> {}, command).requireExit(ExitCode.OK);
      assertThat(target.call("GET", "a")).isEqualTo("second");
    } finally {
      node[0].close();
    }
  }

  private static TestNode startOn(String port, Path directory) {
    try {
      return new TestNode(directory, "--port", port);
    } catch (ConfigException e) {
      throw new AssertionError(e);
    }
  }

  private Object[] copy(Object... options) {
    return Stream.concat(
            Stream.of("copy", "redis://127.0.0.1:" + source.port(), "-p", target.port()),
            Stream.of(options))
        .toArray();
  }

  private static Object[] printedUndo(String text) {
    String line =
        text.substring(text.lastIndexOf("heartwood rewind") + "heartwood ".length()).strip();
    return (line + " --yes").split(" ", -1);
  }

  /** Runs a command whose question is answered after something else has happened. */
  private static ToolRun answering(String answer, Runnable meanwhile, Object[] words) {
    InputStream in =
        new ByteArrayInputStream((answer + "\n").getBytes(UTF_8)) {
          @Override
          public synchronized int read(byte[] bytes, int offset, int length) {
            meanwhile.run();
            return super.read(bytes, offset, length);
          }
        };
    Printed text = new Printed();
    String[] arguments = Stream.of(words).map(String::valueOf).toArray(String[]::new);
    int exitCode = Stdio.redirect(in, text, text, () -> Main.execute(arguments));
    return new ToolRun(exitCode, text.toString());
  }
}
