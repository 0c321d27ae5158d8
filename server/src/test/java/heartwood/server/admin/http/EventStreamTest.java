package heartwood.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventStreamTest {
  private static final int FRAME_MILLIS = 100;

  private final EmbeddedChannel first = new EmbeddedChannel();
  private final FakeReporter reporter = new FakeReporter();
  private final EventStream stream = new EventStream(first.eventLoop(), reporter);

  @Test
  void subscriberGetsTheFullStateAndThenDeltas() {
    stream.subscribe(first, null, () -> true);
    reporter.lastIndex = 2;
    pass(1);

    List<String> frames = frames(first);
    assertThat(frames).hasSize(3);
    assertThat(frames.get(0)).contains("event: state").contains("\"node\":\"n1\"", "\"last\":1");
    assertThat(frames.get(1)).contains("event: past");
    assertThat(frames.get(2)).contains("event: change").contains("\"last\":2");
    assertThat(frames.get(2)).doesNotContain("\"members\"", "\"node\"");
  }

  @Test
  void nothingIsSentWhileNothingChanges() {
    stream.subscribe(first, null, () -> true);
    frames(first);

    pass(5);

    assertThat(frames(first)).isEmpty();
  }

  @Test
  void slowSubscriberSkipsFramesAndGetsTheFullStateAgain() {
    EmbeddedChannel stuck = new EmbeddedChannel();
    stream.subscribe(first, null, () -> true);
    stream.subscribe(stuck, null, () -> true);
    frames(first);
    frames(stuck);

    setWritable(stuck, false);
    reporter.lastIndex = 2;
    pass(1);
    reporter.lastIndex = 3;
    pass(1);

    assertThat(frames(first)).hasSize(2);
    assertThat(frames(stuck)).isEmpty();

    setWritable(stuck, true);
    pass(1);

    assertThat(frames(stuck))
        .singleElement()
        .asString()
        .contains("event: state")
        .contains("\"last\":3");
  }

  @Test
  void stalledSubscriberIsDisconnected() {
    EmbeddedChannel stuck = new EmbeddedChannel();
    stream.subscribe(first, null, () -> true);
    stream.subscribe(stuck, null, () -> true);
    setWritable(stuck, false);

    pass(601);

    assertThat(stuck.isOpen()).isFalse();
    assertThat(first.isOpen()).isTrue();
  }

  @Test
  void reconnectingSubscriberGetsMissedEvents() {
    stream.subscribe(first, null, () -> true);
    String id = idOf(frames(first).get(0));
    reporter.lastIndex = 2;
    pass(1);
    reporter.lastIndex = 3;
    pass(1);

    EmbeddedChannel again = new EmbeddedChannel();
    stream.subscribe(again, id, () -> true);

    assertThat(frames(again))
        .hasSize(2)
        .allMatch(frame -> frame.contains("event: change"))
        .last()
        .asString()
        .contains("\"last\":3");
  }

  @Test
  void unknownLastEventIdGetsTheFullState() {
    stream.subscribe(first, null, () -> true);
    String id = idOf(frames(first).get(0));

    for (String unknown : List.of("", "x", id + "0", id.substring(0, id.indexOf('-')) + "-x")) {
      EmbeddedChannel again = new EmbeddedChannel();
      stream.subscribe(again, unknown, () -> true);
      assertThat(frames(again).get(0)).as(unknown).contains("event: state");
    }
  }

  @Test
  void collectionStopsWithoutSubscribers() {
    EmbeddedChannel reader = new EmbeddedChannel();
    stream.subscribe(reader, null, () -> true);
    assertThat(reporter.isWatched).isTrue();

    reader.close();
    pass(102);

    assertThat(reporter.isWatched).isFalse();
  }

  @Test
  void subscribersAreBounded() {
    for (int i = 0; i < 32; i++) {
      assertThat(stream.isFull()).isFalse();
      stream.subscribe(new EmbeddedChannel(), null, () -> true);
    }

    assertThat(stream.isFull()).isTrue();
  }

  private void pass(int frameCount) {
    for (int i = 0; i < frameCount; i++) {
      first.advanceTimeBy(FRAME_MILLIS, TimeUnit.MILLISECONDS);
      first.runScheduledPendingTasks();
    }
  }

  private static void setWritable(EmbeddedChannel channel, boolean isWritable) {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, isWritable);
  }

  private static String idOf(String frame) {
    return frame.lines().findFirst().orElseThrow().substring("id: ".length());
  }

  private static List<String> frames(EmbeddedChannel channel) {
    List<String> frames = new ArrayList<>();
    for (HttpContent content = channel.readOutbound();
        content != null;
        content = channel.readOutbound()) {
      frames.add(content.content().toString(StandardCharsets.UTF_8));
      content.release();
    }
    return frames;
  }
}
