package heartwood.server.replication.pubsub;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.PubSubCommand.Call;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DeferredReply;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs PUBLISH, SPUBLISH and PUBSUB, which the leader answers with the help of all nodes. The
 * client's later replies wait for the answer, and nothing else does. Confined to the apply thread.
 *
 * <p>A message is sent only in the term for which it was dispatched. After that term, it goes back
 * to its client's node, which sends it to the next leader.
 *
 * <p>A waiting PUBLISH above 64 KB keeps its place in the node's queue of large requests.
 */
public final class PublishRunner {
  private final CurrentState state;
  private final BatchReplies replies;
  private final MessageExchange exchange;
  private final Executor readers;
  private final Executor apply;
  private final Consumer<Throwable> onFailure;

  /**
   * The PUBSUB requests that may list many names. They run one at a time, because each answer may
   * be large.
   */
  private final ArrayDeque<Large> large = new ArrayDeque<>();

  private record Large(Call call, Client client, boolean isSilent, DeferredReply reply) {}

  /**
   * @param readers answer the requests about many names
   * @param onFailure called on a reader after a failure that must stop the node
   */
  public PublishRunner(
      CurrentState state,
      BatchReplies replies,
      MessageExchange exchange,
      Executor readers,
      Executor apply,
      Consumer<Throwable> onFailure) {
    this.readers = readers;
    this.apply = apply;
    this.onFailure = onFailure;
    this.state = state;
    this.replies = replies;
    this.exchange = exchange;
  }

  public void run(CommandBatch batch, int operation, PubSub command) {
    long begin = System.nanoTime();
    Arguments arguments = batch.arguments(operation);
    Call call;
    try {
      call = command.parser().parse(arguments);
    } catch (CommandException e) {
      replies.reject(batch, operation, e.reply());
      return;
    }
    Client client = batch.client(operation);
    Runnable action = () -> execute(batch, operation, arguments, call, begin);
    if (!client.isForwarded() && !call.request().isMessage()) {
      action.run(); // A deposed leader can still count for its own clients.
    } else if (!exchange.tryAsLeader(client.leaderTerm(), action)) {
      // If this node leads in a later term, earlier messages of the client may be unsent.
      replies.giveBack(batch, operation);
    }
  }

  private void execute(
      CommandBatch batch, int operation, Arguments arguments, Call call, long begin) {
    if (exchange.isAlone() && !exchange.isLarge(call.request())) {
      SubscriberCounts counts = exchange.runAlone(call.request(), state.revision());
      call.reply().accept(counts, replies.begin(batch, operation));
      replies.end(batch, operation, arguments, begin);
      return;
    }
    DeferredReply reply = replies.defer(batch, operation);
    replies.ran(batch, operation, arguments, begin, null, 0); // Waiting time is not counted.
    if (exchange.isLarge(call.request())) {
      large.addLast(new Large(call, batch.client(operation), batch.isSilent(operation), reply));
      if (large.size() == 1) {
        beginLarge();
      }
      return;
    }
    exchange.broadcast(
        call.request(),
        state.revision(),
        tally -> {
          boolean isZero =
              call.request().isMessage()
                  && tally.hasMissed()
                  && !batch.client(operation).isForwarded()
                  && exchange.uncertain().countAndReplyZero();
          if (!batch.isSilent(operation)) {
            call.reply().accept(isZero ? new SubscriberCounts() : tally, reply.sink());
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
      exchange.sendToOthers(
          first.call().request(), answers -> readers.execute(() -> finishLarge(first, answers)));
    }
  }

  /**
   * Adds this node's answer to those of the other nodes, and writes the reply. Runs on a reader
   * thread.
   */
  private void finishLarge(Large first, SubscriberCounts ofOthers) {
    try {
      SubscriberCounts sum = exchange.answer(first.call().request());
      sum.addAll(ofOthers);
      if (!first.isSilent()) {
        first.call().reply().accept(sum, first.reply().sink());
      }
    } catch (RuntimeException | Error failure) {
      onFailure.accept(failure);
      return;
    }
    apply.execute(
        () -> {
          replies.end(large.removeFirst().reply());
          beginLarge();
          replies.flush();
        });
  }
}
