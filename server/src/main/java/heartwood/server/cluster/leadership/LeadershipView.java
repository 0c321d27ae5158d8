package heartwood.server.cluster.leadership;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/** Shows the present {@link Leadership} to all threads. The raft loop sets it. */
public final class LeadershipView {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Leadership present;
  private final AtomicLong lostNanos = new AtomicLong();
  private volatile boolean isVoter;
  private volatile boolean isAlone;
  private volatile boolean isRemoved;

  /** Whether this node has been a member since its start. Confined to the raft loop. */
  private boolean hasBeenMember;

  private volatile IntPredicate ownSlots = slot -> present().isSelf();

  public LeadershipView(long nowNanos) {
    present = new Leadership(false, 0, null, null, nowNanos);
  }

  public Leadership present() {
    return present;
  }

  public void set(Leadership leadership) {
    Leadership former = present;
    present = leadership;
    if (!former.isKnown() && former.lastLeader() != null) {
      lostNanos.addAndGet(leadership.sinceNanos() - former.sinceNanos());
    }
    listeners.forEach(Runnable::run);
  }

  /** The time from each loss of a leader to the next leader, without a loss that still lasts. */
  public long lostNanos() {
    return lostNanos.get();
  }

  /** Whether this node is a voter in its latest configuration. */
  public boolean isVoter() {
    return isVoter;
  }

  /** Whether this node is a voter, and the only member of its latest configuration. */
  public boolean isAlone() {
    return isAlone;
  }

  public void setMembership(boolean votes, int memberCount) {
    isVoter = votes;
    isAlone = votes && memberCount == 1;
  }

  /** Whether this node has been a member since its start, and no longer is one. */
  public boolean isRemoved() {
    return isRemoved;
  }

  public void setMember(boolean isMember) {
    hasBeenMember |= isMember;
    isRemoved = hasBeenMember && !isMember;
  }

  /** Whether this node is a slot's primary under {@code cluster-primaries all}. */
  public boolean ownsSlot(int slot) {
    return ownSlots.test(slot);
  }

  public void divideSlotsBy(IntPredicate isOwn) {
    ownSlots = isOwn;
  }

  /** The listener is called on the raft loop after each change. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }
}
