package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.disk.directory.RunningMark.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningMarkTest {
  private final Path directory;

  RunningMarkTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void uncleanShutdownIsReportedAtTheNextStart() {
    assertThat(RunningMark.set(directory).wasThere()).isFalse();
    RunningMark second = RunningMark.set(directory); // The first has removed nothing.
    assertThat(second.wasThere()).isTrue();

    second.remove();
    assertThat(RunningMark.set(directory).wasThere()).isFalse();
  }

  @Test
  void crashDuringStartupMakesTheFilesSuspect() {
    RunningMark.set(directory);

    assertThat(RunningMark.set(directory).isCheckWanted()).isTrue();
    // Whoever killed that one while it read files through must not have to do it again.
    assertThat(RunningMark.set(directory).isCheckWanted()).isFalse();
  }

  @Test
  void killWhileServingDoesNotMakeTheFilesSuspect() {
    RunningMark.set(directory).enter(Phase.SERVING);

    assertThat(RunningMark.set(directory).isCheckWanted()).isFalse();
  }

  @Test
  void aSecondCrashBeforeAnyCheckMakesTheFilesSuspect() {
    for (boolean isCheckWanted : new boolean[] {false, false, true, false}) {
      RunningMark mark = RunningMark.set(directory);
      assertThat(mark.isCheckWanted()).isEqualTo(isCheckWanted);
      mark.enterServing();
    }
  }

  @Test
  void jvmCrashReportMakesTheFilesSuspect() throws IOException {
    RunningMark.set(directory).enter(Phase.SERVING);
    String name = "hs_err_pid" + ProcessHandle.current().pid() + ".log";
    Path report = Files.createFile(Path.of(System.getProperty("java.io.tmpdir"), name));
    try {
      assertThat(RunningMark.set(directory).isCheckWanted()).isTrue();
    } finally {
      Files.delete(report);
    }
  }

  @Test
  void damagedMarkDoesNotPreventAStart() throws IOException {
    Files.write(directory.resolve("RUNNING"), new byte[] {0, 0, (byte) 0xC3});

    RunningMark mark = RunningMark.set(directory);

    assertThat(mark.wasThere()).isTrue();
    assertThat(mark.isCheckWanted()).isFalse();
  }

  @Test
  void startThatOpenedNoFilesKeepsTheOldMark() {
    RunningMark.set(directory).withdraw();
    assertThat(RunningMark.set(directory).wasThere()).isFalse();

    RunningMark.set(directory).withdraw();
    assertThat(RunningMark.set(directory).isCheckWanted()).isTrue();
  }
}
