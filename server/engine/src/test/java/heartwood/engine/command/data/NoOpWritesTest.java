package heartwood.engine.command.data;

import static heartwood.engine.command.data.WriteExample.words;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.NoOpWrites;
import heartwood.engine.command.TreeSink;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.testsupport.commands.RandomBits;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomHyperLogLogs;
import heartwood.testsupport.commands.RandomLists;
import heartwood.testsupport.commands.RandomQueueCommands;
import heartwood.testsupport.commands.RandomSortedSetCommands;
import heartwood.testsupport.commands.RandomStreamCommands;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares dry runs with the real execution, on a server and on a twin that makes no dry runs. */
class NoOpWritesTest {
  private static final Map<String, WriteExample> EXAMPLES = WriteExample.readAll();

  /** Their examples increment, or claim without an idle time. Their families have no-ops. */
  private static final Set<String> ALWAYS_WRITE = Set.of("bitfield", "xautoclaim");

  private static final int SEEDS = 2;
  private static final Pattern SEEN_TIME = Pattern.compile("seen-time\\W+(\\d+)");

  private final DataServer server = new DataServer();
  private final DataServer twin = new DataServer();
  private long eventCount;
  private long twinEventCount;
  private int noOpCount;
  private final Set<String> noOpNames = new HashSet<>();

  /** How far the clock is ahead of the log's time. */
  private long lagMillis;

  NoOpWritesTest() {
    wantEvents(EnumSet.allOf(NotificationClass.class));
    server.keyspace.events().listener(events -> eventCount += events.size());
    twin.keyspace.events().listener(events -> twinEventCount += events.size());
  }

  static Stream<String> writes() {
    return EXAMPLES.keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("writes")
  @Tag("long")
  void dryRunAgreesWithTheExecutionInEachState(String name) {
    WriteExample example = requireNonNull(EXAMPLES.get(name));
    List<List<String>> states =
        List.of(
            List.of(),
            example.setup(),
            List.of("SET k# v", "SET j# v"),
            List.of("RPUSH k# a", "SADD j# a"),
            List.of("SADD k# " + "a".repeat(70) + " a b", "ZADD j# 1 a"),
            List.of("ZADD k# 1 " + "a".repeat(70) + " 1 a"),
            List.of("HSET k# g " + "v".repeat(70), "HSETEX k# PX 5 FIELDS 1 f v"));

    boolean hasNoOp = false;
    for (List<String> state : states) {
      for (String expiry : List.of("none", "by the clock", "by the log")) {
        run("FLUSHALL");
        state.forEach(this::run);
        if (!expiry.equals("none")) {
          run("PEXPIRE k# 10");
          lagMillis = 10;
        }
        if (expiry.equals("by the log")) {
          run("SET other 1");
        }
        noOpCount = 0; // The setup may have no-ops too.
        for (int i = 0; i < 5; i++) { // The last ones find nothing left to do.
          run(example.command());
        }
        hasNoOp |= noOpCount > 0;
      }
    }

    boolean isCandidate = isCandidate(words(example.command(), 0));
    assertThat(hasNoOp)
        .as("some run is a no-op")
        .isEqualTo(isCandidate && !ALWAYS_WRITE.contains(name));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void dryRunAgreesWithTheExecutionOfRandomCommands(long seed) {
    RandomCommands commands = new RandomCommands(seed);

    for (int i = 0; i < 4000; i++) {
      lagMillis = commands.random.nextInt(4) == 0 ? commands.random.nextInt(30) : 0;
      run(commands.random.nextInt(3) == 0 ? commands.timed() : commands.timeless());
    }

    assertThat(noOpCount).isGreaterThan(50);
  }

  @ParameterizedTest
  @CsvSource({
    "sorted sets, zremrangebyscore zremrangebyrank zremrangebylex",
    "lists, lrem ltrim",
    "bits, bitfield",
    "HyperLogLogs, pfadd",
    "streams, xreadgroup xautoclaim xack",
    "queues, xreadgroup xautoclaim xack",
    "polls, xreadgroup xautoclaim xack",
    "expiries, expire pexpire expireat pexpireat getex",
    "scripts, script",
  })
  @Tag("long")
  void dryRunAgreesWithTheExecutionOfEachFamily(String family, String noOps) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      RandomCommands commands = new RandomCommands(seed);
      Supplier<byte[][]> next = familyOf(family, commands, seed);
      wantEvents(seed % 2 == 0 ? EnumSet.allOf(NotificationClass.class) : Set.of());
      for (int i = 0; i < 1000; i++) {
        int maxLagMillis = commands.random.nextInt(20) == 0 ? 1500 : 30;
        lagMillis = commands.random.nextBoolean() ? commands.random.nextInt(maxLagMillis) : 0;
        run(next.get());
      }
      run("FLUSHALL");
    }

    assertThat(noOpNames).contains(noOps.split(" "));
  }

