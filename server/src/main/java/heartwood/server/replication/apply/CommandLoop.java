package heartwood.server.replication.apply;

import heartwood.engine.command.Arguments;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import heartwood.resp.ReplySink;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.Cut;
import heartwood.server.replication.DecodedEntry;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.ScheduledRetry;
import heartwood.server.replication.SlicedWrite;
import heartwood.server.replication.read.Reads;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the commands of an entry in order, and decides which of them run. If this node has
 * proposed the entry, the loop also runs the reads between the commands, and replies to the
 * clients. Confined to the apply thread.
 *
 * <p>While the log is cut (see {@code EntrySteps}), commands are skipped and leave no trace. The
 * retries that follow a write still run with it. A command that passes its cap counts as skipped
 * too, and so do its retries.
 */
final class CommandLoop {
  private final CurrentState state;
  private final CommandApplier applier;
  private final Reads reads;
  private final BatchReplies replies;

  /** Reused for every command. */
  private final Arguments arguments = new Arguments();

  /** How many operations of its batches, reads included, the current entry has answered. */
  private int operationCount;

  /** How many of those operations were writes. */
  private int writeCount;

  /** The blocked clients that the current entry has answered. */
  private final Set<ScheduledRetry> served = new HashSet<>();

  CommandLoop(CurrentState state, CommandApplier applier, Reads reads, BatchReplies replies) {
    this.state = state;
    this.applier = applier;
    this.reads = reads;
    this.replies = replies;
  }

  /**
   * @param proposal null unless this node has proposed the entry and holds its clients
   * @param lastRevision no command runs once the state has reached this revision
   */
  void run(
      LogEntry entry, DecodedEntry decoded, @Nullable EntryProposal proposal, long lastRevision) {
    EntryCommands commands = decoded.commands(arguments);
    int commandsEnd = applier.beginEntry(entry, decoded.header());
    if (proposal == null) {
      runWithoutClients(commands, lastRevision);
    } else {
      runForClients(commands, proposal);
    }
    if (!state.isCut() && state.revision() < lastRevision && commands.end() != commandsEnd) {
      throw new MalformedException(
          "entry "
              + entry
              + ": commands end at "
              + commands.end()
              + " (expected: "
              + commandsEnd
              + ")");
    }
    arguments.clear();
  }

  /** The path of a follower, and of any node that replays its log. */
  private void runWithoutClients(EntryCommands commands, long lastRevision) {
    for (int i = 0; state.revision() < lastRevision && commands.next(); i++) {
      if (state.isCut() && (i == 0 || applier.isOverCap() || !applier.isRetry(commands))) {
        break;
      }
      applier.apply(commands, null);
    }
  }

  /**
   * The entry has the writes of the batches in order, each followed by the retries that it causes.
   */
  private void runForClients(EntryCommands commands, EntryProposal proposal) {
    writeCount = 0;
    operationCount = 0;
    served.clear();
    if (!state.isCut()) {
      retryBlocked(commands, proposal);
    }
    for (CommandBatch batch : proposal.batches()) {
      for (int i = 0; i < batch.count() && !state.isCut(); i++) {
        if (!batch.isWrite(i)) {
          reads.executeOne(batch, i);
          operationCount++;
        } else if (tryWrite(commands, batch, i)) {
          operationCount++;
          writeCount++;
          retryBlocked(commands, proposal);
        }
      }
    }
  }

  /**
   * Applies the next command, which is this operation of the batch, and replies to its client.
   * Returns false without a reply if the command passes its cap, which cuts the log.
   */
  private boolean tryWrite(EntryCommands commands, CommandBatch batch, int operation) {
    reads.beforeWriteOf(batch.client(operation));
    long beginNanos = System.nanoTime();
    ReplySink reply = replies.begin(batch, operation);
    if (batch.isTried(operation)) {
      replies.calls().onFinalRun();
    }
    commands.next();
    long steps = applier.apply(commands, reply);
    batch.onExecuted(operation, steps);
    if (applier.isOverCap()) {
      replies.cancel();
      return false;
    }
    if (applier.isUndone()) {
      batch.onUndone(operation);
    } else {
      batch.onTookEffect(operation);
    }
    SlicedWrite sliced = batch.sliced();
    if (sliced == null) {
      replies.end(batch, operation, commands.arguments(), beginNanos);
    } else {
      sliced.onApplied(state, replies, beginNanos);
    }
    return true;
  }

  /** Applies the retries of blocked clients that follow the last write in the entry. */
  private void retryBlocked(EntryCommands commands, EntryProposal proposal) {
    for (ScheduledRetry blocked : proposal.triesAfter(writeCount)) {
      long beginNanos = System.nanoTime();
      ReplySink reply = replies.begin(blocked.batch(), 0);
      commands.next();
      applier.apply(commands, reply);
      if (applier.hasServedRetry()) {
        replies.endWaiting(blocked.batch(), beginNanos);
        served.add(blocked);
      } else {
        replies.cancel();
      }
    }
  }

  /** Tells the raft loop which operations of the last entry were executed, and which skipped. */
  void complete(EntryProposal proposal) {
    Cut cut =
        state.isCut() && proposal.hasClients()
            ? Cut.after(operationCount, proposal, served, applier.isOverCap())
            : null;
    for (ScheduledRetry each : proposal.blocked()) {
      if (cut == null || served.contains(each)) {
        each.tried(served.contains(each));
      }
    }
    proposal.followUps().forEach(Runnable::run);
    proposal.applied(cut);
  }
}
