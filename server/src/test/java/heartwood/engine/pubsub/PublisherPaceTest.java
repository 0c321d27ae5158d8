package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.Listener;
import heartwood.server.dispatch.ScriptedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishers wait while any node is behind, and nothing else does. */
class PublisherPaceTest {
  private static final int WINDOW_BYTES = 100_000;
  private static final String PUBLISH_WINDOW = "PUBLISH news " + "x".repeat(WINDOW_BYTES);

  private final DispatchRig rig = Listener.leader();
  private final MessagePace pace = rig.engine.exchange().pace();
  private final MessageExchange follower =
      new MessageExchange(
          () -> 0, new KeptMemory(Long.MAX_VALUE), () -> false, () -> rig.monotonicNanos);
  private final MessagePace.Backlog followerLoop = follower.pace().newBacklog();

  PublisherPaceTest() {
    pace.limitTo(WINDOW_BYTES);
    follower.pace().limitTo(WINDOW_BYTES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void publishersWaitForTheirOwnNodesLoop(boolean isForwarded) {
    for (int i = 0; i < 3; i++) {
      new Listener(rig).after("SUBSCRIBE", "news").writeNanos = 30_000_000;
    }
    ScriptedClient publisher = isForwarded ? rig.client().viaFollower() : rig.client();

    publisher.run(PUBLISH_WINDOW).run("PUBLISH news next");

    assertThat(publisher.heard).containsExactly(":3");
    assertThat(rig.client().ask("SET k v")).isEqualTo("+OK");
    rig.drainLoop();
    assertThat(publisher.heard).containsExactly(":3", ":3");
  }

  @Test
  void publishersWaitUntilAFollowerHasCaughtUp() {
    ScriptedClient publisher = publisherAfterFollowerFellBehind();

    rig.endPause();
    rig.endPause();
    assertThat(publisher.heard).hasSize(1);
    assertThat(rig.client().ask("PUBSUB NUMSUB ~")).isEqualTo("*2 $1 ~ :0");
    followerLoop.onTaken(WINDOW_BYTES);
    rig.drainLoop();

    assertThat(publisher.heard).hasSize(2);
  }

  @Test
  void aFollowerWhoseLoopIsStuckIsNotAwaitedUntilItWorksAgain() {
    ScriptedClient publisher = publisherAfterFollowerFellBehind();

    rig.advance(5000);
    rig.drainLoop();
    assertThat(publisher.heard).hasSize(2);

    followerLoop.onProgress();
    assertThat(publisher.run("PUBLISH news 3").run("PUBLISH news 4").heard).hasSize(3);
  }

  @Test
  void aLoopThatNeedsManySecondsForOneMessageIsAwaited() {
    for (int i = 0; i < 10; i++) {
      new Listener(rig).after("SUBSCRIBE", "news").writeNanos = 1_000_000_000;
    }
    ScriptedClient publisher = rig.client().run(PUBLISH_WINDOW).run("PUBLISH news next");

    for (int i = 0; i < 7; i++) {
      rig.endPause();
    }

    assertThat(publisher.heard).hasSize(1);
  }

  @Test
  void aFormerLeaderForgetsItsManySubscribers() {
    for (int i = 0; i < 80; i++) {
      new Listener(rig).after("SUBSCRIBE", "news");
    }
    rig.client().run("PUBLISH news 1");
    assertThat(pace.fitsHalfWindow(WINDOW_BYTES / 4)).isFalse();

    rig.follow();

    assertThat(pace.fitsHalfWindow(WINDOW_BYTES / 4)).isTrue();
  }

  @Test
  void aFollowerThatLagsInTheLogIsAwaitedForASecond() {
    attachFollower();
    List<byte[]> words = List.of("news".getBytes(UTF_8), new byte[1 << 20]);
    for (int i = 0; i <= Runtime.getRuntime().maxMemory() >> 27; i++) {
      PubSubRequest.Place unreached = new PubSubRequest.Place(0, i + 1, Long.MAX_VALUE);
      follower.answer(new PubSubRequest(PubSubRequest.Kind.PUBLISH, unreached, words));
    }

    ScriptedClient publisher = rig.client().run("PUBLISH news 1").run("PUBLISH news 2");
    rig.endPause();
    assertThat(publisher.heard).hasSize(1);
    rig.advance(1000);
    rig.drainLoop();

    assertThat(publisher.heard).hasSize(2);
  }

  @Test
  void unansweredMessagesAreBoundedAndPublishersTakeTurns() {
    List<Consumer<SubscriberCounts>> unanswered = new ArrayList<>();
    rig.engine.exchange().attachTo((request, onAnswers) -> unanswered.add(onAnswers));
    ScriptedClient greedy = rig.client().run(PUBLISH_WINDOW, PUBLISH_WINDOW, PUBLISH_WINDOW);
    ScriptedClient modest = rig.client().run("PUBLISH news short");

    for (int i = 0; i < 3; i++) {
      assertThat(unanswered).hasSizeBetween(1, 2);
      unanswered.remove(0).accept(new SubscriberCounts());
      rig.settle();
      rig.endPause();
    }

    assertThat(greedy.heard).hasSize(2);
    assertThat(modest.heard).hasSize(1);
  }

  @Test
  void aMessageBehindASlowWriteDoesNotStopOtherPublishers() {
    rig.areEntriesLost = true;
    rig.client().run("SET k v", PUBLISH_WINDOW);

    assertThat(pace.isOpen()).isTrue();
  }

  @Test
  void aClientThatLeavesAFollowerFreesItsPartOfTheWindow() {
    rig.follow();
    ScriptedClient publisher = rig.proxiedClient().run(PUBLISH_WINDOW);
    assertThat(pace.isOpen()).isFalse();

    publisher.disconnect();
    rig.settle();

    assertThat(pace.isOpen()).isTrue();
  }

  private ScriptedClient publisherAfterFollowerFellBehind() {
    attachFollower();
    followerLoop.onQueued(WINDOW_BYTES);
    return rig.client().run("PUBLISH news 1").run("PUBLISH news 2");
  }

  private void attachFollower() {
    rig.engine
        .exchange()
        .attachTo((request, onAnswers) -> onAnswers.accept(follower.answer(request)));
  }
}
