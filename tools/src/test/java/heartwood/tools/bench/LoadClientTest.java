package heartwood.tools.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.client.ClientOptions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoadClientTest {
  private static final long HOUR = TimeUnit.HOURS.toNanos(1);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final long now = System.nanoTime();
  private final LoopMeasurements tally = new LoopMeasurements();
  private final Load load = Loads.named(List.of("get")).get(0);
  private final RandomRequestParts draw =
      new RandomRequestParts(1, random -> 7, 3, Duration.ofSeconds(1));

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private int awaitedReplicas;

  @AfterEach
  void releaseBuffers() {
    channel.finishAndReleaseAll();
  }

  @Test
  void closedLoopSendsTheNextBatchAfterAllReplies() {
    tally.measure(now - HOUR, now + HOUR);
    connect(client("", 2, 0, now));
    String two = "*2\r\n$3\r\nGET\r\n$22\r\nbench:key:000000000007\r\n".repeat(2);
    assertThat(sent(channel)).isEqualTo(two);

    channel.writeInbound(reply("$3\r\nabc\r\n$"));
    assertThat(sent(channel)).isEmpty();
    channel.writeInbound(reply("-1\r\n"));

    assertThat(sent(channel)).isEqualTo(two);
    assertThat(tally.latencies().getTotalCount()).isEqualTo(2);
  }

  @Test
  void inAnOpenLoopLatencyCountsFromWhenARequestWasDue() {
    tally.measure(now - HOUR, now + HOUR);
    connect(client("", 1, SECOND, now - 60 * SECOND));

    channel.writeInbound(reply("$-1\r\n"));
    channel.writeInbound(reply("$-1\r\n"));

    assertThat(tally.latencies().getMinValue()).isGreaterThan(50 * SECOND);
    assertThat(tally.latencies().getTotalCount()).isEqualTo(2);
  }

  @Test
  void aStallThatOutlastsTheMeasurementIsNotHidden() {
    tally.measure(now - HOUR, now + HOUR);
    connect(client("", 1, SECOND, now - 60 * SECOND));
    tally.measure(now - HOUR, now);

    channel.writeInbound(reply("$-1\r\n"));

    assertThat(tally.latencies().getTotalCount()).isEqualTo(60);
    assertThat(tally.replies()).isZero();
  }

  @Test
  void errorReplyIsNotCountedAsAResult() {
    tally.measure(now - HOUR, now + HOUR);
    connect(client("secret", 1, 0, now));
    assertThat(sent(channel)).isEqualTo("*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n");

    channel.writeInbound(reply("+OK\r\n"));
    channel.writeInbound(reply("-CLUSTERDOWN no leader\r\n"));

    assertThat(tally.latencies().getTotalCount()).isZero();
    assertThat(tally.errors()).isOne();
    assertThat(tally.firstError()).isEqualTo("CLUSTERDOWN no leader");
  }

  @Test
  void repliesCountOnlyAfterWaitaofWhichItselfDoesNotCount() {
    tally.measure(now - HOUR, now + HOUR);
    awaitedReplicas = 1;
    connect(client("", 2, 0, now));
    String batch = sent(channel);
    assertThat(batch).endsWith("*4\r\n$7\r\nWAITAOF\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n0\r\n");

    channel.writeInbound(reply("+OK\r\n+OK\r\n"));
    assertThat(tally.replies()).isZero();
    assertThat(sent(channel)).isEmpty();

    channel.writeInbound(reply("*2\r\n:1\r\n:2\r\n"));
    assertThat(tally.replies()).isEqualTo(2);
    assertThat(sent(channel)).isEqualTo(batch);

    channel.writeInbound(reply("+OK\r\n+OK\r\n-ERR no AOF\r\n"));
    assertThat(tally.replies()).isEqualTo(2);
    assertThat(tally.errors()).isEqualTo(2);
  }

  private void connect(LoadClient client) {
    channel.pipeline().addLast(client).fireChannelActive();
  }

  private LoadClient client(String password, int pipeline, long interval, long first) {
    return new LoadClient(
        load,
        draw,
        tally,
        new RequestPacer(tally, interval, first),
        ClientOptions.of("127.0.0.1", 1).withLogin("", password),
        pipeline,
        awaitedReplicas);
  }

  private static ByteBuf reply(String text) {
    return Unpooled.copiedBuffer(text, US_ASCII);
  }

  private static String sent(EmbeddedChannel channel) {
    ByteBuf bytes = channel.readOutbound();
    String text = bytes == null ? "" : bytes.toString(US_ASCII);
    ReferenceCountUtil.release(bytes);
    return text;
  }
}
