package heartwood.server.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineClockTest {
  @Test
  void aJumpOfTheUptimeIsASuspendAndAFailedReadIsNone(@TempDir Path directory) throws IOException {
    Path uptime = Files.writeString(directory.resolve("uptime"), "100.25 180.50\n");
    MachineClock clock = new MachineClock(Clock.systemUTC(), uptime);
    long before = clock.suspendedMillis();

    Files.delete(uptime);
    assertThat(clock.suspendedMillis()).isEqualTo(before);

    Files.writeString(uptime, "200100.25 180.50\n");
    assertThat(Duration.ofMillis(clock.suspendedMillis() - before).toDays()).isEqualTo(2);
  }
}