  private Supplier<byte[][]> familyOf(String name, RandomCommands commands, long seed) {
    return switch (name) {
      case "sorted sets" -> new RandomSortedSetCommands(commands)::next;
      case "lists" -> new RandomLists(seed)::next;
      case "bits" -> new RandomBits(commands, feature -> true)::next;
      case "HyperLogLogs" -> new RandomHyperLogLogs(seed)::next;
      case "streams" -> new RandomStreamCommands(commands)::next;
      case "queues" -> new RandomQueueCommands(commands, feature -> true)::next;
      case "polls" -> () -> words(poll(commands), 0);
      case "expiries" -> () -> words(expiry(commands), 0);
      default -> () -> words(script(commands), 0);
    };
  }

  /** Workers that mostly find nothing, with idle times that pass during the test. */
  private static String poll(RandomCommands draw) {
    String key = draw.oneOf("a", "b");
    String who = " g " + draw.oneOf("ann", "ann", "bob");
    String idle = " " + draw.oneOf("20", "100", "700", "5000");
    String from = " STREAMS " + draw.oneOf(key + " >", key + " >", key + " 0", "a b > >");
    return switch (draw.random.nextInt(16)) {
      case 0 -> "XGROUP CREATE " + key + " g 0 MKSTREAM";
      case 1 -> "XADD " + key + " 1-* f v";
      case 2 -> draw.oneOf("XDEL " + key, "XACK " + key + " g") + " 1-" + draw.random.nextInt(9);
      case 3 -> draw.oneOf("XGROUP DELCONSUMER " + key + who, "PEXPIRE " + key + " 5000 NX");
      case 4, 5, 6, 7 -> "XREADGROUP GROUP" + who + from;
      case 8, 9, 10 -> "XREADGROUP GROUP" + who + " CLAIM" + idle + from;
      default -> "XAUTOCLAIM " + key + who + idle + " 0" + draw.oneOf("", " COUNT 1", " JUSTID");
    };
  }

  private String expiry(RandomCommands draw) {
    long millis = draw.random.nextInt(300) - 20L;
    long then = server.stampMillis + millis;
    String condition = draw.oneOf("", " NX", " XX", " GT", " GT", " XX GT", " LT");
    return switch (draw.random.nextInt(12)) {
      case 0, 1 -> "SET k v" + draw.oneOf("", " PX 300", " PX 2000");
      case 2 -> "GETEX k" + draw.oneOf("", " PERSIST", " PX 100", " PXAT " + then);
      case 3 -> "EXPIRE k " + draw.oneOf("-1", "0", "1", "2") + condition;
      case 4 -> "EXPIREAT k " + then / 1000 + condition;
      case 5 -> "PEXPIREAT k " + then + condition;
      case 6 -> "PEXPIRE absent " + (Long.MAX_VALUE - then); // It is about to overflow.
      default -> "PEXPIRE k " + millis + condition;
    };
  }

