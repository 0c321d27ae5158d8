package heartwood.server.dispatch.consensus;

import static heartwood.engine.version.ClusterVersion.FLOOR;

import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.NodeLimits;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.apply.AppliedView;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a peer that cannot take the cluster's data, before it gets any. A peer of too old a
 * release may not connect. One that is held at a lower version, or whose heap is too small for the
 * entries that it lacks, stays connected, so that it is admitted as soon as it reports other
 * limits. Confined to the raft loop, except for {@link #refusalAtHandshake}.
 */
public final class PeerAdmission {
  /**
   * How long a refusal is reported. A lasting one is renewed in time, because links reconnect, and
   * a leader repeats its messages, at least once a second.
   */
  private static final long SHOWN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Why a peer is refused, and what its operator can do. Both are whole sentences. */
  public record Refusal(String reason, String remedy) {}

  private record Seen(Refusal refusal, long atNanos) {}

  private final MemberLimits members;
  private final AppliedView applied;
  private final LongSupplier monotonicNanos;
  private final Map<NodeId, Seen> refused = new ConcurrentHashMap<>();

  public PeerAdmission(MemberLimits members, AppliedView applied, LongSupplier monotonicNanos) {
    this.members = members;
    this.applied = applied;
    this.monotonicNanos = monotonicNanos;
  }

  /**
   * The reason to refuse a connection, with its remedy; null if the peer may connect. Any thread.
   *
   * @param knownVersion the latest cluster version that the peer's release knows
   */
  public @Nullable String refusalAtHandshake(NodeId peer, int knownVersion) {
    members.met(peer, knownVersion);
    int needed = Math.max(FLOOR, applied.clusterVersion());
    if (knownVersion >= needed) {
      return null;
    }
    Refusal refusal = applied.isAtFloor() ? tooOld(peer, needed) : tooOldToRaise(peer);
    refuse(peer, refusal);
    return refusal.reason() + " " + refusal.remedy();
  }

  /** Whether Raft's message may go to a peer. Otherwise it is dropped, as a bad link would do. */
  public boolean maySend(NodeId peer, Message message) {
    if (message instanceof Message.AppendEntries append) {
      return accepts(peer, raisedVersion(append))
          && affords(peer, applied.largeEntries().bytesAfter(append.prevLogIndex()));
    }
    return !(message instanceof Message.InstallSnapshot) || accepts(peer, applied.clusterVersion());
  }

  /**
   * The cluster version to which the entries of a message raise the state; 0 if they do not. Only
   * an entry that sets the budget does. A peer that has stored it may get the later entries, even
   * if it has restarted with an outdated maximum.
   */
  private static int raisedVersion(Message.AppendEntries append) {
    int version = 0;
    for (LogEntry entry : append.entries()) {
      if (entry.kind() == EntryKind.COMMANDS && EntryFormat.setsBudget(entry.payload())) {
        version = Math.max(version, EntryFormat.version(entry.payload()));
      }
    }
    return version;
  }

  /**
   * Whether a peer accepts a cluster version. Every connected peer accepts the oldest supported
   * one. For a later one, this waits for the peer's report, which comes before its first answer.
   */
  private boolean accepts(NodeId peer, int version) {
    if (version <= FLOOR) {
      return true;
    } else if (members.lastOf(peer) == null) {
      return false;
    } else if (members.maxVersionOf(peer) >= version) {
      return true;
    }
    refuse(
        peer,
        members.knownVersionOf(peer) < version ? tooOld(peer, version) : heldBelow(peer, version));
    return false;
  }

  private boolean affords(NodeId peer, long neededBytes) {
    if (neededBytes == 0) {
      return true;
    }
    NodeLimits limits = members.lastOf(peer);
    if (limits == null) {
      return false;
    } else if (RevisionMeter.fits(neededBytes, limits.affordableBytes())) {
      return true;
    }
    refuse(peer, tooSmall(peer, limits.affordableBytes(), neededBytes));
    return false;
  }

  private void refuse(NodeId peer, Refusal refusal) {
    refused.put(peer, new Seen(refusal, monotonicNanos.getAsLong()));
  }

  /** The peers that this node has refused in the last seconds, in order. */
  public Map<NodeId, Refusal> refusals() {
    long now = monotonicNanos.getAsLong();
    refused.values().removeIf(seen -> now - seen.atNanos() > SHOWN_NANOS);
    Map<NodeId, Refusal> recent = new TreeMap<>();
    refused.forEach((peer, seen) -> recent.put(peer, seen.refusal()));
    return recent;
  }

  /** Why a member prevents the upgrade to the oldest supported version; null if none does. */
  public @Nullable Refusal obstacleToRaise() {
    return members.belowFloor().stream()
        .map(
            peer ->
                members.knownVersionOf(peer) < FLOOR ? tooOldToRaise(peer) : heldBelow(peer, FLOOR))
        .findFirst()
        .orElse(null);
  }

  private static Refusal tooOld(NodeId peer, int version) {
    return new Refusal(
        peer + " runs an earlier heartwood, which does not know cluster version " + version + ".",
        "Install this release on " + peer + ".");
  }

  private static Refusal tooOldToRaise(NodeId peer) {
    return new Refusal(
        "%s runs a release before %s, which cannot work with this one."
            .formatted(peer, ClusterVersion.FLOOR_RELEASE),
        ("Upgrade all nodes to %s first, until INFO raft shows raft_cluster_version:%d. Or stop all"
                + " nodes, and start them with this release. If %s is gone for good, run RAFT REMOVE %s.")
            .formatted(ClusterVersion.FLOOR_RELEASE, FLOOR, peer, peer));
  }

  private static Refusal heldBelow(NodeId peer, int version) {
    return new Refusal(
        "The cluster-version-max of %s is below cluster version %d.".formatted(peer, version),
        ("Run CONFIG SET cluster-version-max %d on %s, and remove that line from its configuration."
                + " If %s is gone for good, run RAFT REMOVE %s.")
            .formatted(version, peer, peer, peer));
  }

  private static Refusal tooSmall(NodeId peer, long affordableBytes, long neededBytes) {
    long heap = MemoryBounds.heapMegabytesFor(neededBytes);
    return new Refusal(
        "The heap of %s has %d MB, and the log entries that it lacks need %d MB."
            .formatted(peer, MemoryBounds.heapMegabytesFor(affordableBytes), heap),
        ("Start %s once with a larger heap, as with -Xmx%dm in HEARTWOOD_OPTS. Let it catch up, and"
                + " stop it normally.")
            .formatted(peer, heap));
  }
}
