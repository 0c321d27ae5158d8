package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands about thousands of channels let other clients go on. */
class ManyChannelsTest {
  private static final List<String> NAMES =
      IntStream.range(0, 5000).mapToObj(i -> "c" + i).toList();

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.client();

  @Test
  void aLongSubscribeRunsInSlices() {
    client.run("SUBSCRIBE " + String.join(" ", NAMES), "PING");
    assertThat(client.state().subscriptions().count(ChannelKind.CHANNEL)).isEqualTo(4000);

    rig.elapse(100);

    assertThat(client.heard).hasSize(5001);
    assertThat(client.heard.get(4999)).endsWith("c4999 :5000");
    assertThat(client.heard.get(5000)).contains("pong");
  }

  @Test
  void aClosedConnectionUnsubscribesInSlices() {
    client.run("SUBSCRIBE " + String.join(" ", NAMES));
    rig.elapse(100);
    Subscriptions subscriptions = client.state().subscriptions();

    client.disconnect();
    rig.settle();
    assertThat(subscriptions.count(ChannelKind.CHANNEL)).isEqualTo(1000);
    rig.elapse(1);

    assertThat(subscriptions.isAny()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"PUBSUB CHANNELS c499?, *10 ", "PUBSUB NUMSUB NAMES, *10000 $2 c0 :1 "})
  void aLongQuestionRunsOnAReader(String question, String reply) {
    Subscriptions subscriber = new Subscriptions();
    for (String name : NAMES) {
      rig.engine
          .exchange()
          .registry()
          .subscribe(subscriber, ChannelKind.CHANNEL, name.getBytes(US_ASCII));
    }
    String command = question.replace("NAMES", String.join(" ", NAMES));
    rig.areReadersStuck = true;
    ScriptedClient gone = rig.client();
    client.send(command, command, "GET k");
    gone.send(command);

    assertThat(rig.ask(rig.client(), "SET other v")).isEqualTo("+OK");
    assertThat(client.heard).isEmpty();
    gone.disconnect();
    rig.areReadersStuck = false;
    rig.settle();

    assertThat(client.heard).hasSize(3).endsWith("$-1");
    assertThat(client.heard.subList(0, 2)).allMatch(each -> each.startsWith(reply));
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }
}
