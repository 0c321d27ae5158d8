package heartwood.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.PortKind;
import heartwood.server.config.ConfigException;
import org.junit.jupiter.api.Test;

/** Subscriptions and tracked prefixes are named by clients, so their memory is limited. */
class ListenerLimitsTest {
  /** Two names of this length do not fit. */
  private static final String LONG = "n".repeat(FakeNode.MAX_LISTENER_BYTES / 2);

  private final FakeNode node = new FakeNode();
  private final FakeConnection first = node.connect(PortKind.PROXY);
  private final FakeConnection second = node.connect(PortKind.PROXY);

  ListenerLimitsTest() throws ConfigException {}

  @Test
  void subscribeAboveTheLimitIsRefusedUntilOthersUnsubscribe() {
    node.send(first, "SUBSCRIBE a" + LONG);

    assertThat(node.send(second, "PSUBSCRIBE small b" + LONG)).startsWith("-OOM");
    assertThat(second.state().subscriptions().isAny()).isFalse();
    assertThat(node.send(first, "SUBSCRIBE a" + LONG)).doesNotContain("OOM");

    node.send(first, "UNSUBSCRIBE");
    assertThat(node.send(second, "PSUBSCRIBE small b" + LONG)).doesNotContain("OOM");
  }

  @Test
  void overlapIsFoundBetweenPrefixesThatAreNotNeighbours() {
    assertThat(node.send(first, "CLIENT TRACKING ON BCAST PREFIX z PREFIX ac PREFIX ab PREFIX a"))
        .startsWith("-ERR Prefix 'ac' overlaps with another provided prefix 'a'.");
  }

  @Test
  void longValueOfASettingIsRefused() {
    assertThat(node.send(first, "CONFIG SET requirepass " + "p".repeat((1 << 20) + 1)))
        .contains("at most 1048576 bytes");
  }

  @Test
  void trackingPrefixesAboveTheLimitAreRefusedUntilOthersAreRemoved() {
    node.send(first, "CLIENT TRACKING ON BCAST PREFIX a" + LONG);

    assertThat(node.send(second, "CLIENT TRACKING ON BCAST PREFIX b" + LONG)).startsWith("-OOM");

    node.send(first, "CLIENT TRACKING OFF");
    assertThat(node.send(second, "CLIENT TRACKING ON BCAST PREFIX b" + LONG)).startsWith("+OK");
  }
}
