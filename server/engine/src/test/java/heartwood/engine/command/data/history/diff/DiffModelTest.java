package heartwood.engine.command.data.history.diff;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.Replies.map;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.command.data.history.RandomTrims;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.commands.CommandFamily;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomJsonCommands;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A copy that gets only the feed's diffs must equal what ordinary commands read. {@code
 * -Ddiff.seed} and {@code -Ddiff.steps} choose other runs.
 */
@Tag("long")
@Tag("slow")
class DiffModelTest extends DiffRig {
  private static final int SEED = Integer.getInteger("diff.seed", 1);
  private static final int STEPS = Sizes.of("diff.steps", 200, 300);

  private final RandomCommands commands = new RandomCommands(SEED);
  private final Random random = commands.random;
  private final Map<String, PatchedKey> copy = new HashMap<>();
  private long copied = server.revision;
  private int changeCount;

  /** CALLERS needs a connection for its MULTI. Each family here runs in transactions too. */
  @ParameterizedTest
  @EnumSource(names = "CALLERS", mode = EnumSource.Mode.EXCLUDE)
  void followsRandomCommands(CommandFamily family) {
    follow(family.commands(commands, SEED, feature -> true));
  }

  @Test
  void followsExpiries() {
    follow(() -> random.nextBoolean() ? commands.timed() : commands.timeless());
  }

  @Test
  void followsDocuments() {
    RandomJsonCommands json = new RandomJsonCommands(commands);
    follow(() -> RandomCommands.bytes(json.write()));
  }

  /** With blocks of one entry, a trim of more than ten unlinks them. */
  @Test
  void followsUnlinkedRanges() {
    startAtVersion(4);
    server.write(
        server.table.get(InternalCommand.SET_STREAM_BLOCK_SIZE).id(),
        Arguments.of("CONFIG", "SET", "stream-node-max-entries", "1"));
    follow(new RandomTrims(random)::next);
  }

  /** Another test checks that the examples have every write command. */
  @Test
  void followsEveryWriteCommand() throws IOException {
    try (InputStream in = SteppedServer.class.getResourceAsStream("write-examples.txt")) {
      String given = "";
      for (String line : new String(requireNonNull(in).readAllBytes(), UTF_8).lines().toList()) {
        if (line.startsWith("given")) {
          given = line.substring("given".length());
        } else if (!line.isBlank() && !line.startsWith("//")) {
          for (String command :
              ("FLUSHALL" + given + "; " + line.replaceFirst("^fits ", "")).split("; ", -1)) {
            call(command.replace("#", "1"));
          }
          compare();
        }
      }
    }
    assertThat(changeCount).isGreaterThan(500);
  }

