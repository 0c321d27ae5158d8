package heartwood.server.dispatch.client;

import heartwood.engine.pubsub.MessagePace;
import java.util.ArrayDeque;

/**
 * A client's unanswered messages, which count against the node's limit. Confined to the client's
 * event loop. A command is identified by its {@link InFlightCommands#enteredCount}.
 */
final class MessagesInFlight {
  private record Sent(long number, long weight) {}

  private final MessagePace pace;
  private final ArrayDeque<Sent> sent = new ArrayDeque<>(1);

  MessagesInFlight(MessagePace pace) {
    this.pace = pace;
  }

  int count() {
    return sent.size();
  }

  void onSent(long number, long bytes) {
    sent.addLast(new Sent(number, pace.onSent(bytes)));
  }

  /** All commands up to this one are answered, or will never be. */
  void onAnswered(long number) {
    long weight = 0;
    while (!sent.isEmpty() && sent.getFirst().number() <= number) {
      weight += sent.removeFirst().weight();
    }
    pace.onAnswered(weight);
  }
}
