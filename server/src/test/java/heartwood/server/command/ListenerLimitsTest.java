package heartwood.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.PortKind;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.server.config.ConfigException;
import org.junit.jupiter.api.Tag;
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
  @Tag("long")
  void longValuesOfSettingsShareALimit() {
    String half = "1".repeat(MemoryBounds.MAX_COMMAND_BYTES / 2 + 1);

    assertThat(node.send(first, "CONFIG", "SET", "requirepass", half, "logfile", half))
        .contains("long values would exceed");
    assertThat(node.send(first, "CONFIG SET requirepass " + "p".repeat((1 << 20) + 1)))
        .startsWith("+OK");
  }

  @Test
  @Tag("long")
  void longNamesShareALimit() {
    String half = "n".repeat((int) LongNames.MAX_BYTES / 2);
    node.send(first, "CLIENT", "SETNAME", half);
    node.send(first, "CLIENT", "SETINFO", "LIB-VER", half);

    assertThat(node.send(first, "CLIENT", "SETNAME", half)).startsWith("+OK");
    assertThat(node.send(second, "CLIENT SETNAME " + "n".repeat(4096))).startsWith("+OK");
    assertThat(node.send(second, "CLIENT SETNAME " + "n".repeat(4097))).startsWith("-OOM");
    assertThat(node.send(second, "HELLO 2 SETNAME " + "n".repeat(4097))).startsWith("-OOM");
    node.send(second, "CLIENT SETINFO LIB-NAME " + "n".repeat(513));
    assertThat(second.state().libraryName()).hasSize(512);
    assertThat(ClientLine.toKeep(first, 0).length()).isLessThan(10_000);

    node.send(first, "RESET");
    assertThat(node.send(second, "CLIENT", "SETNAME", half)).startsWith("+OK");
  }

  @Test
  void manySectionsAndPatternsAreServed() {
    assertThat(node.send(first, "INFO" + " nosuch".repeat(5000) + " server")).contains("# Server");
    assertThat(node.send(first, "CONFIG GET" + " *maxcli*".repeat(100))).contains("maxclients");
  }

  @Test
  void trackingPrefixesAboveTheLimitAreRefusedUntilOthersAreRemoved() {
    node.send(first, "CLIENT TRACKING ON BCAST PREFIX a" + LONG);

    assertThat(node.send(second, "CLIENT TRACKING ON BCAST PREFIX b" + LONG)).startsWith("-OOM");

    node.send(first, "CLIENT TRACKING OFF");
    assertThat(node.send(second, "CLIENT TRACKING ON BCAST PREFIX b" + LONG)).startsWith("+OK");
  }
}
