package heartwood.raft.core;

import static heartwood.raft.core.Ensure.ensureUncommitted;

import heartwood.raft.message.Message.InstallSnapshot;
import heartwood.raft.message.Message.SnapshotWanted;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots (Raft §7). A leader offers one to followers that need entries the log no longer has,
 * and they pull it. The runner transfers the bytes. Confined to the core.
 */
final class Snapshots {
  /** How many election timeouts to wait after a failure before staging another snapshot. */
  private static final int STAGING_PAUSES = 10;

  private final RaftState state;
  private final Outbox outbox;
  private final Followers followers;

  /** The snapshot that this node offers, or null. */
  private @Nullable SnapshotId staged;

  private boolean isStaging;
  private int stagingPauseTicks;

  Snapshots(RaftState state, Outbox outbox, Followers followers) {
    this.state = state;
    this.outbox = outbox;
    this.followers = followers;
  }

  // ---- The leader's side ----

  void onElected() {
    isStaging = false;
  }

  void onLeaderTick() {
    stagingPauseTicks = Math.max(0, stagingPauseTicks - 1);
  }

  void onStaged(SnapshotId snapshot) {
    isStaging = false;
    staged = snapshot;
    followers.forEach(
        (peer, progress) -> {
          if (!progress.isServedBy(snapshot)) {
            // The snapshot is too old for this follower, but staging again right away would hardly
            // produce a newer one.
            pauseStaging();
          }
        });
    maybeOffer();
  }

  /**
   * A follower asks for a snapshot of this index or a later one. The leader can only offer one if
   * it has applied that index. The request also carries the follower's commit index, and the leader
   * adopts it: the leader's log has all committed entries (Raft §5.4.3). A leader that was just
   * elected with this follower's vote may need that commit index, because it cannot commit without
   * the follower.
   */
  void onWanted(NodeId from, SnapshotWanted wanted) {
    Progress progress = followers.of(from);
    if (progress == null) {
      return;
    }
    progress.onActive();
    if (wanted.fromIndex() <= state.appliedIndex()) {
      progress.onSnapshotWanted(wanted.fromIndex());
      maybeOffer();
    }
    state.learnCommitIndex(Math.min(wanted.commitIndex(), state.log().lastIndex()));
  }

  void onNotStaged() {
    isStaging = false;
    staged = null; // The former snapshot is no longer available.
    pauseStaging();
  }

  void onDeleted() {
    staged = null;
  }

  private void pauseStaging() {
    stagingPauseTicks = STAGING_PAUSES * state.options().electionTimeoutTicks();
  }

  /**
   * Offers or stages snapshots, but not for unreachable followers: when they return, the snapshot
   * would be too old.
   */
  void maybeOffer() {
    SnapshotId snapshot = staged;
    followers.forEach(
        (peer, progress) -> {
          boolean isThere =
              progress.isHeardWithin(state.options().electionTimeoutTicks())
                  && state.configuration().isMember(peer);
          if (!progress.needsSnapshot() || !isThere) {
            return;
          }
          if (snapshot == null
              || snapshot.lastIncludedIndex() < state.log().baseIndex()
              || !progress.isServedBy(snapshot)) {
            if (!isStaging && stagingPauseTicks == 0) {
              isStaging = true;
              outbox.add(new Effect.StageSnapshot());
            }
          } else if (progress.wantsOffer(snapshot, state.options().electionTimeoutTicks())) {
            progress.onOffered(snapshot);
            outbox.send(peer, new InstallSnapshot(state.currentTerm(), snapshot));
          }
        });
  }

  // ---- The follower's side ----

  /** Whether a snapshot contains entries that are not committed here yet. */
  boolean isNews(SnapshotId snapshot) {
    return snapshot.lastIncludedIndex() > state.commitIndex();
  }

  /** Handles an installed snapshot. Later log entries stay if the log matches the snapshot. */
  void onInstalled(SnapshotId snapshot) {
    RaftLog log = state.log();
    long index = snapshot.lastIncludedIndex();
    if (index < log.baseIndex() || log.matches(index, snapshot.lastIncludedTerm())) {
      log.compact(index);
    } else {
      ensureUncommitted(index, state);
      log.reset(index, snapshot.lastIncludedTerm());
      state.configurations().truncate(index + 1);
      outbox.reset(index);
    }
    outbox.onSnapshotDurable(index);
    state.learnCommitIndex(index);
    state.onApplied(index);
  }
}
