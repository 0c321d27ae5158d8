package heartwood.tests.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.RedisText;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.pubsub.SubscriberTable;
import heartwood.engine.pubsub.Subscriptions;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import java.util.List;

/**
 * Moves one subscriber of each process from channel to channel. The state must never count it on
 * two channels, as it would after a lost report. Confined to the simulation.
 */
final class SubscriberChecker {
  private static final int MAX_STAY_MICROS = 400_000;

  private SubscriberChecker() {}

  /** A channel's name is that of its node, a space and the time. */
  static void keepMoving(Simulation simulation, KeyspaceProcess process, Subscriptions client) {
    if (process.isAlive() && !simulation.isCalm()) {
      SubscriberRegistry registry = process.engine().exchange().registry();
      registry.leave(client);
      registry.subscribe(
          client,
          ChannelKind.SHARD,
          RedisText.ascii(process.name() + " " + simulation.events().nowMicros()));
      simulation
          .events()
          .schedule(
              1 + simulation.random().below(MAX_STAY_MICROS),
              () -> keepMoving(simulation, process, client));
    }
  }

  static void requireOneChannelEach(ReplicatedKeyspace state) {
    List<String> channels =
        tableOf(state).names(ChannelKind.SHARD, new GlobPattern(new byte[] {'*'})).stream()
            .map(name -> UTF_8.decode(name).toString())
            .toList();
    if (channels.stream().map(name -> name.split(" ", 2)[0]).distinct().count() < channels.size()) {
      throw new SimulationFailure("a subscriber is counted twice: " + channels);
    }
  }

  static SubscriberTable tableOf(ReplicatedKeyspace state) {
    return new SubscriberTable(state.store().read(), new ReadBudget());
  }
}
