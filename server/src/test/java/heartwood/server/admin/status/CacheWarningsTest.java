package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.cache.SpaceLimit;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeStatistics.CacheQueue;
import heartwood.server.report.NodeStatistics.CacheSigns;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CacheWarningsTest {
  private static final long MB = 1 << 20;

  private CacheSettings settings =
      CacheSettings.NONE.withPatterns(List.of("secret:*")).withMaxBytes(100 * MB);
  private long bytes = 40 * MB;
  private long keys = 9;
  private long evictableKeys = 9;
  private boolean isCounted = true;
  private boolean isExhausted;
  private @Nullable CacheQueue queue;
  private SpaceLimit space = SpaceLimit.NONE;

  @Test
  void aCacheThatEvictionWillShrinkHasNoWarning() {
    assertThat(names()).isEmpty();

    bytes = 200 * MB;
    settings = settings.withOnlyExpiring(true);
    assertThat(names()).isEmpty();
  }

  @Test
  void tooFewEvictableKeysMatterOnlyAboveTheLimit() {
    settings = settings.withOnlyExpiring(true);
    evictableKeys = 0;
    bytes = 100 * MB;
    assertThat(names()).isEmpty();

    bytes++;
    assertThat(names()).containsExactly("CacheOverLimit WARNING null");

    evictableKeys = 1;
    isExhausted = true;
    assertThat(names()).containsExactly("CacheOverLimit WARNING null");

    isCounted = false;
    assertThat(names()).isEmpty();
  }

  @Test
  void aLackOfSpaceIsNamedOnceItLimitsTheCache() {
    space = new SpaceLimit(90 * MB, "n2");
    assertThat(names()).isEmpty();

    bytes = 89 * MB;
    assertThat(names()).containsExactly("CacheLimitTooHigh NOTICE n2");
    assertThat(find().get(0).text()).startsWith("The disk of n2 keeps the cache below");

    space = new SpaceLimit(90 * MB, "");
    assertThat(names()).containsExactly("CacheLimitTooHigh NOTICE null");
    assertThat(find().get(0).text()).contains("max-data-bytes keeps the cache below");
  }

  @Test
  void aLimitWithoutKeysIsAWarning() {
    settings = settings.withPatterns(List.of());
    assertThat(names()).containsExactly("CacheWithoutKeys WARNING null");

    settings = settings.withMaxBytes(0);
    assertThat(names()).isEmpty();
  }

  @Test
  void keysWithoutALimitAreANoticeOnceTheyExist() {
    settings = settings.withMaxBytes(0);
    assertThat(names()).containsExactly("CacheWithoutLimit NOTICE null");

    keys = 0;
    assertThat(names()).isEmpty();
  }

  @Test
  void theWarningAboutAQueueNamesNoKey() {
    queue = new CacheQueue(3, "secret:jobs");

    assertThat(names()).containsExactly("CacheHasQueue WARNING null");
    assertThat(find().toString()).contains("database 3").doesNotContain("secret");
  }

  private List<String> names() {
    return find().stream()
        .map(each -> each.name() + " " + each.severity() + " " + each.node())
        .toList();
  }

  private List<Warning> find() {
    CacheStatus cache = new CacheStatus(settings, bytes, keys, evictableKeys, isCounted, space);
    return new CacheWarnings(cache, isExhausted, queue, CacheSigns.NONE).find();
  }
}
