package heartwood.engine.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.settings.CacheSettings;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a search for victims reads. */
@Tag("long")
class VictimSearchTest {
  private static final CacheSettings PATTERN = CacheSettings.NONE.withPatterns(List.of("*page:*"));
  private static final String VALUE = "('v'):rep(1000)";

  @ParameterizedTest
  @CsvSource({"'', false", "'', true", "{app}, false"})
  void fewCacheKeysAmongManyOthersTakeOnePage(String tag, boolean restarts) {
    CachedServer node = new CachedServer(new Cache(), PATTERN.withMaxBytes(20_000));
    node.repeat(20_000, "'SET', '" + tag + "order:' .. i, 1");
    node.repeat(30, "'SET', '" + tag + "page:' .. i, " + VALUE);
    if (restarts) {
      node.restart();
      node.count();
    }

    requireVictimsInOnePage(node);
  }

  @Test
  void fewExpiringKeysInACacheDatabaseTakeOnePage() {
    CacheSettings settings = CacheSettings.NONE.withDatabases(List.of(0));
    CachedServer node = new CachedServer(new Cache(), settings);
    node.repeat(20_000, "'SET', 'tag:' .. i, 1");
    node.repeat(30, "'SET', 'page:' .. i, " + VALUE + ", 'EX', 999");

    node.change(settings.withOnlyExpiring(true).withMaxBytes(node.count().bytes() - 1000));
    node.count();

    requireVictimsInOnePage(node);
  }

  @Test
  void cacheThatHadTooManyKeysToRememberIsFoundAgainOnceItHasFew() {
    CachedServer node = new CachedServer(new Cache(200 * 1024), PATTERN.withMaxBytes(20_000));
    node.repeat(20_000, "'SET', 'order:' .. i, 1");
    node.repeat(1000, "'SET', 'page:' .. i, " + VALUE);
    VictimSearch walk = node.cache.searchVictims(node.store.read());
    assertThat(walk.advance(node.store.read(), 0)).as("a walk needs more pages").isFalse();

    node.repeat(970, "'DEL', 'page:' .. i");
    node.count();

    requireVictimsInOnePage(node);
  }

  @Test
  void victimsAreTheOldestKeysInTheirStoredOrder() {
    CachedServer node = new CachedServer(new Cache(), PATTERN);
    node.repeat(50, "'SET', 'page:old' .. i, " + VALUE);
    long oldBytes = node.count().bytes();
    node.repeat(50, "'SET', 'page:new' .. i, " + VALUE);
    node.change(PATTERN.withMaxBytes(oldBytes));
    VictimSearch search = node.cache.searchVictims(node.store.read());
    assertThat(search.advance(node.store.read(), 0)).isTrue();

    List<byte[]> victims = search.victims(oldBytes, node.store.read());

    assertThat(victims).hasSize(50).isSortedAccordingTo(Arrays::compareUnsigned);
    assertThat(victims).allMatch(key -> new String(key, ISO_8859_1).contains("page:old"));
    assertThat(search.freedBytes()).isEqualTo(oldBytes);
  }

  private static void requireVictimsInOnePage(CachedServer node) {
    VictimSearch search = node.cache.searchVictims(node.store.read());

    assertThat(search.advance(node.store.read(), 0)).isTrue();
    assertThat(search.victims(node.cache.excessBytes(), node.store.read()))
        .hasSizeGreaterThan(10)
        .map(key -> new String(key, ISO_8859_1))
        .allMatch(key -> key.contains("page:"));
  }
}
