package heartwood.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.OpenBuffers;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plants leaks of real buffers. {@code NodeLogsTest} shows that such a report fails the class. */
@Tag("slow")
class BufferTrackingTest {
  @Test
  void aDroppedBufferIsReportedWithItsTestAndLine() {
    ByteBufAllocator.DEFAULT.buffer().release();
    ByteBufAllocator.DEFAULT.buffer();

    assertThat(OpenBuffers.takeLeaks())
        .contains(
            "never released: 1\nBufferTrackingTest.aDroppedBufferIsReportedWithItsTestAndLine")
        .contains("(BufferTrackingTest.java:");
  }

  @Test
  void aLeakInsideANodeNamesTheTestThatRanIt() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      CompletableFuture.runAsync(ByteBufAllocator.DEFAULT::buffer, cluster.control(1).raftLoop())
          .join();
    }

    assertThat(OpenBuffers.takeLeaks())
        .contains("never released: 1\nBufferTrackingTest.aLeakInsideANodeNamesTheTestThatRanIt");
  }

  @Test
  void aKilledNodeWithHalfARequestLeaksNothing() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection client = cluster.connect(1)) {
      client.sendBytes("PING\r\n*2\r\n$3\r\nGET\r\n$100\r\nhalf");
      client.flush();
      client.receive();
      cluster.kill(1);
    }

    assertThat(OpenBuffers.takeLeaks()).isEmpty();
  }
}
