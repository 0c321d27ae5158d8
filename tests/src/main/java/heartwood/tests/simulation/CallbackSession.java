package heartwood.tests.simulation;

import heartwood.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * A connection to a proxy port that passes each reply to its command's callback. Confined to the
 * simulation.
 */
final class CallbackSession implements SimPeer {
  final SimConnection connection;
  private final Simulation simulation;
  private final ArrayDeque<Consumer<String>> unanswered = new ArrayDeque<>();

  CallbackSession(Simulation simulation, KeyspaceWorkload workload, KeyspaceProcess process) {
    this.simulation = simulation;
    connection = process.acceptProxied(workload::nextConnectionId, this);
  }

  void send(Consumer<String> onReply, String... words) {
    unanswered.addLast(onReply);
    connection.send(words);
  }

  /** Whether commands are unanswered, and the node has dispatched all of them. */
  boolean isInFlight() {
    return !unanswered.isEmpty() && connection.atNode().unansweredCount() == unanswered.size();
  }

  @Override
  public void reply(SimConnection from, String text) {
    simulation.trace().add(from.nodeNumber(), "answers", from + ": " + text, text.hashCode());
    unanswered.removeFirst().accept(text);
  }

  @Override
  public void disconnected(SimConnection from) {}
}
