package heartwood.server.disk;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UpkeepTasksTest {
  private static final int WAIT_SECONDS = 120;

  private final UpkeepTasks tasks = new UpkeepTasks("n1");
  private final CompletableFuture<Void> slowRead = new CompletableFuture<>();
  private final CountDownLatch twoRuns = new CountDownLatch(2);

  @AfterEach
  void close() {
    tasks.close();
    slowRead.complete(null);
  }

  @Test
  void freeSpaceIsCheckedWhileAScrubWaitsForTheDisk() throws InterruptedException {
    tasks.repeatFileCheck("log-scrub", slowRead::join);

    tasks.measureNowAndRepeat(
        "free-space",
        () -> {
          twoRuns.countDown();
          return 1;
        });

    assertThat(twoRuns.await(WAIT_SECONDS, SECONDS)).isTrue();
  }

  @Test
  void taskRunsAgainAfterAnError() throws InterruptedException {
    tasks.repeatMeasurement(
        "quota",
        () -> {
          twoRuns.countDown();
          throw new AssertionError("as planned");
        });

    assertThat(twoRuns.await(WAIT_SECONDS, SECONDS)).isTrue();
  }
}
