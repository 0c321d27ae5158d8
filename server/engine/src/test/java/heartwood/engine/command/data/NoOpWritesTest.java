package heartwood.engine.command.data;

import static heartwood.engine.command.data.WriteExample.words;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.NoOpWrites;
import heartwood.engine.command.TreeSink;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.testsupport.commands.RandomCommands;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares dry runs with the real execution, on a server and on a twin that makes no dry runs. */
class NoOpWritesTest {
  private static final Map<String, WriteExample> EXAMPLES = WriteExample.readAll();

  private final DataServer server = new DataServer();
  private final DataServer twin = new DataServer();
  private long eventCount;
  private long twinEventCount;
  private int noOpCount;

  /** How far the clock is ahead of the log's time. */
  private long lagMillis;

  NoOpWritesTest() {
    for (DataServer each : List.of(server, twin)) {
      each.keyspace.events().want(EnumSet.allOf(NotificationClass.class));
    }
    server.keyspace.events().listener(events -> eventCount += events.size());
    twin.keyspace.events().listener(events -> twinEventCount += events.size());
  }

  static Stream<String> writes() {
    return EXAMPLES.keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("writes")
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
        for (int i = 0; i < 5; i++) { // The last ones find nothing left to do.
          run(example.command());
        }
      }
    }

    boolean isCandidate = isCandidate(words(example.command(), 0));
    assertThat(noOpCount > 0).as("some run is a no-op").isEqualTo(isCandidate);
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
    "RPUSH k a, LMOVE k k LEFT RIGHT, false",
  })
  void optionsAndArgumentsDecide(String given, String command, boolean isNoOp) {
    run(given);

    run(command);

    assertThat(noOpCount).isEqualTo(isNoOp ? 1 : 0);
  }

  @Test
  void onlyPlainWritesWithShortRepliesAreCandidates() {
    assertThat(server.table.all())
        .filteredOn(spec -> spec.mayBeNoOp(Arguments.of(spec.name(), "k", "v", "nx")))
        .allMatch(spec -> spec.isWrite() && spec.blocking() == null && spec.carried() == null)
        .extracting(CommandSpec::name)
        .containsAll(Set.of("rpop", "set", "sadd", "del"))
        .isSubsetOf(EXAMPLES.keySet());
    assertThat(List.of("SET k v", "SET k v PX 5", "SET k v NX GET", "DEL" + " k".repeat(256)))
        .noneMatch(line -> isCandidate(words(line, 0)));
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

    String reply = server.call(command).toString();

    String what = Arguments.of(command).text(0) + " replies " + reply;
    boolean isUnchanged =
        server.keyspace.writer().rows().writeCount() == 0 && eventCount == eventsBefore;
    if (isNoOp) {
      noOpCount++;
      assertThat(isUnchanged).as(what).isTrue();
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
