package heartwood.server.disk.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandAction.AwaitNodes;
import heartwood.engine.command.CommandAction.OnKeyspace;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.server.command.FakeNode;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplayCommandsTest {
  @Test
  void replayKnowsEveryCommandOfANodeAndRunsThoseOnTheKeyspace() throws Exception {
    assertThat(lines(ReplayCommands.table()))
        .containsExactlyElementsOf(lines(new FakeNode().table).toList());
  }

  private static Stream<String> lines(CommandTable table) {
    return IntStream.range(0, 1 << 16)
        .mapToObj(table::byId)
        .filter(Objects::nonNull)
        .map(ReplayCommandsTest::line);
  }

  private static String line(CommandSpec command) {
    boolean runs = command.action() instanceof OnKeyspace || command.action() instanceof AwaitNodes;
    return command.id() + " " + command.name() + " " + runs;
  }
}
