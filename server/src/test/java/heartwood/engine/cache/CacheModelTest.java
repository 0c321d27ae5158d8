package heartwood.engine.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.usage.UsageScan;
import heartwood.engine.types.DataTypes;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.Listener;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.Twins;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node with a cache and one without get the same commands. The second deletes each key that the
 * first announces as evicted. Then they must always agree, so no key vanishes unannounced or inside
 * a transaction, and none comes back.
 */
class CacheModelTest {
  private static final int STEPS = 500;
  private static final int DATABASES = 3;
  private static final List<String> PREFIXES = List.of("order:", "page:", "view:");
  private static final Pattern EVENT = Pattern.compile("@(\\d+)__:evicted \\$\\d+ (\\S+)");

  private final Twins twins = new Twins();
  private final DispatchRig rig = twins.leader;
  private final DispatchRig plain = new DispatchRig().lead();
  private final ScriptedClient subscriber = rig.proxiedClient();
  private Random random = new Random(0);

  // The settings. Database 0 and the first prefix are never a cache.
  private List<String> prefixes = List.of("page:");
  private List<Integer> databases = List.of();
  private long maxBytes = 20_000;
  private boolean isOnlyExpiring;

  private int evictedCount;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Sizes.of("cache.seeds", 1, 3));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void onlyAnnouncedCacheKeysVanish(long seed) {
    random = new Random(seed);
    Listener.publishEvents(rig, "Ee");
    subscriber.run("PSUBSCRIBE __keyevent@*__:evicted");
    setCache();

    for (int i = 0; i < STEPS; i++) {
      step();
      followEvictions();
      requireSize();
      if (i % 25 == 0) {
        requireSameKeys();
      }
    }

    requireSameKeys();
    assertThat(evictedCount).isGreaterThan(10);
    twins.requireEqual(
        twin -> {
          switch (random.nextInt(40)) {
            case 0 -> twin.restart();
            case 1, 2 -> twin.store.checkpoint();
            default -> {}
          }
        });
  }

  private void step() {
    String select = "SELECT " + random.nextInt(DATABASES);
    switch (random.nextInt(40)) {
      case 0, 1 -> changeSettings();
      case 2 -> both(select, random.nextInt(4) == 0 ? "FLUSHALL" : "FLUSHDB");
      case 3, 4 -> swap(random.nextInt(DATABASES), random.nextInt(DATABASES));
      case 5 -> { // As after a snapshot, the node counts again.
        rig.state.load(rig.state.store());
        rig.engine.sample();
        rig.settle();
      }
      case 6, 7 -> undoWriteOfAnOrder();
      case 8, 9, 10 -> both(select, "MULTI", write(), write(), write(), write(), "DBSIZE", "EXEC");
      default -> both(select, write());
    }
  }

  private String write() {
    String key = key();
    String value = "v".repeat(1 + random.nextInt(random.nextBoolean() ? 100 : 6000));
    int number = random.nextInt(1000);
    return switch (random.nextInt(20)) {
      case 0 -> "RENAME " + key + " " + key();
      case 1 -> "MOVE " + key + " " + random.nextInt(DATABASES);
      case 2 -> "COPY " + key + " " + key() + " REPLACE DB " + random.nextInt(DATABASES);
      case 3 -> "DEL " + key;
      case 4 -> "PEXPIREAT " + key + " 9000000000000";
      case 5 -> "SET " + key + " " + value + " PXAT 9000000000000";
      case 6 -> "PERSIST " + key;
      case 7 -> "APPEND " + key + " " + value;
      case 8, 9 -> "HSET " + key + " f" + number % 4 + " " + value;
      case 10 -> "HDEL " + key + " f" + number % 4;
      case 11 -> "RPUSH " + key + " " + value + " a b";
      case 12 -> "LPOP " + key + " 2";
      case 13 -> "SADD " + key + " " + value;
      case 14 -> "ZADD " + key + " " + number + " " + value;
      case 15 -> "XADD " + key + " 1-* f " + value;
      case 16 -> "JSON.SET " + key + " $ [\"" + value + "\"]";
      default -> "SET " + key + " " + value;
    };
  }

  /** Only a row has the whole of a long name. */
  private String key() {
    int number = random.nextInt(6);
    return PREFIXES.get(random.nextInt(PREFIXES.size())) + (number == 0 ? "x".repeat(500) : number);
  }

  private void changeSettings() {
    switch (random.nextInt(4)) {
      case 0 -> prefixes = PREFIXES.stream().skip(1).filter(each -> random.nextInt(3) > 0).toList();
      case 1 -> databases = Stream.of(1, 2).filter(each -> random.nextInt(3) > 0).toList();
      case 2 -> maxBytes = random.nextInt(5) * 10_000L;
      default -> isOnlyExpiring = random.nextInt(4) == 0;
    }
    setCache();
  }

  /** One entry has all four, so no eviction meets a part of the change. */
  private void setCache() {
    List<String> values =
        List.of(
            String.join(" ", prefixes.stream().map(each -> each + "*").toList()),
            String.join(" ", databases.stream().map(String::valueOf).toList()),
            isOnlyExpiring ? "expiring" : "all",
            "" + maxBytes);
    List<String> names = List.of("keys", "databases", "evicts", "max-bytes");
    List<List<String>> commands =
        IntStream.range(0, names.size())
            .mapToObj(i -> List.of("TIMELINE", "SET", "cache-" + names.get(i), values.get(i)))
            .toList();
    assertThat(twins.send(commands)).isEqualTo(Collections.nCopies(names.size(), "+OK"));
  }

  private void swap(int first, int second) {
    String command = "SWAPDB " + first + " " + second;
    if (databases.contains(first) == databases.contains(second)) {
      both(command);
    } else {
      assertThat(twins.send(words(command)).get(0)).startsWith("-ERR SWAPDB is not allowed");
    }
  }

  private void undoWriteOfAnOrder() {
    String key = PREFIXES.get(0) + 1;
    String undo = "REWIND " + key + " TO @";
    long revision = rig.state.revision();
    long plainRevision = plain.state.revision();
    String before = plain.proxiedClient().ask("DUMP " + key);
    both("RENAME " + key + " page:1");
    followEvictions();

    twins.send(words(undo + revision));
    plain.proxiedClient().ask(undo + plainRevision);

    assertThat(rig.proxiedClient().ask("DUMP " + key)).isEqualTo(before);
  }

  private void both(String... commands) {
    assertThat(twins.send(words(commands)))
        .as(() -> String.join(", ", commands).replaceAll("v{9,}", "v…"))
        .isEqualTo(plain.proxiedClient().run(commands).heard);
  }

  private static List<List<String>> words(String... commands) {
    return Stream.of(commands).map(each -> List.of(each.split(" ", -1))).toList();
  }

  private void followEvictions() {
    rig.elapse(1);
    for (Matcher event = EVENT.matcher(String.join(" ", subscriber.heard)); event.find(); ) {
      int database = Integer.parseInt(event.group(1));
      String key = event.group(2);
      List<String> replies =
          plain.proxiedClient().run("SELECT " + database, "PEXPIRETIME " + key, "DEL " + key).heard;
      assertThat(isCacheKey(database, key) && maxBytes > 0).as("%s is evictable", key).isTrue();
      assertThat(isOnlyExpiring && replies.get(1).equals(":-1")).as("%s lasts", key).isFalse();
      assertThat(replies.get(2)).isEqualTo(":1");
      evictedCount++;
    }
    subscriber.heard.clear();
    assertThat(rig.engine.counters().evictedKeys.sum()).isEqualTo(evictedCount);
  }

  private boolean isCacheKey(int database, String key) {
    return databases.contains(database) || prefixes.stream().anyMatch(key::startsWith);
  }

  /** {@code heartwood usage} reads every row. */
  private void requireSize() {
    Keyspace keyspace =
        KeyspaceLifecycle.read(
            DataTypes.ALL, rig.state.store(), new CommandContext(0, 0, rig.state.revision()));
    UsageScan.Usage sum = new UsageScan.Usage(new byte[0]);
    for (int i = 0; i < DATABASES; i++) {
      int database = i;
      keyspace.databases().select(database);
      new UsageScan(keyspace, key -> isCacheKey(database, new String(key, ISO_8859_1)), sum::add)
          .page(new byte[0], Long.MAX_VALUE);
    }
    CacheStatus status = rig.state.cache().status();

    assertThat(List.of(status.keys(), status.bytes())).isEqualTo(List.of(sum.keyCount, sum.bytes));
    if (maxBytes > 0 && !rig.engine.evictor().isExhausted()) {
      assertThat(status.bytes()).isLessThanOrEqualTo(maxBytes);
    }
  }

  private void requireSameKeys() {
    for (int database = 0; database < DATABASES; database++) {
      List<String> commands = new ArrayList<>(List.of("SELECT " + database, "DBSIZE"));
      for (String prefix : PREFIXES) {
        for (int i = 0; i < 6; i++) {
          String key = prefix + (i == 0 ? "x".repeat(500) : i);
          commands.addAll(List.of("TYPE " + key, "MEMORY USAGE " + key + " SAMPLES 0"));
        }
      }
      both(commands.toArray(String[]::new));
    }
  }
}
