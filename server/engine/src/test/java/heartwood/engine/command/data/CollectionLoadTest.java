package heartwood.engine.command.data;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.data.CollectionTemplates.Round;
import heartwood.testsupport.commands.RandomCommands;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link CollectionBenchmark} has a valid case for every command of the collections. */
class CollectionLoadTest {
  private static final int SIZE = 400;

  private final DataServer server = new DataServer();

  @ParameterizedTest
  @EnumSource(CollectionLoad.class)
  void everyCommandOfTheGroupIsTimed(CollectionLoad load) {
    CollectionTemplates templates = new CollectionTemplates(SIZE);
    load.fill(SIZE).forEach(this::run);
    templates.churn(load).forEach(this::run);

    Set<String> timed = new HashSet<>();
    for (CollectionLoad.Case each : load.cases("")) {
      Round round = templates.round(each, 1);
      round.preparation().forEach(this::run);
      timed.add(run(round.commands().get(0)));
    }

    List<String> all =
        server.table.all().stream()
            .filter(each -> each.facts().group().equals(load.group))
            .filter(each -> each.isRead() || each.isWrite())
            .map(CommandSpec::name)
            .toList();
    if (!all.isEmpty()) { // Aged data has no group.
      assertThat(timed).containsExactlyInAnyOrderElementsOf(all);
    }
  }

  /** Returns the command's name. */
  private String run(String line) {
    byte[][] command = RandomCommands.bytes(line.split(" ", -1));
    assertThat(server.call(command).toString()).as(line).doesNotMatch("-[A-Z].*");
    return requireNonNull(server.table.lookup(Arguments.of(command))).name();
  }
}
