package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.admin.status.UnusedCache.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnusedCacheTest {
  private final UnusedCache unused = new UnusedCache();
  private CacheSettings settings = CacheSettings.NONE.withPatterns(List.of("c:*"));

  @Test
  void onlyGrowthSinceTheLastUseCounts() {
    assertThat(warns(0, new Sample(5000, 0, 0))).isFalse();
    assertThat(warns(0, new Sample(5099, 0, 0))).isFalse();
    assertThat(warns(0, new Sample(5100, 0, 0))).isTrue();

    assertThat(warns(0, new Sample(6000, 0, 1))).as("after a lookup").isFalse();
    assertThat(warns(1, new Sample(7000, 0, 1))).as("with a key").isFalse();
    assertThat(warns(0, new Sample(7000, 0, 1))).as("after a clear").isFalse();
    assertThat(warns(0, new Sample(7000, 4 << 20, 1))).isTrue();

    settings = settings.withPatterns(List.of("d:*"));
    assertThat(warns(0, new Sample(7000, 4 << 20, 1))).as("with other patterns").isFalse();

    settings = settings.withPatterns(List.of());
    assertThat(warns(0, new Sample(9000, 4 << 20, 1))).as("without a cache").isFalse();
  }

  private boolean warns(long cacheKeys, Sample sample) {
    return !unused.check(new CacheStatus(settings, 0, cacheKeys, 0, true), sample).isEmpty();
  }
}
