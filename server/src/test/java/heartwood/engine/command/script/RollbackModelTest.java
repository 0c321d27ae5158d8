package heartwood.engine.command.script;

import static heartwood.engine.command.data.WriteExample.words;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.data.WriteExample;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.Listener;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.Twins;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fails scripts, functions and transactions after each write command of the table. A twin gets an
 * empty write in their place, so that its revisions have the same numbers. No client may see a
 * difference. {@code -Drollback.seed} and {@code -Drollback.seeds} choose other runs.
 */
@Tag("slow")
@Tag("long")
class RollbackModelTest {
  /** Runs the commands in its arguments, each of which follows its number of words. */
  private static final String BODY =
      "local i=1 while i<=#ARGV do local n=tonumber(ARGV[i])"
          + " redis.call(unpack(ARGV,i+1,i+n)) i=i+n+1 end error('planted')";

  private static final String NEAREST =
      "FT.SEARCH docs \"*=>[KNN 3 @v $b]\" PARAMS 2 b AAAABBBB SORTBY __v_score DIALECT 2";

  /** These succeed in any state. # is a small number. */
  private static final List<String> WRITES =
      List.of(
          "HSET doc:# t tag# n # v AAA#BBB#",
          "HSET doc:1# t other v BBB#AAA#",
          "DEL doc:#",
          "PEXPIRE doc:# 1#0",
          "HPEXPIRE doc:# 1#0 FIELDS 1 t",
          "SET page:# " + "cached".repeat(200),
          "DEL page:#",
          "SET text " + "#".repeat(5000),
          "PUBLISH news #");

  private static final String PUSH = "RPUSH awaited job";

  /**
   * If a transaction names the awaited list, the leader logs a retry of the blocked client in
   * advance. That takes a revision which the twin lacks, so RollbackTest has this case.
   */
  private static final String UNANNOUNCED_PUSH = "EVAL \"redis.call('RPUSH','awaited','job')\" 0";

  /** These follow the others, and only in the failed writes. */
  private static final List<String> LAST_COMMANDS =
      List.of(PUSH, "XADD events * f v", "FLUSHALL", "FLUSHDB", "SWAPDB 0 1", NEAREST);

  private static final List<String> REMOVE_THE_INDEX = List.of("flushall", "flushdb", "swapdb");

  private enum Form {
    SCRIPT,
    FUNCTION,
    TRANSACTION,
    TRANSACTION_WITH_SCRIPT;

    boolean isTransaction() {
      return this == TRANSACTION || this == TRANSACTION_WITH_SCRIPT;
    }
  }

  private final Twins replayed = new Twins();
  private final Node failing = new Node(replayed.leader);
  private final Node twin = new Node(new DispatchRig().lead());
  private final List<Node> both = List.of(failing, twin);
  private final Random random = new Random();
  private int failureCount;