  /** The first command creates a value of several pages. In the others, # is a random number. */
  static Stream<String> largeValues() {
    return Stream.of(
        "HSET k"
            + repeat(1300, " f% v")
            + "; HSET k f# #; HDEL k f# f#; HPEXPIRE k # FIELDS 2 f# f#; HSET k "
            + "n".repeat(500)
            + " #; HSET k"
            + repeat(250, " f# #"),
        "SADD k"
            + repeat(125, " %")
            + "; SADD k # #; SREM k #; SPOP k #; SADD k"
            + repeat(300, " m#"),
        "ZADD k" + repeat(1300, " % m%") + "; ZINCRBY k 1 m#; ZPOPMIN k #; ZREM k m#; ZADD k # n#",
        "RPUSH k"
            + repeat(700, " % x")
            + "; LPUSH k x #; RPOP k 3; LPOP k; LSET k # y; LINSERT k AFTER # z; LREM k -# x; LTRIM k # -2; LMOVE k k LEFT RIGHT; RPOPLPUSH k k",
        "SET k "
            + repeat(15_000, "%,")
            + "; APPEND k #; SETRANGE k #00 abc; SETBIT k #000 1; SET k #",
        "EVAL \"for i=1,1100 do redis.call('XADD','k','*','f',i,'f',2) end\" 0; XADD k * f #; XGROUP CREATE k g 0; XREADGROUP GROUP g c# COUNT # STREAMS k >; XAUTOCLAIM k g d 0 0; XTRIM k MAXLEN #; XGROUP DESTROY k g",
        "JSON.SET k $ {\"a\":["
            + repeat(1300, "[%,\"" + "t".repeat(40) + "\"],")
            + "0],\"o\":{"
            + repeat(1300, "\"m%\":%,")
            + "\"z\":0}}; JSON.SET k $.a[#][0] #; JSON.ARRPOP k $.a #; JSON.ARRINSERT k $.a # 1 2; JSON.DEL k $.o.m#; JSON.SET k $.o.m# {}; JSON.ARRTRIM k $.a 3 #0");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("largeValues")
  void followsLargeValues(String lines) {
    List<String> edits = List.of(lines.split("; ", -1));
    Supplier<byte[][]> edit =
        () ->
            CommandLine.parse(
                Pattern.compile("#")
                    .matcher(edits.get(1 + random.nextInt(edits.size() - 1)))
                    .replaceAll(each -> "" + random.nextInt(1300)));
    startAtVersion(4);
    for (int version : new int[] {4, VersionedStore.LAST_RULES}) {
      store.takeRules(version);
      long whole = run("FLUSHALL", edits.get(0)) + 1;
      server.endEntry();
      for (int i = 0; i < STEPS / (version == 4 ? 50 : 10); i++) {
        step(edit);
      }
      compare();
      rewind(whole);
      step(edit);
      compare();
    }
    call("RENAME k j");
    run("SWAPDB 0 1");
    transaction(
        List.of(CommandLine.parse("SWAPDB 0 1"), CommandLine.parse("RENAME j k"), edit.get()));
    compare();
    assertThat(changeCount).isGreaterThan(50);
  }

  /** The first quarter is history without footprints. */
  private void follow(Supplier<byte[][]> next) {
    if (store.rules() > 4) {
      startAtVersion(4);
    }
    for (int i = 1; i <= STEPS; i++) {
      if (i == STEPS / 4) {
        store.takeRules(VersionedStore.LAST_RULES);
      }
      step(next);
      if (i % 70 == 0) {
        rewind(copied);
      }
      if (i % 25 == 0) {
        compare();
      }
    }
    assertThat(changeCount).isGreaterThan(STEPS / 10);
  }

  private void step(Supplier<byte[][]> next) {
    server.stampMillis += random.nextInt(100);
    switch (random.nextInt(20)) {
      case 0 -> server.sweepExpired(2);
      case 1 -> store.checkpoint();
      case 2, 3, 4, 5, 6 -> transaction(Stream.generate(next).limit(5).toList());
      default -> server.call(next.get());
    }
    server.endEntry();
  }

  private void rewind(long revision) {
    Object reply =
        server.rewind("REWIND MATCH * TO @" + revision, JobLimits.DEFAULT, slices -> true);
    assertThat(reply.toString()).doesNotStartWith("-");
  }

  private void compare() {
    server.database = 0;
    server.sweepExpired(100_000);
    server.endEntry();
    while (copied < server.revision) {
      feed(++copied).forEach(this::apply);
    }
    copy.values().removeIf(key -> !key.exists());
    assertThat(copy.keySet()).isEqualTo(Set.copyOf(list(ask(server, "KEYS", "*"))));
    copy.forEach((key, value) -> value.assertEquals(server, key));
  }

  private void apply(Map<String, Object> entry) {
    for (int i = 0; i < Integer.parseInt(String.valueOf(entry.get("changes"))); i++) {
      Map<String, Object> change = new HashMap<>();
      for (String field : List.of("kind", "name", "part", "old", "new", "cut")) {
        change.put(field, entry.get(i + "." + field));
      }
      change.values().removeIf(Objects::isNull);
      apply(entry.get("key"), change);
    }
    if (entry.get("cursor") instanceof String cursor) {
      show(copied, cursor)
          .forEach(
              key ->
                  list(key.get("changes")).forEach(change -> apply(key.get("key"), map(change))));
    }
  }

  private void apply(@Nullable Object key, Map<String, Object> change) {
    changeCount++;
    copy.computeIfAbsent(String.valueOf(key), name -> new PatchedKey()).apply(change);
  }
}
