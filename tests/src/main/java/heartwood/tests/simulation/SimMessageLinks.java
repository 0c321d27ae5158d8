package heartwood.tests.simulation;

import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.raft.message.NodeId;
import heartwood.simulation.Simulation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The links on which one process sends published messages to the others. They keep their order,
 * independently of Raft's links. A peer that is unreachable or too slow misses the message.
 * Confined to the simulation.
 */
final class SimMessageLinks implements MessageExchange.OtherNodes {
  private static final long MAX_DELAY_MICROS = 20_000;
  private static final long PATIENCE_MICROS = 50_000;
  private static final double LOSS_CHANCE = 0.1;

  private final Simulation simulation;
  private final KeyspaceWorkload workload;
  private final KeyspaceProcess process;
  private long lastArrivalMicros;

  SimMessageLinks(Simulation simulation, KeyspaceWorkload workload, KeyspaceProcess process) {
    this.simulation = simulation;
    this.workload = workload;
    this.process = process;
  }

  @Override
  public void broadcast(PubSubRequest request, Consumer<SubscriberCounts> onAnswers) {
    if (request.kind() == PubSubRequest.Kind.NUMSUB) {
      simulation.coverage().hit("publishers wait for another node");
    }
    workload.messages().onRequest(process, request);
    afterDelay(new Round(request, onAnswers)::arrive);
  }

  /** Sends a message about the counts of subscribers. */
  void send(NodeId to, ByteBuffer message) {
    if (simulation.isBlocked(process.id(), to)
        || (!simulation.isCalm() && simulation.random().chance(LOSS_CHANCE))) {
      return;
    }
    for (KeyspaceProcess peer : workload.processes()) {
      if (peer.isAlive() && peer.id().equals(to)) {
        afterDelay(
            () ->
                peer.threads()
                    .loop()
                    .execute(() -> peer.engine().subscribers().onMessage(process.id(), message)));
      }
    }
  }

  private void afterDelay(Runnable arrival) {
    long now = simulation.events().nowMicros();
    lastArrivalMicros =
        Math.max(lastArrivalMicros, now + simulation.random().skewedUpTo(MAX_DELAY_MICROS));
    simulation.events().schedule(lastArrivalMicros - now, arrival);
  }

  /** One message and the answers to it. */
  private final class Round {
    private final PubSubRequest request;
    private final Consumer<SubscriberCounts> onAnswers;
    private final SubscriberCounts sum = new SubscriberCounts();
    private int missingCount;
    private boolean hasEnded;

    Round(PubSubRequest request, Consumer<SubscriberCounts> onAnswers) {
      this.request = request;
      this.onAnswers = onAnswers;
    }

    void arrive() {
      List<KeyspaceProcess> peers =
          workload.processes().stream()
              .filter(
                  peer ->
                      peer != process
                          && peer.isAlive()
                          && !simulation.isBlocked(process.id(), peer.id()))
              .toList();
      missingCount = peers.size();
      peers.forEach(peer -> peer.threads().loop().execute(() -> answerAt(peer)));
      simulation.events().schedule(peers.isEmpty() ? 0 : PATIENCE_MICROS, this::end);
    }

    private void answerAt(KeyspaceProcess peer) {
      if (hasEnded) {
        return;
      }
      workload.messages().onRequest(peer, request);
      MessageExchange exchange = peer.engine().exchange();
      sum.addAll(exchange.answer(request));
      peer.threads().apply().execute(exchange::deliver);
      if (--missingCount == 0) {
        end();
      }
    }

    private void end() {
      if (!hasEnded) {
        hasEnded = true;
        process
            .threads()
            .loop()
            .execute(() -> process.threads().apply().execute(() -> onAnswers.accept(sum)));
      }
    }
  }
}
