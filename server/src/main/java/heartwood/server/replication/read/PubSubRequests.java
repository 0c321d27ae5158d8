package heartwood.server.replication.read;

import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.command.CommandException;
import heartwood.server.command.NodesCommand.Asked;
import heartwood.server.pubsub.MessageExchange;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DeferredReply;

/**
 * Runs PUBLISH and the other commands that the leader answers with the help of all nodes. The
 * client's later replies wait for the answer, and nothing else does. Confined to the apply thread.
 */
final class PubSubRequests {
  private final CurrentState state;
  private final BatchReplies replies;
  private final MessageExchange exchange;

  PubSubRequests(CurrentState state, BatchReplies replies, MessageExchange exchange) {
    this.state = state;
    this.replies = replies;
    this.exchange = exchange;
  }

  void ask(CommandBatch batch, int operation, AskNodes command) {
    if (!exchange.mayAsk()) {
      replies.notExecuted(batch, operation);
      return;
    }
    long begin = System.nanoTime();
    Arguments arguments = batch.arguments(operation);
    Asked asked;
    try {
      asked = command.question().ask(arguments);
    } catch (CommandException e) {
      replies.reject(batch, operation, e.reply());
      return;
    }
    DeferredReply reply = replies.defer(batch, operation);
    replies.ran(batch, operation, arguments, begin, null, 0); // Waiting time is not counted.
    exchange.ask(
        asked.question(),
        state.revision(),
        tally -> {
          if (!batch.isSilent(operation)) {
            asked.reply().accept(tally, reply.sink());
          }
          replies.end(reply);
        });
  }
}