  static LongStream seeds() {
    long first = Long.getLong("rollback.seed", 1);
    return LongStream.range(first, first + Long.getLong("rollback.seeds", 1));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void failedWritesLeaveNothingBehind(long seed) {
    random.setSeed(seed);
    List<Map.Entry<String, WriteExample>> all = new ArrayList<>(WriteExample.readAll().entrySet());
    Collections.shuffle(all, random);

    for (int i = 0; i < all.size(); i++) {
      failAndThenCommit(all.get(i).getKey(), all.get(i).getValue(), i);
    }

    assertThat(failing.rig.engine.counters().rollbacks.sum()).isEqualTo(failureCount);
    assertThat(twin.pushes).anyMatch(each -> each.contains("news"));
    assertThat(twin.pushes).anyMatch(each -> each.contains("__keyspace@0__"));
    assertThat(twin.pushes).anyMatch(each -> each.startsWith("! "));
    replayed.requireEqual(
        replay -> {
          switch (random.nextInt(60)) {
            case 0 -> replay.restart();
            case 1, 2, 3, 4 -> replay.store.checkpoint();
            default -> {}
          }
        });
  }

  private void failAndThenCommit(String name, WriteExample example, int number) {
    long firstRevision = twin.rig.state.revision();
    both.forEach(Node::prepare);
    commit(someWrites());
    commit(example.setup().stream().map(line -> words(line, number)).toList());
    both.forEach(node -> node.watch(number));
    byte[][] command = words(example.command(), number);
    boolean isForScripts =
        !requireNonNull(twin.rig.engine.table().named(name)).has(CommandFlag.NOSCRIPT);

    for (Form form : Form.values()) {
      if (isForScripts || form.isTransaction()) {
        fail(form, command, name);
      }
    }

    List<String> seen = failing.observe(number, firstRevision);
    List<String> expected = twin.observe(number, firstRevision);
    for (int i = 0; i < Math.min(seen.size(), expected.size()); i++) {
      assertThat(seen.get(i)).as("observation %d after %s", i, name).isEqualTo(expected.get(i));
    }
    assertThat(seen).as(name).hasSameSizeAs(expected);
    assertThat(commit(List.<byte[][]>of(command))).as(name).noneMatch(each -> each.startsWith("-"));
    int millis = random.nextInt(100);
    both.forEach(node -> node.pass(millis));
    requireEqualStates(name);
  }

  private void fail(Form form, byte[][] command, String name) {
    List<byte[][]> commands = new ArrayList<>(List.<byte[][]>of(command));
    commands.addAll(someWrites());
    String last = LAST_COMMANDS.get(random.nextInt(LAST_COMMANDS.size()));
    if (last.equals(PUSH) && form.isTransaction()) {
      commands.add(words(UNANNOUNCED_PUSH, 0));
    } else if (!last.equals(NEAREST) || !REMOVE_THE_INDEX.contains(name)) {
      commands.add(words(last, 0));
    }
    List<byte[][]> sent =
        switch (form) {
          case SCRIPT -> List.<byte[][]>of(call("EVAL", BODY, commands));
          case FUNCTION -> List.<byte[][]>of(call("FCALL", "failing", commands));
          case TRANSACTION -> transaction(commands, "EXPIRE k 1 planted");
          case TRANSACTION_WITH_SCRIPT -> transaction(commands, "EVAL error('planted') 0");
        };

    List<String> replies = failing.send(failing.unlucky, sent);
    twin.send(
        twin.unlucky,
        List.<byte[][]>of(words("LINSERT nothing BEFORE a b", 0))); // Uses a revision.

    failureCount++;
    assertThat(replies.get(replies.size() - 1)).as(name).startsWith("-").contains("planted");
    requireEqualStates(form + " with " + name);
  }

  private static byte[][] call(String command, String code, List<byte[][]> commands) {
    List<byte[]> all = new ArrayList<>();
    Stream.of(command, code, "0").forEach(word -> all.add(word.getBytes(UTF_8)));
    for (byte[][] each : commands) {
      all.add(Integer.toString(each.length).getBytes(UTF_8));
      Collections.addAll(all, each);
    }
    return all.toArray(byte[][]::new);
  }

  private static List<byte[][]> transaction(List<byte[][]> commands, String failure) {
    List<byte[][]> all = new ArrayList<>(commands);
    all.add(0, words("MULTI", 0));
    Stream.of(failure, "SET later v", "EXEC").forEach(line -> all.add(words(line, 0)));
    return all;
  }

  private List<byte[][]> someWrites() {
    return random
        .ints(random.nextInt(5), 0, WRITES.size())
        .mapToObj(i -> words(WRITES.get(i), random.nextInt(4)))
        .toList();
  }

  private List<String> commit(List<byte[][]> commands) {
    List<String> replies = twin.send(twin.client, commands);
    assertThat(failing.send(failing.client, commands)).isEqualTo(replies);
    return replies;
  }

  private void requireEqualStates(String after) {
    assertThat(failing.rig.state.revision()).as(after).isEqualTo(twin.rig.state.revision());
    assertThat(failing.rig.state.digest()).as(after).isEqualTo(twin.rig.state.digest());
  }

  /** A leader, with a client for each way in which a write can be noticed. */
  private static final class Node {
    final DispatchRig rig;
    final ScriptedClient client;

    /** History never learns its name, because none of its writes commits. */
    final ScriptedClient unlucky;

    final List<String> pushes = new ArrayList<>();
    private final ScriptedClient watcher;
    private final ScriptedClient cache;
    private final List<ScriptedClient> listeners;

    Node(DispatchRig rig) {
      this.rig = rig;
      rig.state.vectors().limitTo(() -> 1 << 20);
      Listener.publishEvents(rig, "KEA");
      client = rig.proxiedClient();
      ask("CONFIG SET rollback-on-error yes");
      ask("CONFIG SET cache-keys page:*");
      ask("CONFIG SET cache-max-bytes 1gb");
      unlucky = rig.proxiedClient().run("CLIENT SETNAME unlucky");
      watcher = rig.proxiedClient();
      cache = rig.proxiedClient().track(TrackingOptions.Mode.READ, false);
      listeners =
          List.of(
              rig.proxiedClient().run("PSUBSCRIBE *"),
              rig.proxiedClient().run("BLPOP awaited 0"),
              rig.proxiedClient().run("XREAD BLOCK 0 STREAMS events $"),
              cache);
      rig.tick(10); // Logs the subscriber, which would otherwise precede the first script.
    }

    /** Restores what an example may have removed. */
    void prepare() {
      ask(
          "FT.CREATE docs PREFIX 1 doc: SCHEMA t TAG n NUMERIC"
              + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
      client.runWords(
          "FUNCTION",
          "LOAD",
          "REPLACE",
          "#!lua name=model\nredis.register_function('failing', function(_, ARGV) "
              + BODY
              + " end)");
    }

    void watch(int number) {
      watcher.run("WATCH k" + number + " j" + number + " awaited text");
      cache.run("EXISTS k" + number + " j" + number + " text doc:1");
    }

    List<String> observe(int number, long firstRevision) {
      List<String> seen = new ArrayList<>();
      for (String key : List.of("k" + number, "j" + number, "text", "doc:1", "page:1")) {
        Stream.of("DUMP %s", "PTTL %s", "HISTORY %s WITHAUTHOR WITHCONNECTION")
            .forEach(read -> seen.add(ask(read.formatted(key))));
      }
      Stream.of(
              "KEYS *",
              "DBSIZE",
              "XRANGE __changes__:* " + firstRevision + " +",
              "XRANGE __diffs__:* " + firstRevision + " +",
              "TIMELINE AUTHORS @" + firstRevision + " now",
              "FT._LIST",
              "FT.SEARCH docs *",
              "FT.SEARCH docs @t:{other}",
              "FT.SEARCH docs \"@n:[1 2]\"",
              NEAREST,
              "FUNCTION LIST")
          .forEach(read -> seen.add(ask(read)));
      assertThat(seen).noneMatch(reply -> reply.startsWith("-ERR"));
      seen.add(ask("FT.SEARCH i *")); // Only some examples have this index.
      seen.add(rig.state.statistics().sizes().toString());
      CacheStatus cached = rig.state.cache().status();
      seen.add("cache " + List.of(cached.bytes(), cached.keys(), cached.isCounted()));
      seen.add("authors " + rig.state.statistics().authorCount());
      seen.add("flushes " + rig.state.statistics().flushAllCount());
      seen.add(watcher.run("MULTI", "DEL nothing", "EXEC").lastHeard());
      for (ScriptedClient listener : listeners) {
        seen.addAll(listener.heard);
        pushes.addAll(listener.heard);
        listener.heard.clear();
      }
      return seen;
    }

    void pass(long millis) {
      rig.advance(millis);
      rig.tick();
      rig.state.store().maybeCheckpoint();
    }

    private String ask(String line) {
      return send(client, List.<byte[][]>of(words(line, 0))).get(0);
    }

    List<String> send(ScriptedClient sender, List<byte[][]> commands) {
      int before = sender.heard.size();
      commands.forEach(sender::sendBytes);
      rig.settle();
      return List.copyOf(sender.heard.subList(before, sender.heard.size()));
    }
  }
}
