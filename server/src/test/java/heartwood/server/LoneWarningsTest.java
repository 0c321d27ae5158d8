package heartwood.server;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.clock.AdjustableClock;
import heartwood.server.config.ConfigReader;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.SingleNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node alone usually has no admin port. */
@Tag("slow")
@Tag("long")
class LoneWarningsTest {
  private static final Duration BOUND = Duration.ofMinutes(1);

  @Test
  void clockThatWasAheadAtBootNamesItsRemedyInInfo(@TempDir Path directory) throws Exception {
    AdjustableClock clock = new AdjustableClock();
    clock.set(Duration.ofHours(2));
    try (ServerNode node =
            ServerNode.start(ConfigReader.read(SingleNode.flags(directory)), null, clock);
        RawConnection client = RawConnection.open(node.port(), BOUND)) {
      clock.set(Duration.ZERO);

      assertThat(
              Await.value(
                  "the warning",
                  BOUND,
                  () -> Replied.text(client.ask("INFO", "server")),
                  info -> info.contains("warning_ClockOff:")))
          .contains("heartwood recover --reset-time --dir '" + directory + "'")
          .doesNotContain("NoBackup");
    }
  }
}
