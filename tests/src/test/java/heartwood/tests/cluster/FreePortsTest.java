package heartwood.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void runningTestLosesABlockOnlyToItself() throws IOException, InterruptedException {
    FreePorts.Guards guards = new FreePorts.Guards(2);
    try (ServerSocket own = new ServerSocket();
        ServerSocket other = new ServerSocket();
        ServerSocket third = new ServerSocket();
        ServerSocket fourth = new ServerSocket();
        ServerSocket fifth = new ServerSocket()) {
      guards.keep(own);
      Thread outsideOfTests = new Thread(null, () -> guards.keep(other), "other", 0, false);
      outsideOfTests.start();
      outsideOfTests.join();

      guards.keep(third);
      assertThat(other.isClosed()).isTrue();
      assertThat(own.isClosed()).isFalse();

      guards.keep(fourth);
      guards.keep(fifth);
      assertThat(own.isClosed()).isTrue();
      assertThat(fourth.isClosed()).isFalse();
    }
  }
}
