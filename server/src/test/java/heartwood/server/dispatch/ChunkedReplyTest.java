package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read passes the chunks of a long string to the reply one by one. */
class ChunkedReplyTest {
  @ParameterizedTest
  @ValueSource(ints = {5_000, 100_000, 300_000})
  void gapsBetweenChunksAreZeros(int gap) {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient client = rig.proxiedClient();
    rig.ask(client, "SETRANGE k " + gap + " a", "SETRANGE k " + (2 * gap + 1) + " b");
    String zeros = "\0".repeat(gap);

    assertThat(rig.ask(client, "GET k"))
        .isEqualTo("$" + (2 * gap + 2) + " " + zeros + "a" + zeros + "b");
    assertThat(rig.ask(client, "GETRANGE k 0 2")).isEqualTo("$3 \0\0\0");
    assertThat(rig.ask(client, "GETRANGE k " + gap + " " + 2 * gap))
        .isEqualTo("$" + (gap + 1) + " a" + zeros);
  }
}
