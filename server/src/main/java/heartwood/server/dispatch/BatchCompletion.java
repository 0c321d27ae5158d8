package heartwood.server.dispatch;

import heartwood.raft.message.Member;
import heartwood.resp.ReplySink;
import heartwood.server.command.Acknowledgements;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.KeyPositions;
import heartwood.server.keyspace.Slots;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.ReplicatedKeyspace;
import heartwood.server.replication.Replies;
import heartwood.server.replication.SlicedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers operations that were not applied, with either "not executed" or "unknown". Confined to
 * the apply thread, which also answers all other operations, so replies stay in order.
 */
final class BatchCompletion {
  private final ReplicatedKeyspace state;
  private final Replies replies;
  private final LeadershipView leadership;
  private final Arguments arguments = new Arguments();
  private final KeyPositions keys = new KeyPositions();

  BatchCompletion(ReplicatedKeyspace state, Replies replies, LeadershipView leadership) {
    this.state = state;
    this.replies = replies;
    this.leadership = leadership;
  }

  /** Runs the reads. Must be called at a point where they are linearizable. */
  void execute(CommandBatch batch) {
    batch.endInTurn(() -> state.executeReads(batch));
    replies.flush(); // This also sends replies that waited for this batch.
  }

  /** Like {@link #execute}, but on a follower, which relies on its leader to advance log time. */
  void executeAtFollower(CommandBatch batch) {
    batch.endInTurn(() -> state.executeReadsAtFollower(batch));
    replies.flush();
  }

  /** Runs the reads on the present state of this node. */
  void executeStale(CommandBatch batch) {
    batch.endInTurn(() -> state.executeStale(batch));
    replies.flush();
  }

  /** The reads were not run: this node's state may be older than their clients accept. */
  void tooStale(CommandBatch batch) {
    batch.endInTurn(() -> answer(batch, 0, false, ErrorReplies.TOO_STALE));
    replies.flush();
  }

  /** The reads were not run. */
  void readsNotExecuted(CommandBatch batch) {
    batch.endInTurn(
        () -> state.refuseReads(batch, () -> answer(batch, 0, false, ErrorReplies.NOT_EXECUTED)));
    replies.flush();
  }

  /**
   * Returns the operations of an entry that will never be executed. This leader will not execute
   * later operations of the same clients either. Clients of this node get their commands back, and
   * dispatch them again. A node that forwarded a command gets "not executed", and sends the command
   * to the next leader itself.
   */
  void giveBack(List<CommandBatch> failed) {
    List<CommandBatch> batches = ofClients(failed, false);
    for (CommandBatch batch : batches) {
      for (int i = 0; i < batch.count(); i++) {
        if (((DispatchedClient) batch.client(i)).isForwarded()) {
          answerOne(batch, i, false, ErrorReplies.NOT_EXECUTED);
        }
      }
    }
    replies.flush(); // Replies to earlier commands must arrive first.
    for (CommandBatch batch : batches) {
      if (batch.count() > 0) { // A batch comes from one event loop.
        ((DispatchedClient) batch.client(0)).loop().execute(() -> takeBack(batch));
      }
    }
  }

  /** On the event loop. */
  private static void takeBack(CommandBatch batch) {
    for (int i = 0; i < batch.count(); i++) {
      DispatchedClient client = (DispatchedClient) batch.client(i);
      if (!client.isForwarded()) {
        client.takeBack(UnexecutedCommand.of(batch, i));
      }
    }
  }

  /** No operation of the entry was executed or ever will be. */
  void notExecuted(List<CommandBatch> batches) {
    ofClients(batches, false).forEach(batch -> answer(batch, 0, false, ErrorReplies.NOT_EXECUTED));
    replies.flush();
  }

