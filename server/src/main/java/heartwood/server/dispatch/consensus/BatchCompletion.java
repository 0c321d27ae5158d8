package heartwood.server.dispatch.consensus;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.name.Slots;
import heartwood.raft.message.Member;
import heartwood.resp.ReplySink;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.Replies;
import heartwood.server.replication.SlicedWrite;
import heartwood.server.replication.read.Reads;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.ErrorCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends the operations that no applied entry answers. A batch of reads waits for its turn here, and
 * then goes to {@link Reads}. Failed operations are answered with "not executed" or "unknown", or
 * go back to their clients. Requests to the raft loop get their replies here too. Confined to the
 * apply thread, which also answers all other operations, so replies stay in order.
 */
public final class BatchCompletion {
  private final Reads reads;
  private final Replies replies;
  private final CommandObserver observer;
  private final LeadershipView leadership;

  public BatchCompletion(
      Reads reads, Replies replies, CommandObserver observer, LeadershipView leadership) {
    this.reads = reads;
    this.replies = replies;
    this.observer = observer;
    this.leadership = leadership;
  }

  /** Runs the reads, after the earlier batches of their event loop. */
  public void read(CommandBatch batch, Reads.Mode mode) {
    batch.endInTurn(() -> reads.execute(batch, mode));
    replies.flush(); // This also sends replies that waited for this batch.
  }

  /** See {@link Reads#tryAdmitInline}. Called on the raft loop. */
  boolean tryAdmitInline(CommandBatch batch) {
    return reads.tryAdmitInline(batch);
  }

  /** Refuses reads after READONLY, because this node's state may be too old for them. */
  void tooStale(CommandBatch batch) {
    batch.endInTurn(
        () -> reads.refuse(batch, (same, i) -> tryRefuse(same, i, ErrorReplies.TOO_STALE)));
    replies.flush();
  }

  /** Answers reads with a redirect or "not executed". */
  void readsNotExecuted(CommandBatch batch) {
    batch.endInTurn(() -> reads.refuse(batch, (same, i) -> answerOne(same, i, false)));
    replies.flush();
  }

  /**
   * Returns the operations of an entry that will never be executed. This leader will not execute
   * later operations of the same clients either. Clients of this node get their commands back, and
   * dispatch them again. A node that forwarded a command gets "not executed", and sends the command
   * to the next leader itself.
   */
  public void giveBack(List<CommandBatch> failed) {
    List<CommandBatch> batches = ofClients(failed, false);
    for (CommandBatch batch : batches) {
      for (int i = 0; i < batch.count(); i++) {
        if (((DispatchedClient) batch.client(i)).isForwarded()) {
          answerOne(batch, i, false);
        }
      }
    }
    replies.flush(); // Replies to earlier commands must arrive first.
    for (CommandBatch batch : batches) {
      for (int from = 0, to = 1; to <= batch.count(); to++) {
        if (to == batch.count() || batch.client(to) != batch.client(from)) {
          handToLoop(batch, from, to);
          from = to;
        }
      }
    }
  }

  /** Returns operations of one client to its event loop, unless a peer has forwarded them. */
  private static void handToLoop(CommandBatch batch, int from, int to) {
    DispatchedClient client = (DispatchedClient) batch.client(from);
    if (!client.isForwarded()) {
      client
          .loop()
          .execute(
              () -> {
                for (int i = from; i < to; i++) {
                  client.takeBack(UnexecutedCommand.of(batch, i));
                }
              });
    }
  }

  /** Answers an entry that will never be executed, with redirects or "not executed". */
  void notExecuted(List<CommandBatch> batches) {
    ofClients(batches, false).forEach(batch -> answerAll(batch, false));
    replies.flush();
  }

  /**
   * Answers an entry whose outcome is unknown. Its writes may or may not take effect; its reads
   * were not run.
   */
  public void unknown(List<CommandBatch> batches) {
    ofClients(batches, true).forEach(batch -> answerAll(batch, true));
    replies.flush();
  }

  /**
   * Replaces the failed steps of sliced writes by the commands of their clients. A write that is
   * interrupted after its first step is answered here and never sent again: a moment such as {@code
   * -1m} would mean another time by now.
   */
  private List<CommandBatch> ofClients(List<CommandBatch> failed, boolean isUnknown) {
    List<CommandBatch> batches = new ArrayList<>(failed.size());
    for (CommandBatch batch : failed) {
      SlicedWrite sliced = batch.sliced();
      if (sliced == null) {
        batches.add(batch);
        continue;
      }
      sliced.onFailed();
      CommandBatch request = sliced.request();
      if (isUnknown || !sliced.hasBegun()) {
        batches.add(request);
      } else {
        String error =
            sliced.mayBePartial()
                ? ErrorReplies.UNCERTAIN
                : ErrorReplies.interrupted(request.spec(0));
        observeBegun(request, 0, error);
        fail(request, 0, error);
      }
    }
    return batches;
  }

