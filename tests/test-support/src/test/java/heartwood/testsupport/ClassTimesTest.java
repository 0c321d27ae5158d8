package heartwood.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassTimesTest {
  private static final Duration WORK = Duration.ofMillis(100);

  private final CpuMeter meter = new CpuMeter();

  @Test
  void aClassGetsAFileWithItsTimes(@TempDir Path folder) {
    assertThat(SampleRun.failuresOf(WorkingSample.class, Map.of(ClassTimes.FOLDER, "" + folder)))
        .isEmpty();

    assertThat(folder.resolve(WorkingSample.class.getName() + ".txt"))
        .content()
        .matches("(\\d+\\.\\d\\d ){2}.*\\$WorkingSample\\s")
        .doesNotStartWith("0.00");
  }

  @Test
  void anAccountPaysForTheThreadsThatItStarts() {
    CompletableFuture<Void> worked = new CompletableFuture<>();
    CompletableFuture<Void> measured = new CompletableFuture<>();
    CpuMeter.Account idle = meter.open();
    CpuMeter.Account working = meter.open();
    NewThread.run(
        () -> {
          work();
          worked.complete(null);
          measured.join();
        });
    worked.join();

    long workingNanos = meter.close(working);
    measured.complete(null);

    assertThat(workingNanos - meter.close(idle)).isGreaterThan(WORK.toNanos() / 2);
  }

  @Test
  void anAccountPaysForTheProcessesThatItStarts() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/thread-self/children")), "needs Linux");
    CpuMeter.Account idle = NewThread.supply(meter::open).join();
    CpuMeter.Account working = meter.open();
    Process process = new ProcessBuilder("sh", "-c", "while :; do :; done").start();
    try {
      Await.until(
          "the process has worked",
          () -> process.info().totalCpuDuration().orElseThrow().compareTo(WORK) > 0);

      long workingNanos = meter.close(working);

      assertThat(workingNanos - NewThread.supply(() -> meter.close(idle)).join())
          .isGreaterThan(WORK.toNanos() / 2);
    } finally {
      process.destroyForcibly();
    }
  }

  private static void work() {
    long endNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() + WORK.toNanos();
    while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < endNanos) {
      Thread.onSpinWait();
    }
  }

  static class WorkingSample {
    @Test
    void works() {
      work();
    }
  }
}
