package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.PortKind;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.Subscriptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that a cluster client sends to all nodes count once. */
class MergedRepliesTest {
  private static final int SLOT_OF_A = 15495;

  private final DispatchRig rig = new DispatchRig().lead();

  MergedRepliesTest() {
    for (ChannelKind kind : ChannelKind.values()) {
      rig.engine.exchange().registry().subscribe(new Subscriptions(), kind, new byte[] {'a'});
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PUBSUB NUMSUB a, *2 $1 a :1, *2 $1 a :0",
    "PUBSUB SHARDNUMSUB a, *2 $1 a :1, *2 $1 a :0",
    "PUBSUB NUMPAT, :1, :0",
    "PUBSUB CHANNELS a, *1 $1 a, *0",
    "PUBSUB SHARDCHANNELS, *1 $1 a, *0"
  })
  void onlyTheLeaderReportsSubscribersToClusterClients(String command, String total, String none) {
    assertThat(rig.client(PortKind.REDIRECT).ask(command)).isEqualTo(total);

    rig.follow();

    assertThat(rig.client(PortKind.REDIRECT).ask(command)).isEqualTo(none);
    assertThat(rig.client(PortKind.PRIMARY).ask(command)).isEqualTo(none);
    rig.proxiedClient().run(command);
    assertThat(rig.leader.received()).hasSize(1);
  }

  @Test
  void amongSeveralPrimariesTheFirstChannelsOwnerCounts() {
    rig.engine.leadership().divideSlotsBy(slot -> slot != SLOT_OF_A);
    assertThat(rig.client(PortKind.PRIMARY).ask("PUBSUB NUMSUB a")).isEqualTo("*2 $1 a :0");

    rig.follow().client(PortKind.PRIMARY).run("PUBSUB NUMSUB b a");

    assertThat(rig.leader.received()).containsExactly("pubsub|numsub");
  }

  @Test
  void followersReplyKeepsItsPlaceAndChecksTheArguments() {
    ScriptedClient client = rig.follow().client(PortKind.REDIRECT);
    client.run("PUBLISH a m", "PUBSUB NUMPAT", "PUBSUB CHANNELS a b");

    rig.leader.reply(":2");

    assertThat(client.heard).startsWith(":2", ":0").hasSize(3);
    assertThat(client.lastHeard()).startsWith("-ERR unknown subcommand or wrong number");
  }
}