  /** Fails the reads that wait for log time, because no entry could advance it. */
  void timeStandsStill() {
    reads.failAwaitingTime((batch, i) -> answerOne(batch, i, false));
    replies.flush();
  }

  /** Answers a client that waits for the raft loop. */
  public void answer(RaftLoopRequest ask, Consumer<ReplySink> reply) {
    answer(List.of(ask), reply);
  }

  /** Gives several clients the same answer. */
  public void answer(List<RaftLoopRequest> asks, Consumer<ReplySink> reply) {
    for (RaftLoopRequest ask : asks) {
      reply.accept(replies.begin(ask.client(), ask.version()));
      // The time that a command waits is not counted as work.
      observer.ran(
          ask.spec(),
          ask.args(),
          ask.client(),
          ask.database(),
          0,
          replies.error(),
          replies.length());
      end(ask.client(), ask.isSilent());
    }
    replies.flush(); // Each flush wakes the event loops.
  }

  /** Like {@link #giveBack(List)}, for a request that has had no effect on this former leader. */
  public void giveBack(RaftLoopRequest ask) {
    DispatchedClient client = ask.client();
    if (client.isForwarded()) {
      observer.returned(ask.spec(), client, ErrorReplies.NOT_EXECUTED);
      end(client, ask.isSilent(), NoResult.NOT_EXECUTED);
      replies.flush();
    } else {
      UnexecutedCommand command =
          new UnexecutedCommand(
              ask.spec(), ask.args(), null, ask.database(), ask.version(), ask.isSilent());
      client.loop().execute(() -> client.takeBack(command));
    }
  }

  private void answerAll(CommandBatch batch, boolean isUnknown) {
    for (int i = 0; i < batch.count(); i++) {
      answerOne(batch, i, isUnknown);
    }
  }

  private void answerOne(CommandBatch batch, int i, boolean isUnknown) {
    if (batch.isWrite(i) && isUnknown) {
      observeBegun(batch, i, ErrorReplies.UNCERTAIN);
      end(batch.client(i), batch.isSilent(i), NoResult.UNCERTAIN);
    } else if (!tryRefuse(batch, i, null)) {
      observer.returned(countedSpec(batch, i), batch.client(i), ErrorReplies.NOT_EXECUTED);
      end(batch.client(i), batch.isSilent(i), NoResult.NOT_EXECUTED);
    }
  }

  /**
   * Answers an operation with a redirect, or else the given error. Returns false if there is
   * neither.
   */
  private boolean tryRefuse(CommandBatch batch, int i, @Nullable String otherwise) {
    String error = redirectOr(batch, i, otherwise);
    if (error != null) {
      observer.rejected(countedSpec(batch, i), batch.client(i), error);
      fail(batch, i, error);
    }
    return error != null;
  }

  private static @Nullable CommandSpec countedSpec(CommandBatch batch, int i) {
    return batch.spec(i).isOnlyCarrier() ? null : batch.spec(i);
  }

  /** Observes a failed write that may have run. */
  private void observeBegun(CommandBatch batch, int i, String error) {
    if (batch.spec(i).isOnlyCarrier()) {
      observer.rejected(null, batch.client(i), error);
      return;
    }
    String word = ErrorCounts.wordOf(error);
    observer.ran(batch.spec(i), batch.arguments(i), batch.client(i), batch.database(i), 0, word, 0);
  }

  private void fail(CommandBatch batch, int i, String error) {
    replies.begin(batch.client(i), batch.version(i)).error(error);
    end(batch.client(i), batch.isSilent(i));
  }

  private void end(Client client, boolean isSilent, NoResult why) {
    if (isSilent) {
      replies.none(client);
    } else {
      replies.noResult(client, why);
    }
  }

  private void end(Client client, boolean isSilent) {
    if (isSilent) {
      replies.cancel();
      replies.none(client);
    } else {
      replies.end();
    }
  }

  /**
   * The MOVED error for an operation, or else {@code otherwise}. A redirect would not help a read
   * of the past, which is the same on all nodes, and it cannot name a database.
   */
  private @Nullable String redirectOr(CommandBatch batch, int i, @Nullable String otherwise) {
    Leadership present = leadership.present();
    Member leader = present.isSelf() ? null : present.leader();
    boolean mayRedirect = ((DispatchedClient) batch.client(i)).mayBeRedirected();
    if (leader == null || !mayRedirect || batch.isPastRead(i) || batch.database(i) != 0) {
      return otherwise;
    }
    Arguments args = batch.arguments(i);
    KeyPositions keys = new KeyPositions();
    if (!batch.spec(i).findKeys(args, keys) || keys.count() == 0) {
      return otherwise;
    }
    int key = keys.position(0);
    return ErrorReplies.moved(
        Slots.slotOf(args.array(), args.offset(key), args.length(key)), leader);
  }
}
