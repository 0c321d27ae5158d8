package heartwood.server.dispatch;

import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandAction.ChangeMembers;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.InTransaction.Step;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.apply.AppliedView;
import org.jspecify.annotations.Nullable;

/** The part of {@link Admission} that concerns the cluster version. Confined to an event loop. */
record VersionCheck(AppliedView applied, LeaderAvailability leader, LocalReplies localReplies) {
  /** Holds or refuses a command that the state's version does not allow, or returns null. */
  @Nullable Outcome refuse(DispatchedClient client, CommandSpec spec) {
    int needed = spec.facts().clusterVersion();
    if (!applied.isAtFloor()) {
      return needed > ClusterVersion.FLOOR || needsFloor(spec) ? awaitFloor(client, spec) : null;
    } else if (needed <= applied.clusterVersion()) {
      return null;
    }
    // A follower may learn of an upgrade before the leader does. It sends the command again.
    return client.isForwarded()
        ? localReplies.giveBack(client, spec)
        : localReplies.rejectAndAbort(client, spec, ErrorReplies.needsVersion(spec));
  }

  /**
   * Whether a command must wait until the state has the oldest supported cluster version. A
   * follower without any state forwards its commands, and the leader checks them.
   */
  private boolean needsFloor(CommandSpec spec) {
    return usesData(spec.action()) && (applied.isBelowFloor() || leader.present().isSelf());
  }

  /** As in a Redis that is loading, a transaction may begin and be discarded. */
  private static boolean usesData(CommandAction action) {
    if (action instanceof InTransaction transaction) {
      return transaction.step() != Step.MULTI && transaction.step() != Step.DISCARD;
    }
    return !(action instanceof OnConnection || action instanceof ChangeMembers);
  }

  /**
   * Holds a command as long as it would wait for a leader, because a new leader creates or upgrades
   * the state at once. After that it replies LOADING.
   */
  private Outcome awaitFloor(DispatchedClient client, CommandSpec spec) {
    return leader.mayAwait(leader.present())
        ? Outcome.AWAITS_PROGRESS
        : localReplies.rejectWhileLoading(client, spec);
  }
}
