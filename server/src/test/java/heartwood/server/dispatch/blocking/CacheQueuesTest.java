package heartwood.server.dispatch.blocking;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.report.NodeStatistics.CacheQueue;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheQueuesTest {
  private CacheSettings settings = CacheSettings.NONE.withPatterns(List.of("c:*"));
  private final CacheQueues queues = new CacheQueues(() -> settings);

  @Test
  void aQueueIsRememberedForAnHourWhateverTheLimitIs() {
    queues.tick(List.of(), 0);
    queues.tryNote(2, "c:a b".getBytes(UTF_8), 0);
    queues.tryNote(2, "jobs".getBytes(UTF_8), 0);

    settings = settings.withMaxBytes(1 << 20);
    queues.tick(List.of(), MINUTES.toNanos(59));
    assertThat(queues.latest()).isEqualTo(new CacheQueue(2, "c:a\\x20b"));

    queues.tick(List.of(), MINUTES.toNanos(60));
    assertThat(queues.latest()).isNull();
  }
}
