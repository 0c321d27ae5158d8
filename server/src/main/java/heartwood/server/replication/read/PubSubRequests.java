package heartwood.server.replication.read;

import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.command.CommandException;
import heartwood.server.command.NodesCommand.Asked;
import heartwood.server.pubsub.MessageExchange;
import heartwood.server.pubsub.SubscriberCounts;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DeferredReply;
import java.util.ArrayDeque;

/**
 * Runs PUBLISH and the other commands that the leader answers with the help of all nodes. The
 * client's later replies wait for the answer, and nothing else does. Confined to the apply thread.
 */
final class PubSubRequests {
  private final CurrentState state;
  private final BatchReplies replies;
  private final MessageExchange exchange;
  private final Readers readers;

  /** The questions about many names. Only the first one runs, because its answer may be large. */
  private final ArrayDeque<Large> large = new ArrayDeque<>();

  private record Large(Asked asked, Client client, boolean isSilent, DeferredReply reply) {}

  PubSubRequests(
      CurrentState state, BatchReplies replies, MessageExchange exchange, Readers readers) {
    this.readers = readers;
    this.state = state;
    this.replies = replies;
    this.exchange = exchange;
  }

  void ask(CommandBatch batch, int operation, AskNodes command) {
    long begin = System.nanoTime();
    Arguments arguments = batch.arguments(operation);
    Asked asked;
    try {
      asked = command.question().ask(arguments);
    } catch (CommandException e) {
      replies.reject(batch, operation, e.reply());
      return;
    }
    // A deposed leader can still count for its own clients. Other nodes ask the next leader.
    boolean isForwarded = batch.client(operation).isForwarded();
    if (!exchange.mayPublish() && (isForwarded || asked.question().isMessage())) {
      if (!isForwarded && exchange.uncertain().tryDropUnsent()) {
        replies.begin(batch, operation).integer(0);
        replies.end(batch, operation, arguments, begin);
      } else {
        replies.notExecuted(batch, operation);
      }
      return;
    }
    if (exchange.isAlone() && !exchange.isLarge(asked.question())) {
      SubscriberCounts counts = exchange.askAlone(asked.question(), state.revision());
      asked.reply().accept(counts, replies.begin(batch, operation));
      replies.end(batch, operation, arguments, begin);
      return;
    }
    DeferredReply reply = replies.defer(batch, operation);
    replies.ran(batch, operation, arguments, begin, null, 0); // Waiting time is not counted.
    if (exchange.isLarge(asked.question())) {
      large.addLast(new Large(asked, batch.client(operation), batch.isSilent(operation), reply));
      if (large.size() == 1) {
        beginLarge();
      }
      return;
    }
    exchange.ask(
        asked.question(),
        state.revision(),
        tally -> {
          boolean isZero =
              asked.question().isMessage()
                  && tally.hasMissed()
                  && !isForwarded
                  && exchange.uncertain().countAndReplyZero();
          if (!batch.isSilent(operation)) {
            asked.reply().accept(isZero ? new SubscriberCounts() : tally, reply.sink());
          }
          replies.end(reply);
        });
  }

  private void beginLarge() {
    while (!large.isEmpty() && large.getFirst().client().isGone()) {
      replies.end(large.removeFirst().reply());
    }
    Large first = large.peekFirst();
    if (first != null) {
      exchange.askOthers(
          first.asked().question(),
          answers -> readers.forLongReads().execute(() -> finishLarge(first, answers)));
    }
  }

  /** On a reader. */
  private void finishLarge(Large question, SubscriberCounts ofOthers) {
    try {
      SubscriberCounts sum = exchange.answer(question.asked().question());
      sum.addAll(ofOthers);
      if (!question.isSilent()) {
        question.asked().reply().accept(sum, question.reply().sink());
      }
    } catch (RuntimeException | Error failure) {
      readers.onFailure().accept(failure);
      return;
    }
    readers
        .apply()
        .execute(
            () -> {
              replies.end(large.removeFirst().reply());
              beginLarge();
              replies.flush();
            });
  }
}
