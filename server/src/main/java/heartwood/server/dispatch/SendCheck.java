package heartwood.server.dispatch;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.settings.ListCheck;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.PendingBytes;
import org.jspecify.annotations.Nullable;

/**
 * The checks before a command is sent to the leader, which may be this node. Unlike those of {@link
 * Admission}, they also apply to internal and resent commands. Confined to an event loop.
 */
record SendCheck(
    LeaderAvailability leader,
    SlotRules slots,
    PendingBytes pendingBytes,
    LocalReplies localReplies) {
  /** Refuses or holds a command, or returns null if it may be sent. */
  @Nullable Outcome refuse(DispatchedClient client, CommandSpec spec, Request request) {
    if (leader.view().isRemoved() && !client.isForwarded()) {
      // The node soon closes the connection. After an error, a library would stay here.
      return Outcome.AWAITS_TICK;
    }
    try {
      ListCheck.requireReadable(spec, request);
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    Outcome refused = spec.hasEffects() ? refuseIfRetried(client, spec, request) : null;
    if (refused == null) {
      refused = refuseCrossSlot(client, spec, request);
    }
    if (refused != null) {
      return refused;
    } else if (spec.isWrite() && pendingBytes.isFullFor(request)) {
      return localReplies.rejectForRetry(client, spec, request, ErrorReplies.OVERLOADED);
    }
    return pendingBytes.mustDelay(request) ? Outcome.AWAITS_TICK : null;
  }

  /**
   * Keeps a command from running twice. Its client may have timed out while this process stood
   * still, or may resend the whole pipeline after an earlier error. Null if the command may run.
   */
  private @Nullable Outcome refuseIfRetried(
      DispatchedClient client, CommandSpec spec, Request request) {
    // A blocked client expects to wait, so it has not timed out.
    boolean isOld = client.isFromBeforeStandstill() && !client.isWaitingForElements();
    String refusal = client.pipeline().refusal();
    if (isOld
        || (refusal != null
            && leader.present().isKnown()
            && client.pipeline().hasRefusedForTooLong(leader.nowNanos()))) {
      client.dropRest();
      return Outcome.AWAITS_CLOSE;
    }
    return refusal == null ? null : localReplies.rejectForRetry(client, spec, request, refusal);
  }

  /** Replies CROSSSLOT if the client's port requires the keys to share a slot, or returns null. */
  @Nullable Outcome refuseCrossSlot(DispatchedClient client, CommandSpec spec, Request request) {
    boolean mayCross = spec.onlyKey() < 0 && spec.hasKeys() && !client.isProxied();
    return mayCross && slots.commonSlot(spec, request) == SlotRules.CROSS
        ? localReplies.reject(client, spec, slots.crossSlotError(client))
        : null;
  }
}
