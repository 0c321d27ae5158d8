package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import heartwood.engine.cache.Cache;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.RowSize;
import heartwood.engine.version.ClusterVersion;
import heartwood.storage.Cursor;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the size that a node has followed from the first write with that of a later count. */
class CacheCountTest {
  private final Replica replica = new Replica();
  private final Cache cache = replica.state.cache();

  CacheCountTest() {
    write("TIMELINE SET cache-keys c:*");
    count();
  }

  private void write(String command) {
    replica.write(1, "a " + command);
    replica.store.checkpoint(); // A full overlay would block.
    assertThat(replica.takeAnswers()).noneMatch(answer -> answer.startsWith("a -"));
  }

  private void writeMany(String command, int count, IntFunction<String> words) {
    for (int from = 0; from < count; from += 1000) {
      write(
          command
              + IntStream.range(from, from + 1000).mapToObj(words).collect(Collectors.joining()));
    }
  }

  private long count() {
    while (cache.isCounting()) {
      cache.countPage(replica.store.read());
    }
    return cache.status().bytes();
  }

  private long countAgain() {
    replica.state.load(replica.store);
    assertThat(cache.status().isCounted()).isFalse();
    return count();
  }

  @Test
  @Tag("long")
  void countIsExactAlthoughKeysChangeBetweenItsPages() {
    writeMany("MSET", 20_000, i -> (i % 2 == 0 ? " c:" : " other:") + i + " v");
    Random random = new Random(1);
    replica.state.load(replica.store);
    int pages = 0;

    for (; cache.isCounting(); pages++) {
      cache.countPage(replica.store.read());
      writeMany("MSET", 1000, i -> " c:" + random.nextInt(30_000) + " " + "v".repeat(1 + i % 50));
      writeMany("DEL", 1000, i -> " c:" + random.nextInt(30_000));
    }

    assertThat(pages).isGreaterThan(4);
    assertThat(cache.status().bytes()).isEqualTo(countAgain());
  }

  @Test
  void largeDocumentIsEstimatedClosely() {
    String element = "\"" + "v".repeat(100) + "\",";
    write("JSON.SET c:large $ [" + element.repeat(60_000) + "0]");

    long storedBytes = 0;
    try (Cursor rows =
        replica.store.read().scan(KeyLayout.objectPosition(0), KeyLayout.objectPosition(99))) {
      while (rows.next()) {
        storedBytes += RowSize.storedBytes(rows.key().remaining(), rows.value().remaining());
      }
    }
    assertThat(countAgain()).isCloseTo(storedBytes, withinPercentage(10));
  }

  @Test
  void streamWhoseFirstEntriesAreSmallKeepsItsSizeAfterARestart() {
    write("EVAL for\ni=1,5000\ndo\nredis.call('XADD',KEYS[1],'*','f','v')end 1 c:stream");
    for (int i = 0; i < 10; i++) {
      write("XADD c:stream * f " + "v".repeat(500_000));
    }

    assertThat(countAgain()).isBetween(5_000_000L, 5_500_000L);
  }

  @Test
  void trimmedEntriesDoNotCountWhileTheyWaitForTheSweep() {
    write("EVAL for\ni=1,9000\ndo\nredis.call('XADD',KEYS[1],'*','f','v')end 1 c:stream");

    write("XTRIM c:stream MAXLEN 10");

    assertThat(count()).isLessThan(2000);
  }

  @Test
  void skippedEvictionKeepsItsRevision() {
    write("TIMELINE SET cache-max-bytes 1mb");
    byte[] eviction = EntryFormat.eviction(new byte[] {-1}, ClusterVersion.LATEST, 1, 0);
    long revision = replica.state.revision();

    replica.apply(EntryFormat.replaceCommands(eviction, new byte[0], 0), null);

    assertThat(replica.state.revision()).isEqualTo(revision + 2);
  }

  @ParameterizedTest
  @CsvSource({
    "HSET, ' field:# #-some-value-of-a-field'",
    "SADD, ' member:#'",
    "RPUSH, ' element:#-with-some-more-bytes-and-more'",
    "ZADD, ' # member:#'"
  })
  @Tag("long")
  void largeValueIsCountedExactly(String command, String words) {
    writeMany(command + " c:large", 20_000, i -> words.replace("#", "" + (100_000 + i)));
    long followed = cache.status().bytes();

    assertThat(countAgain()).isEqualTo(followed);

    write("DEL c:large");
    assertThat(cache.status().bytes()).isZero();
  }
}