  private static String script(RandomCommands draw) {
    String text = "return(" + draw.random.nextInt(4) + draw.oneOf(")", ")", ")", "");
    return switch (draw.random.nextInt(10)) {
      case 0 -> "SCRIPT FLUSH";
      case 1, 2 -> "EVAL " + text + " 0";
      default -> "SCRIPT LOAD " + text;
    };
  }

  @ParameterizedTest
  @CsvSource({
    "XREADGROUP GROUP g ann STREAMS s >, 999, true",
    "XREADGROUP GROUP g ann STREAMS s >, 1000, false",
    "XREADGROUP GROUP g new STREAMS s >, 0, false",
    "XREADGROUP GROUP g ann CLAIM 500 STREAMS s >, 499, true",
    "XREADGROUP GROUP g ann CLAIM 500 STREAMS s >, 500, false",
    "XAUTOCLAIM s g ann 500 0, 499, true",
    "XAUTOCLAIM s g ann 500 0, 500, false",
    "XAUTOCLAIM s g ann 5000 0, 1000, false",
    "PEXPIRE s 9000 GT, 1000, true",
    "PEXPIRE s 9000 GT, 1001, false",
  })
  void clockDecidesAlthoughTheLogsTimeStandsStill(String command, long lag, boolean isNoOp) {
    run("XGROUP CREATE s g 0 MKSTREAM");
    run("XADD s 1 f v");
    run("XREADGROUP GROUP g ann CLAIM 500 STREAMS s >");
    run("PEXPIRE s 10000");
    lagMillis = lag;

    run(command);

    assertThat(noOpCount).isEqualTo(isNoOp ? 1 : 0);
  }

  @Test
  void searchOfAListEndsADryRunEvenWhereFiltersRuleOutEveryElement() {
    run("RPUSH k" + " a".repeat(2000));
    server.keyspace.budget().limitRows(100);

    for (String command : List.of("LREM k 0 b", "LREM k 1 b", "LREM k -1 b")) {
      assertThatThrownBy(() -> tryDryRun(Arguments.of(words(command, 0)), new TreeSink()))
          .isInstanceOf(LongReadException.class);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SET k v, SET k w NX PX 100, true",
    "SET k v, SET j w XX, true",
    "SET k v, SET k w IFEQ x, true",
    "SET k v, SET k w IFEQ v, false",
    "SET k v, SET k w NX PX 0, false",
    "SET k v, RPOP k, false",
    "SET k v, DEL a b c, true",
    "SET k v, DEL a b k, false",
    "SADD k a b, SADD k b a, true",
    "SADD k a b, SADD k a c, false",
    "ZADD k 2 a, ZADD k GT 1 a, true",
    "ZADD k 2 a, ZADD k XX 1 b, true",
    "ZADD k 2 a, ZADD k 3 a, false",
    "RPUSH k a, LPOP k 0, true",
    "RPUSH k a, LTRIM j 0 9, true",
    "RPUSH k a, LTRIM k 0 9, false", // It sends a notification, as in Redis.
    "RPUSH k a, LMOVE k k LEFT RIGHT, false",
  })
  void optionsAndArgumentsDecide(String given, String command, boolean isNoOp) {
    run(given);

    run(command);

    assertThat(noOpCount).isEqualTo(isNoOp ? 1 : 0);
  }

  @Test
  void onlyPlainWritesThatNeverWaitAreCandidates() {
    assertThat(server.table.all())
        .filteredOn(spec -> spec.mayBeNoOp(Arguments.of(spec.name(), "k", "v", "nx")))
        .allMatch(spec -> spec.isWrite() && spec.carried() == null)
        .extracting(CommandSpec::name)
        .containsAll(Set.of("rpop", "set", "sadd", "del"))
        .isSubsetOf(EXAMPLES.keySet());
    assertThat(List.of("SET k v", "SET k v PX 5", "SET k v NX GET", "DEL" + " k".repeat(256)))
        .noneMatch(line -> isCandidate(words(line, 0)));
    assertThat(isCandidate(words("XREADGROUP GROUP g c BLOCK 1 STREAMS k >", 0))).isFalse();
  }

