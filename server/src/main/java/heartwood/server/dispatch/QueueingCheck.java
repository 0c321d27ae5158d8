package heartwood.server.dispatch;

import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.raft.message.Member;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.AppliedView;
import org.jspecify.annotations.Nullable;

/**
 * Finds the errors of WATCH, and of the commands that are queued between MULTI and EXEC. Confined
 * to an event loop.
 */
record QueueingCheck(
    FreeSpace space, AppliedView applied, LeadershipView leadership, SlotRules slots) {
  /** The error if WATCH may not run on this node, otherwise null. */
  @Nullable String refusalOfWatch(DispatchedClient client, CommandSpec watch, Request request) {
    String refusal = refusalOfBytes(client, request);
    return refusal != null ? refusal : redirection(client, watch, slotOf(client, watch, request));
  }

  /** The error if a command with keys in this slot may not be queued, otherwise null. */
  @Nullable String refusal(DispatchedClient client, CommandSpec spec, Request request, int slot) {
    if (!mayBeQueued(spec)) {
      return "ERR Command not allowed inside a transaction";
    }
    String refusal = refusalOfBytes(client, request);
    if (refusal == null) {
      refusal = redirection(client, spec, slot);
    }
    boolean isWriteHere = leadership.present().isSelf() && spec.isWrite();
    return refusal == null && isWriteHere
        ? space.refusal(spec, request, client.transaction().bytes())
        : refusal;
  }

  /** The error if a request would make the transaction too large for a log entry. */
  private @Nullable String refusalOfBytes(DispatchedClient client, Request request) {
    long bytes = client.transaction().bytes() + CommandBatch.commandBytes(request);
    return bytes > applied.maxCommandBytes() ? ErrorReplies.TOO_LARGE : null;
  }

  /** The slot of a command's keys. Slots do not apply to clients of the proxy port. */
  int slotOf(DispatchedClient client, CommandSpec spec, Request request) {
    return client.isProxied() ? SlotRules.NONE : slots.commonSlot(spec, request);
  }

  /**
   * The MOVED or CROSSSLOT error for a client of the redirect port, or null if this node can accept
   * the command.
   */
  private @Nullable String redirection(DispatchedClient client, CommandSpec spec, int slot) {
    if (slot == SlotRules.CROSS) {
      return slots.crossSlotError(client);
    }
    Leadership present = leadership.present();
    Member otherLeader = present.isSelf() ? null : present.leader();
    boolean isForAnyNode =
        spec.action() instanceof PubSub || (client.isReadOnly() && spec.isRead());
    return otherLeader != null && slot >= 0 && client.followsRedirects() && !isForAnyNode
        ? ErrorReplies.moved(slot, otherLeader)
        : null;
  }

  private static boolean mayBeQueued(CommandSpec spec) {
    CommandAction action = spec.action();
    boolean isPlain =
        action instanceof CommandAction.OnKeyspace
            || action instanceof InTransaction
            || action instanceof CommandAction.AwaitNodes
            || spec.has(CommandTrait.LOGS_IN) // It fails at EXEC if it names a moment.
            || (action instanceof CommandAction.OnConnection about && about.moment() == null);
    return isPlain && !spec.has(CommandFlag.NO_MULTI);
  }
}
