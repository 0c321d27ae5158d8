package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.testsupport.SingleNode;
import heartwood.testsupport.TestLog;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StopDeadlineTest {
  @Test
  void processIsHaltedIfTheStopAfterAFailureHangs(@TempDir Path directory) throws Exception {
    ServerConfig config = ConfigReader.read(SingleNode.flags(directory));
    TestLog.current().allowErrors("it was killed on request");
    CountDownLatch halted = new CountDownLatch(1);
    ServerNode node =
        ServerNode.start(
            config, null, Clock.systemUTC(), StopDeadline.prepare(0, halted::countDown));
    boolean isHaltedEarly = halted.getCount() == 0;

    boolean isHalted;
    synchronized (node) { // The stop needs this monitor.
      new Thread(node::crash).start();
      isHalted = halted.await(30, TimeUnit.SECONDS);
    }
    node.awaitEnd();

    assertThat(isHaltedEarly).isFalse();
    assertThat(isHalted).isTrue();
  }
}
