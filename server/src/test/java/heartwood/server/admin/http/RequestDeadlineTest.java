package heartwood.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestDeadlineTest {
  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          new HttpServerCodec(), new HttpObjectAggregator(100), new RequestDeadline());

  @AfterEach
  void releaseBuffers() {
    channel.finishAndReleaseAll();
  }

  @Test
  void tricklingRequestIsDisconnected() {
    for (int i = 0; i < 9; i++) {
      pass(1);
      channel.writeInbound(bytes("G"));
    }
    assertThat(channel.isOpen()).isTrue();

    pass(1);

    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void deadlineDoesNotApplyToTheResponse() {
    channel.writeInbound(bytes("GET / HTTP/1.1\r\nHost: x\r\n\r\n"));

    pass(1000);

    assertThat(channel.isOpen()).isTrue();
  }

  private void pass(int seconds) {
    channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }
}
