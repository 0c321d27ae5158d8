package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Connection;
import heartwood.server.command.ClientRegistry;
import heartwood.server.dispatch.client.BlockedState;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.report.NodeStatistics.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sums that INFO keeps up to date must equal those of a walk over all clients. */
class ClientTotalsTest {
  private static final List<String> COMMANDS =
      List.of(
          "SUBSCRIBE a b",
          "UNSUBSCRIBE",
          "WATCH a",
          "WATCH b c",
          "UNWATCH",
          "MULTI",
          "EXEC",
          "RESET",
          "BLPOP a b 0",
          "BLPOP c 0",
          "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
          "RPUSH a 1",
          "WAIT 2 0",
          "QUIT");

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void sumsFollowCommandsDisconnectionsAndChangesOfLeader(int seed) {
    Random random = new Random(seed);
    DispatchRig rig = new DispatchRig().lead();
    List<ScriptedClient> clients =
        new ArrayList<>(Stream.generate(rig::proxiedClient).limit(10).toList());

    for (int step = 1; step <= 600; step++) {
      int chosen = random.nextInt(clients.size());
      if (step % 200 == 0) {
        rig.lead();
      } else if (step % 100 == 0) {
        rig.follow();
      } else if (random.nextInt(4) == 0 || !clients.get(chosen).socket.isOpen()) {
        clients.set(chosen, rig.proxiedClient()).socket.close();
      } else {
        clients.get(chosen).send(COMMANDS.get(random.nextInt(COMMANDS.size())));
      }
      rig.settle();

      assertThat(rig.connections.totals()).as("step %d", step).isEqualTo(walk(rig.connections));
    }
  }

  private static ClientRegistry.Totals walk(ClientRegistry registry) {
    List<Connection> all = new ArrayList<>();
    registry.forEach(all::add);
    List<BlockedState> waits =
        all.stream()
            .map(each -> ((DispatchedClient) each).blocked())
            .filter(each -> each.forwardedKeys != null)
            .toList();
    return new ClientRegistry.Totals(
        (int) all.stream().filter(Connection::isSubscriber).count(),
        (int) all.stream().filter(each -> each.state().watchedCount() > 0).count(),
        all.stream().mapToLong(each -> each.state().watchedCount()).sum(),
        all.stream().mapToLong(each -> each.queryBytes() + each.replyBytes()).sum(),
        all.stream().mapToLong(Connection::queryBytes).max().orElse(0),
        all.stream().mapToLong(Connection::replyBytes).max().orElse(0),
        new Blocking(
            waits.size(),
            keyCount(waits.stream()),
            keyCount(waits.stream().filter(BlockedState::isForGroup))));
  }

  private static int keyCount(Stream<BlockedState> waits) {
    return (int)
        waits
            .flatMapToLong(each -> LongStream.of(requireNonNull(each.forwardedKeys)))
            .distinct()
            .count();
  }
}
