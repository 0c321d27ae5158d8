package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import heartwood.server.cache.Cache;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

  @ParameterizedTest
  @CsvSource({
    "HSET, ' field:# #-some-value-of-a-field', 3",
    "SADD, ' member:#', 3",
    "RPUSH, ' element:#-with-some-more-bytes-and-more', 10",
    "ZADD, ' # member:#', 15"
  })
  void largeValueIsEstimatedClosely(String command, String words, int percent) {
    writeMany(command + " c:large", 20_000, i -> words.replace("#", "" + (100_000 + i)));
    long followed = cache.status().bytes();

    assertThat(countAgain()).isCloseTo(followed, withinPercentage(percent));

    write("DEL c:large");
    assertThat(cache.status().bytes()).isZero();
  }
}
