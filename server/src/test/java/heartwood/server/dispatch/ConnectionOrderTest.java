package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.NotificationPublisher;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.server.net.peer.PubSubRequestLinks;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command takes effect before an earlier one of its connection. */
class ConnectionOrderTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  /** The messages that the other nodes have not confirmed yet. */
  private final List<Consumer<SubscriberCounts>> messages = new ArrayList<>();

  ConnectionOrderTest() {

    rig.engine.exchange().attachTo((request, onAnswers) -> messages.add(onAnswers));
  }

  @ParameterizedTest
  @ValueSource(strings = {"MULTI,PUBLISH c second,INCR n,EXEC", "EVAL redis.call('INCR','n') 0"})
  void writeThatMayPublishWaitsUntilTheOtherNodesHaveAnEarlierMessage(String write) {
    assertWaitsForMessage(write.split(",(?!')"));
  }

  @Test
  void anyWriteWaitsForAnEarlierMessageWhileNotificationsAreOn() {
    NotificationFlags all = requireNonNull(NotificationFlags.parse("KEA"));
    rig.state.listeners().onNotificationFlags(all, flags -> {});

    assertWaitsForMessage("INCR n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUBLISH c m", "WAIT 0 0", "WAITAOF 1 0 0"})
  void aNodeAloneTakesAWholePipelineOfScriptsAtOnce(String between) {
    rig.engine.leadership().setMembership(true, 1);

    client.send("EVAL return(7) 0", between, "EVAL return(8) 0");
    assertThat(client.isHeld()).isFalse();

    rig.settle();
    messages.forEach(each -> each.accept(new SubscriberCounts()));
    rig.settle();
    assertThat(client.heard)
        .containsExactly(":7", between.contains("AOF") ? "*2 :1 :0" : ":0", ":8");
  }

  @Test
  void aNodeAloneDeliversMessagesInTheOrderOfThePipeline() {
    rig.engine.leadership().setMembership(true, 1);
    rig.engine
        .exchange()
        .attachTo(new PubSubRequestLinks(new EmbeddedChannel().eventLoop(), Runnable::run));
    rig.state
        .listeners()
        .onEvents(
            new NotificationPublisher(
                rig.engine.exchange(), rig.state::revision, NotificationFlags.NONE));
    ScriptedClient subscriber = rig.proxiedClient();
    rig.engine
        .exchange()
        .registry()
        .subscribe(subscriber.state().subscriptions(), ChannelKind.CHANNEL, new byte[] {'c'});

    client.run(
        "SET a 1", "GET a", "PUBLISH c 1", "EVAL redis.call('PUBLISH','c',2) 0", "PUBLISH c 3");

    assertThat(client.heard).containsExactly("+OK", "$1 1", ":1", "$-1", ":1");
    assertThat(subscriber.heard)
        .map(each -> each.substring(each.length() - 1))
        .containsExactly("1", "2", "3");
  }

  @Test
  void aNodeAloneStillWaitsForAFollowerOnRequest() {
    rig.engine.leadership().setMembership(true, 1);

    assertThat(client.send("SET a 1", "WAIT 1 0", "SET a 2").isHeld()).isTrue();
  }

  @Test
  void plainWriteDoesNotWaitForAnEarlierMessage() {
    client.run("SET a 1", "PUBLISH c first", "INCR n");

    assertThat(rig.ask(rig.client(), "EXISTS n")).isEqualTo(":1");
  }

  @Test
  void commandAboutTheNodeWaitsForEarlierCommands() {
    client.send("SET a 1", "PING", "SELECT 1");
    assertThat(client.isHeld()).isFalse();

    client.send("CLIENT KILL ID 99");
    assertThat(client.isHeld()).isTrue();

    rig.settle();
    assertThat(client.heard).containsExactly("+OK", "+PONG", "+OK", ":0");
  }

  private void assertWaitsForMessage(String... write) {
    client.send("SET a 1", "PUBLISH c first").run(write);
    assertThat(rig.ask(rig.client(), "EXISTS n")).isEqualTo(":0");

    messages.remove(0).accept(new SubscriberCounts());
    rig.settle();

    assertThat(rig.ask(rig.client(), "EXISTS n")).isEqualTo(":1");
  }
}
