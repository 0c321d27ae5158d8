package heartwood.engine.cache;

import static heartwood.engine.cache.CachedServer.loop;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.RowSize;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.storage.Cursor;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Writes values of all types, whose elements differ in size by thousands of times, between
 * restarts, pages of the count and discarded revisions. The oracle knows no types or keys: it
 * deletes the lasting keys and all history, and then adds up every row that is left.
 */
@Tag("long")
class CacheSizeModelTest {
  private static final int ROUNDS = 4;
  private static final int STEPS = 40;
  private static final List<String> TYPES =
      List.of("string", "hash", "list", "set", "zset", "stream", "json");
  private static final List<String> PREFIXES = List.of("page:", "page:", "view:", "order:");

  private Random random = new Random(0);
  private int serial;
  private int failedCount;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Sizes.of("cache.seeds", 1, 6));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void countedSizeIsThatOfTheRows(long seed) {
    random = new Random(seed);
    // The small heap can remember three sizes and twenty positions.
    CachedServer node =
        new CachedServer(
            seed % 3 == 0 ? new Cache(20_480) : new Cache(),
            CacheSettings.NONE.withPatterns(List.of("page:*", "view:*")).withDatabases(List.of(1)));

    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < STEPS; i++) {
        step(node);
      }
      node.endEntry();
      long rowBytes = cacheRowBytes(node);

      assertThat(node.count().bytes()).as("after round %d", round).isEqualTo(rowBytes);
      assertThat(node.cache.miscounts()).isZero();
    }
    assertThat(node.server.executor.internalErrors()).isEqualTo(failedCount);
  }

  private void step(CachedServer node) {
    node.server.database = random.nextInt(4) == 0 ? 1 : 0;
    node.server.stampMillis += random.nextInt(20);
    switch (random.nextInt(40)) {
      case 0, 1 -> {
        node.endEntry();
        node.restart();
      }
      case 2 -> node.call(random.nextInt(4) == 0 ? "FLUSHDB" : "SWAPDB 0 2");
      case 3 -> node.change(node.settings().withOnlyExpiring(random.nextBoolean()));
      case 4, 5 -> node.server.sweepExpired(100);
      case 6, 7, 8 -> {
        long before = node.server.executor.internalErrors();
        node.server.callAndFail(CommandLine.parse(write()));
        failedCount += (int) (node.server.executor.internalErrors() - before);
      }
      default -> node.call(write());
    }
    if (random.nextInt(3) > 0) {
      node.endEntry();
      if (random.nextBoolean() && node.cache.isCounting()) {
        node.cache.countPage(node.store.read());
      }
    }
  }

  private String write() {
    String type = pick(TYPES);
    String key = pick(PREFIXES) + type;
    return switch (random.nextInt(16)) {
      case 0, 1 -> "RENAME " + key + " " + pick(PREFIXES) + type;
      case 2 -> "MOVE " + key + " " + random.nextInt(2);
      case 3 -> "COPY " + key + " " + pick(PREFIXES) + type + " REPLACE";
      case 4 -> "DEL " + key;
      case 5 -> "PEXPIRE " + key + " " + pick(List.of(50, 1_000_000));
      case 6, 7, 8 -> shrink(type, key);
      default -> grow(type, key);
    };
  }

  /** Many small elements, or a few large ones. */
  private String grow(String type, String key) {
    int bytes = pick(List.of(1, 10, 100, 3000, 60_000));
    int count = 1 + random.nextInt(random.nextInt(3) == 0 ? Math.min(6000, 1_500_000 / bytes) : 9);
    String name = "'" + ++serial + ":' .. i";
    String text = "('v'):rep(" + bytes + ")";
    String head = ", '" + key + "', ";
    return switch (type) {
      case "string" ->
          random.nextBoolean()
              ? loop(1, "'SET'" + head + "('v'):rep(" + count * bytes * 3 + ")")
              : "SETRANGE " + key + " " + random.nextInt(5_000_000) + " sparse";
      case "hash" -> loop(count, "'HSET'" + head + (bytes < 100 ? "i" : name) + ", " + text);
      case "list" -> loop(count, pick(List.of("'LPUSH'", "'RPUSH'")) + head + text);
      case "set" -> loop(count, "'SADD'" + head + name + " .. " + text);
      case "zset" -> loop(count, "'ZADD'" + head + serial + ", " + name + " .. " + text);
      case "stream" -> loop(count, "'XADD'" + head + "'*', 'f', " + text);
      default ->
          random.nextInt(3) == 0
              ? "JSON.SET " + key + " $ []"
              : loop(
                  Math.min(count, 100),
                  "'JSON.ARRAPPEND'" + head + "'$', cjson.encode(" + text + ")");
    };
  }

  private String shrink(String type, String key) {
    int count = random.nextInt(random.nextBoolean() ? 10 : 3000);
    List<String> choices =
        switch (type) {
          case "string" -> List.of("SET # small");
          case "hash" ->
              List.of("HDEL # 1 2 3", "HPEXPIRE # 50 FIELDS 2 1 4", "HEXPIRE # 999 FIELDS 2 1 2");
          case "list" -> List.of("LTRIM # 1 " + count, "LPOP # " + count);
          case "set" -> List.of("SPOP # " + count);
          case "zset" -> List.of("ZREMRANGEBYRANK # 0 " + count);
          case "stream" ->
              List.of(
                  "XTRIM # MAXLEN " + count,
                  "XTRIM # MAXLEN ~ " + count,
                  "XGROUP CREATE # g 0",
                  "XREADGROUP GROUP g c COUNT " + count + " STREAMS # >",
                  "XGROUP DESTROY # g");
          default -> List.of("JSON.ARRTRIM # $ 0 " + count % 10);
        };
    return pick(choices).replace("#", key);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static long cacheRowBytes(CachedServer node) {
    List<String> deletes = new ArrayList<>();
    for (String database : List.of("0", "2")) {
      deletes.add("SELECT " + database);
      TYPES.forEach(type -> deletes.add("DEL order:" + type));
    }
    node.run(deletes.toArray(String[]::new));
    node.server.sweepExpired(Integer.MAX_VALUE); // DEL leaves an expired key to the sweep.
    node.endEntry();
    node.store.raiseHorizon(node.server.revision);
    node.server.sweepRows = Integer.MAX_VALUE;
    node.endEntry();
    node.server.sweepRows = 3;
    node.store.checkpoint();
    long bytes = 0;
    try (Cursor rows =
        node.store
            .read()
            .scan(new byte[] {KeyLayout.DIRECTORY}, new byte[] {KeyLayout.FIELDS + 1})) {
      while (rows.next()) {
        bytes += RowSize.storedBytes(rows.key().remaining(), rows.value().remaining());
      }
    }
    return bytes;
  }
}
