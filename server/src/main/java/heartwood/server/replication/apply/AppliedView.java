package heartwood.server.replication.apply;

import heartwood.engine.history.TimeGaps.Gap;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.ClusterVersion;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * How far this node has applied the log. The apply thread updates it, and any thread may read it.
 */
public final class AppliedView {
  /** The last applied revision, and the stamp of its entry. Neither ever decreases. */
  public record Point(long revision, long stampMillis) {}

  private static final long UNBORN = -1;

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final LargeEntries largeEntries = new LargeEntries();
  private volatile Point present = new Point(0, 0);
  private volatile long incarnation = UNBORN;
  private volatile RevisionGaps gaps = RevisionGaps.NONE;
  private volatile int clusterVersion;
  private volatile boolean isAtFloor;
  private volatile boolean isBelowFloor;
  private volatile long budgetBytes = RevisionMeter.DEFAULT_BUDGET_BYTES;
  private volatile SharedLimit.Values sharedLimits = SharedLimit.Values.DEFAULT;
  private volatile DataTraits traits = DataTraits.NONE;
  private volatile List<Integer> subscriberNodes = List.of();
  private volatile ClockOffset clockOffset = ClockOffset.NONE;
  private volatile @Nullable Gap unloggedGap;

  public Point present() {
    return present;
  }

  /** The cluster's {@link Keyspace#incarnation}; -1 before its first entry. */
  public long incarnation() {
    return incarnation;
  }

  public RevisionGaps gaps() {
    return gaps;
  }

  /** Whether the state exists. The first entry of a cluster creates it. */
  public boolean isBorn() {
    return incarnation != UNBORN;
  }

  /** The version by which entries are applied: see {@link ClusterVersion}. */
  public int clusterVersion() {
    return clusterVersion;
  }

  /**
   * Whether the state exists, and has at least {@link ClusterVersion#FLOOR}. Only then may commands
   * use the state. This becomes true only after the whole entry that founds or raises it is
   * applied.
   */
  public boolean isAtFloor() {
    return isAtFloor;
  }

  /** Whether the state exists, and still has to be raised to the floor. */
  public boolean isBelowFloor() {
    return isBelowFloor;
  }

  public LargeEntries largeEntries() {
    return largeEntries;
  }

  /** The memory that one command may hold: see {@link RevisionMeter}. */
  public long budgetBytes() {
    return budgetBytes;
  }

  /** The size of the largest command that this node and all other members can take. */
  public long maxCommandBytes() {
    return Math.min(MemoryBounds.MAX_COMMAND_BYTES, budgetBytes / MemoryBounds.BUDGET_PER_COMMAND);
  }

  public SharedLimit.Values sharedLimits() {
    return sharedLimits;
  }

  /**
   * The traits that the cluster's first entry has set. They never change once the state {@link
   * #isBorn}.
   */
  public DataTraits traits() {
    return traits;
  }

  public ClockOffset clockOffset() {
    return clockOffset;
  }

  void setClockOffset(ClockOffset ofState) {
    clockOffset = ofState;
  }

  /** The oldest gap in log time that the state still has to record: see {@link ClockChecks}. */
  public @Nullable Gap unloggedGap() {
    return unloggedGap;
  }

  void setUnloggedGap(@Nullable Gap gap) {
    unloggedGap = gap;
  }

  void setTraits(DataTraits ofState) {
    traits = ofState;
  }

  void setSharedLimits(SharedLimit.Values ofState) {
    sharedLimits = ofState;
  }

  void setBudgetBytes(long ofState) {
    budgetBytes = ofState;
  }

  void setClusterVersion(int ofState) {
    clusterVersion = ofState;
  }

  void setIncarnation(long ofState, RevisionGaps gapsOfState) {
    gaps = gapsOfState;
    incarnation = ofState;
  }

  void set(long revision, long stampMillis) {
    isAtFloor = isBorn() && clusterVersion >= ClusterVersion.FLOOR;
    isBelowFloor = isBorn() && !isAtFloor;
    present = new Point(revision, stampMillis);
    listeners.forEach(Runnable::run);
  }

  /**
   * Calls the listeners without a new entry, so that held commands are tried again. Apply thread.
   */
  public void announce() {
    listeners.forEach(Runnable::run);
  }

  /** The listener is called on the apply thread after each entry. */
  public void onProgress(Runnable listener) {
    listeners.add(listener);
  }

  /** The numbers of the nodes whose subscribers the state counts. */
  public List<Integer> subscriberNodes() {
    return subscriberNodes;
  }

  void setSubscriberNodes(List<Integer> ofState) {
    subscriberNodes = ofState;
  }
}
