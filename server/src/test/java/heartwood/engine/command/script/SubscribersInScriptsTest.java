package heartwood.engine.command.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.Subscriptions;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What scripts and transactions see of the subscribers and the server. */
class SubscribersInScriptsTest {
  private static final String CALL = "EVAL return(redis.call(unpack(ARGV))) 0 ";

  private DispatchRig rig = new DispatchRig().lead();
  private ScriptedClient client = rig.proxiedClient();

  @Test
  void publishAndPubsubCountEachKindOfSubscription() {
    Subscriptions first = subscribe(ChannelKind.CHANNEL, "news", "other");
    subscribe(ChannelKind.CHANNEL, "news");
    subscribe(ChannelKind.PATTERN, "n*", "x*");
    subscribe(ChannelKind.SHARD, "part");

    assertThat(inScript("PUBLISH news m")).isEqualTo(":3");
    for (String command :
        List.of(
            "SPUBLISH part m",
            "SPUBLISH news m",
            "PUBSUB NUMSUB news none news",
            "PUBSUB SHARDNUMSUB part",
            "PUBSUB CHANNELS n*",
            "PUBSUB SHARDCHANNELS",
            "PUBSUB NUMPAT")) {
      assertThat(inScript(command)).as(command).isEqualTo(rig.ask(client, command));
    }
    rig.engine.exchange().registry().leave(first);
    rig.settle();
    assertThat(rig.ask(client, "MULTI", "PUBLISH news m", "EXEC")).endsWith(":2");
  }

  @Test
  void earlierSubscriptionCountsOnlyAfterTheUpgrade() {
    OldCluster old = new OldCluster(5);
    rig = old.rig;
    subscribe(ChannelKind.CHANNEL, "news");
    assertThat(old.ask(CALL + "PUBLISH news m")).isEqualTo(":0");
    assertThat(old.ask(CALL + "PUBSUB NUMPAT")).contains("not possible");
    assertThat(old.ask(CALL + "INFO")).startsWith("-ERR");

    rig.lead(); // An entry of version 5 cannot hold the report, so that must wait.
    passTicks();

    client = old.upgrade().proxiedClient();
    passTicks();

    assertThat(rig.ask(client, "EVAL_RO return(redis.call('PUBSUB','NUMSUB','news')[2]) 0"))
        .isEqualTo(":1");
  }

  @Test
  void channelsBeyondTheLimitCountAsOneUntilThereIsSpace() {
    Subscriptions crowd =
        subscribe(
            ChannelKind.CHANNEL,
            IntStream.range(0, 100_000).mapToObj(i -> "c" + i).toArray(String[]::new));
    subscribe(ChannelKind.CHANNEL, "late".repeat(20));
    subscribe(ChannelKind.CHANNEL, "late".repeat(20));

    assertThat(inScript("PUBLISH " + "late".repeat(20) + " m")).isEqualTo(":1");
    assertThat(inScript("PUBSUB CHANNELS")).contains("too many");
    assertThat(inScript("SPUBLISH none m")).isEqualTo(":0");
    assertThat(rig.state.store().overlayBytes()).isLessThan(4 << 20);

    rig.engine.exchange().registry().leave(crowd);
    passTicks();
    assertThat(inScript("PUBLISH " + "late".repeat(20) + " m")).isEqualTo(":2");
    assertThat(inScript("PUBLISH c1 m")).isEqualTo(":0");
  }

  @Test
  void steadySubscriptionsLogNothing() {
    subscribe(ChannelKind.CHANNEL, "news");
    passTicks();
    long index = rig.state.appliedIndex();

    IntStream.range(0, 30).forEach(i -> passTicks());

    assertThat(rig.state.appliedIndex()).isEqualTo(index);
    assertThat(inScript("PUBLISH news m")).isEqualTo(":1");
  }

  @Test
  void infoHasTheFieldsThatAllNodesShare() {
    rig.ask(client, "SET k v");

    assertThat(inScript("INFO"))
        .contains("role:master", "maxmemory_policy:noeviction", "db0:keys=1,expires=0")
        .containsPattern("run_id:[0-9a-f]{40}");
    assertThat(inScript("INFO SERVER")).contains("redis_version:7.4.0").doesNotContain("role");
  }

  private Subscriptions subscribe(ChannelKind kind, String... names) {
    Subscriptions subscriber = new Subscriptions();
    subscriber.receiver(push -> {});
    for (String name : names) {
      rig.engine.exchange().registry().subscribe(subscriber, kind, name.getBytes(UTF_8));
    }
    rig.settle();
    return subscriber;
  }

  private void passTicks() {
    IntStream.range(0, 50).forEach(i -> rig.tick());
  }

  private String inScript(String command) {
    return rig.ask(client, CALL + command);
  }
}