  /**
   * Answers an entry whose outcome is unknown. Its writes may or may not take effect; its reads
   * were not run.
   */
  void unknown(List<CommandBatch> batches) {
    ofClients(batches, true).forEach(batch -> answer(batch, 0, true, ErrorReplies.NOT_EXECUTED));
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
      } else if (request.isSilent(0)) {
        replies.none(request.client(0));
      } else {
        replies.begin(request.client(0), request.version(0)).error(ErrorReplies.INTERRUPTED);
        replies.end();
      }
    }
    return batches;
  }

  /** Fails the reads that wait for log time, because no entry could advance it. */
  void timeStandsStill() {
    int from = state.answeredOfFirstWaiting();
    for (CommandBatch batch = state.pollWaiting(); batch != null; batch = state.pollWaiting()) {
      answer(batch, from, false, ErrorReplies.NOT_EXECUTED);
      from = 0;
    }
    replies.flush();
  }

  /** A wait has ended. Tells its client how many nodes hold what it wrote. */
  void waited(ReplicationWait wait, Acknowledgements present) {
    answer(wait.ask(), reply -> wait.command().reply(present, reply));
  }

  /** A wait has failed. */
  void unblocked(ReplicationWait wait, String error) {
    answer(wait.ask(), reply -> reply.error(error));
  }

  /** Answers a client that waits for the raft loop. */
  void answer(RaftLoopRequest ask, Consumer<ReplySink> reply) {
    answer(List.of(ask), reply);
  }

  /** Gives several clients the same answer. */
  void answer(List<RaftLoopRequest> asks, Consumer<ReplySink> reply) {
    for (RaftLoopRequest ask : asks) {
      if (ask.isSilent()) {
        replies.none(ask.client());
      } else {
        reply.accept(replies.begin(ask.client(), ask.version()));
        replies.end();
      }
    }
    replies.flush(); // Each flush wakes the event loops.
  }

  private void answer(CommandBatch batch, int from, boolean isUnknown, String notExecuted) {
    for (int i = from; i < batch.count(); i++) {
      answerOne(batch, i, isUnknown, notExecuted);
    }
  }

  private void answerOne(CommandBatch batch, int i, boolean isUnknown, String notExecuted) {
    boolean isWrite = batch.isWrite(i);
    if (!isWrite && !batch.isRead(i)) {
      int offset = batch.sideOffset(i);
      replies.ready(batch.client(i), batch.sideBytes(), offset, batch.sideEnd(i) - offset);
      return;
    }
    if (batch.isSilent(i)) {
      replies.none(batch.client(i));
      return;
    }
    ReplySink reply = replies.begin(batch.client(i), batch.version(i));
    if (isWrite && isUnknown) {
      reply.error(ErrorReplies.UNCERTAIN);
    } else if (batch.isPastRead(i)) {
      reply.error(notExecuted); // The past is the same on all nodes, so a redirect would not help.
    } else {
      byte[] bytes = isWrite ? batch.writeBytes() : batch.sideBytes();
      int offset = batch.commandOffset(i);
      arguments.decode(bytes, offset + EntryFormat.COMMAND_HEADER_BYTES);
      reply.error(
          EntryFormat.database(bytes, offset) != 0
              ? notExecuted // A redirect names no database, and the client has selected one.
              : whereElse((DispatchedClient) batch.client(i), batch.spec(i), notExecuted));
    }
    replies.end();
  }

  /**
   * A redirect to the leader for clients that follow redirects. The command is in {@link
   * #arguments}.
   */
  private String whereElse(DispatchedClient client, CommandSpec spec, String nowhere) {
    Leadership present = leadership.present();
    Member leader = present.leader();
    if (leader != null && !present.isSelf() && client.mayBeRedirected() && spec.hasKeys()) {
      Integer slot = slot(spec);
      if (slot != null) {
        return ErrorReplies.moved(slot, leader);
      }
    }
    return nowhere;
  }

  private @Nullable Integer slot(CommandSpec spec) {
    if (!spec.findKeys(arguments, keys) || keys.count() == 0) {
      return null;
    }
    int key = keys.position(0);
    return Slots.slotOf(arguments.array(), arguments.offset(key), arguments.length(key));
  }
}