  private void wantEvents(Set<NotificationClass> kinds) {
    server.keyspace.events().want(kinds);
    twin.keyspace.events().want(kinds);
  }

  private boolean isCandidate(byte[][] command) {
    Arguments args = Arguments.of(command);
    CommandSpec spec = server.table.lookup(args);
    return spec != null && spec.accepts(args.count()) && spec.mayBeNoOp(args);
  }

  private void run(String line) {
    run(words(line, 0));
  }

  /** Makes a dry run, and then executes the command at the clock's time. */
  private void run(byte[][] command) {
    TreeSink dryReply = new TreeSink();
    boolean isNoOp = isCandidate(command) && tryDryRun(Arguments.of(command), dryReply);
    boolean isLogCurrent = lagMillis == 0;
    server.stampMillis += lagMillis;
    twin.stampMillis += lagMillis;
    lagMillis = 0;
    long eventsBefore = eventCount;
    String name = Arguments.of(command).text(0).toLowerCase(Locale.ROOT);
    boolean isPoll = isNoOp && (name.equals("xreadgroup") || name.equals("xautoclaim"));
    String streamsBefore = isPoll ? streamsOf(command) : "";

    String reply = server.call(command).toString();

    String what = name + " replies " + reply;
    boolean isUnchanged =
        server.keyspace.writer().rows().writeCount() == 0 && eventCount == eventsBefore;
    if (isNoOp) {
      noOpCount++;
      noOpNames.add(name);
      if (isPoll) {
        assertThat(eventCount).as(what).isEqualTo(eventsBefore);
        assertOnlyFreshSeenTimesDiffer(streamsBefore, streamsOf(command));
      } else {
        assertThat(isUnchanged).as(what).isTrue();
      }
      assertThat(dryReply.take().toString()).as(what).isEqualTo(reply);
    } else if (isCandidate(command) && isLogCurrent && !reply.startsWith("-")) {
      assertThat(isUnchanged).as("a missed no-op: %s", what).isFalse();
    }
    assertThat(twin.call(command).toString()).isEqualTo(reply);
    assertThat(twin.store.digest())
        .as("a dry run leaves no trace")
        .isEqualTo(server.store.digest());
    assertThat(twinEventCount).isEqualTo(eventCount);
  }

  /** All that clients can see of the streams of a command. */
  private String streamsOf(byte[][] command) {
    Arguments args = Arguments.of(command);
    KeyPositions keys = new KeyPositions();
    requireNonNull(server.table.lookup(args)).findKeys(args, keys);
    StringBuilder streams = new StringBuilder();
    for (int i = 0; i < keys.count(); i++) {
      byte[][] info = words("XINFO STREAM key FULL COUNT 0", 0);
      info[2] = command[keys.position(i)];
      streams.append(server.call(info));
    }
    return streams.toString();
  }

  private static void assertOnlyFreshSeenTimesDiffer(String before, String after) {
    assertThat(SEEN_TIME.matcher(after).replaceAll(""))
        .isEqualTo(SEEN_TIME.matcher(before).replaceAll(""));
    Matcher old = SEEN_TIME.matcher(before);
    for (Matcher now = SEEN_TIME.matcher(after); now.find() && old.find(); ) {
      assertThat(Long.parseLong(now.group(1)) - Long.parseLong(old.group(1))).isBetween(0L, 999L);
    }
  }

  private boolean tryDryRun(Arguments args, TreeSink reply) {
    long stampMillis = server.stampMillis;
    return NoOpWrites.tryRun(
        requireNonNull(server.table.lookup(args)),
        args,
        server.database,
        server.lifecycle,
        server.store.read(),
        new CommandContext(stampMillis, 0, server.revision, stampMillis + lagMillis),
        reply);
  }
}
