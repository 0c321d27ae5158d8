package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.pubsub.PubSubRequest.Kind;
import heartwood.engine.pubsub.PubSubRequest.Place;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.Ticket;
import java.util.List;
import org.junit.jupiter.api.Test;

/** PUBLISH does not count a subscriber whose node drops the message. */
class DroppedMessageTest {
  private static final byte[] CHANNEL = "news".getBytes(UTF_8);

  private final DispatchRig rig = new DispatchRig().lead();
  private final MessageExchange follower =
      new MessageExchange(() -> 0, new KeptMemory(Long.MAX_VALUE), () -> false, () -> 0);
  private final long term = rig.node.core().currentTerm();

  DroppedMessageTest() {

    follower.registry().subscribe(new Subscriptions(), ChannelKind.CHANNEL, CHANNEL);
    rig.engine
        .exchange()
        .attachTo((request, onAnswers) -> onAnswers.accept(follower.answer(request)));
  }

  @Test
  void messageThatFollowsOneOfALaterLeaderIsUncertain() {
    assertThat(rig.ask(rig.client(), "PUBLISH news early")).isEqualTo(":1");

    follower.answer(message(new Place(term + 1, 1, 0), new byte[1]));

    assertThat(rig.ask(rig.client(), "PUBLISH news late")).startsWith("-UNCERTAIN");
    assertThat(rig.ask(rig.client(), "PUBLISH unheard late")).isEqualTo(":0");
  }

  @Test
  void leaderRepliesZeroOnlyToItsOwnClients() {
    rig.repliesZeroIfUncertain = true;
    follower.answer(message(new Place(term + 1, 1, 0), new byte[1]));

    assertThat(rig.client().ask("PUBLISH news late")).isEqualTo(":0");
    assertThat(rig.client().viaFollower().ask("PUBLISH news late"))
        .startsWith("-UNCERTAIN")
        .contains("publish-uncertain");
    assertThat(rig.engine.exchange().uncertain().count()).isEqualTo(1);
  }

  @Test
  void deposedLeaderForwardsAMessageButStillCounts() {
    rig.isApplyStuck = true;
    ScriptedClient client = rig.proxiedClient().run("PUBLISH news late", "PUBSUB NUMSUB news");

    rig.follow();
    rig.isApplyStuck = false;
    rig.settle();
    rig.leader.reply(":7");

    assertThat(rig.leader.received()).containsExactly("publish");
    assertThat(client.heard).containsExactly(":7", "*2 $4 news :1");
  }

  @Test
  void forwardedMessageWaitsForARoundAlthoughAForwardedReadNeedsNone() {
    ScriptedClient client = rig.client();
    client.viaFollower();
    client.ticket = new Ticket(0, term);
    rig.isPeerUp = false;

    for (String command : List.of("GET k", "PUBLISH news late")) {
      client.run(command);
    }

    assertThat(client.heard).containsExactly("$-1");
  }

  @Test
  void subscribersOfANodeWithAFullInboxAreNotCounted() {
    byte[] megabyte = new byte[1 << 20];
    for (int i = 1; i < Runtime.getRuntime().maxMemory() >> 20; i++) {
      follower.answer(message(new Place(term - 1, i, Long.MAX_VALUE), megabyte));
    }

    assertThat(rig.ask(rig.client(), "PUBLISH news more")).isEqualTo(":0");
    assertThat(follower.missedCount()).isPositive();
  }

  private static PubSubRequest message(Place place, byte[] payload) {
    return new PubSubRequest(Kind.PUBLISH, place, List.of(CHANNEL, payload));
  }
}
