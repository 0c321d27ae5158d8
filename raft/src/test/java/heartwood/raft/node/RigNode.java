package heartwood.raft.node;

import heartwood.raft.core.Role;
import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A node's state machine, snapshots and listener, in memory. Confined to the test. */
abstract class RigNode implements StateMachine, SnapshotStore, NodeListener {
  final NodeId id;
  final List<String> roles = new ArrayList<>();
  final ArrayDeque<Runnable> logWork = new ArrayDeque<>();

  /** The applied entries, as index/term. */
  final List<String> applied = new ArrayList<>();

  DigestRing digests = new DigestRing();
  final Configuration configuration;
  @Nullable RaftNode node;
  long appliedIndex;
  long appliedTerm;
  @Nullable SnapshotId offered;
  boolean isOfferSound = true;
  @Nullable SnapshotId receiving;
  long receivedBytes;
  @Nullable Throwable failure;

  /** The failure for storing a piece of a snapshot, or null. */
  @Nullable RuntimeException receiveFailure;

  /** The failure for installing a snapshot, or null. */
  @Nullable RuntimeException installFailure;

  /** How often the node reported that it was ready for a proposal. */
  int slots;

  boolean awaitsEntries = true;

  RigNode(NodeId id, int voterCount) {
    this.id = id;
    configuration =
        Configuration.of(IntStream.rangeClosed(1, voterCount).mapToObj(RigNode::member).toList());
  }

  static Member member(int number) {
    return new Member(new NodeId(number), "host" + number, 0, 0, 0, 0);
  }

  /** The digest of the state at an index. */
  static long digestAt(long index) {
    return 1000 + index;
  }

  RaftNode node() {
    RaftNode started = node;
    if (started == null) {
      throw new IllegalStateException(id + " is down");
    }
    return started;
  }

  @Override
  public void apply(LogEntry entry, @Nullable Proposal proposal) {
    applied.add(entry.index() + "/" + entry.term());
    digests.put(entry.index(), digestAt(entry.index()));
    appliedIndex = entry.index();
    appliedTerm = entry.term();
    if (proposal != null) {
      ((NodeRig.TestProposal) proposal).outcomes.add("executed");
    }
  }

  @Override
  public boolean awaitsEntries() {
    return awaitsEntries;
  }

  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public long appliedTerm() {
    return appliedTerm;
  }

  @Override
  public DigestRing digests() {
    return digests;
  }

  @Override
  public SnapshotId stage() {
    offered = new SnapshotId(id, appliedIndex, appliedTerm, 250, 0);
    return offered;
  }

  @Override
  public @Nullable SnapshotId offered() {
    return offered;
  }

  @Override
  public @Nullable SnapshotId receiving() {
    return receiving;
  }

  @Override
  public boolean checkOffered() {
    if (!isOfferSound) {
      offered = null;
    }
    return isOfferSound;
  }

  @Override
  public void withdraw() {
    offered = null;
  }

  @Override
  public void discardReceived() {
    receiving = null;
    receivedBytes = 0;
  }

  @Override
  public byte[] read(SnapshotId snapshot, long offset, int maxBytes) {
    return new byte[(int) Math.min(maxBytes, snapshot.byteCount() - offset)];
  }

  @Override
  public long receivedBytes(SnapshotId snapshot) {
    return snapshot.equals(receiving) ? receivedBytes : 0;
  }

  @Override
  public Configuration install(SnapshotId snapshot) {
    receiving = null;
    if (installFailure != null) {
      throw installFailure;
    }
    appliedIndex = snapshot.lastIncludedIndex();
    appliedTerm = snapshot.lastIncludedTerm();
    return configuration;
  }

  @Override
  public void onConfigurationChanged(Configuration configuration) {}

  @Override
  public void onProposalSlot() {
    slots++;
  }

  @Override
  public void onFailure(Throwable thrown) {
    failure = thrown;
  }

  @Override
  public void receive(SnapshotId snapshot, long offset, byte[] bytes) {
    if (receiveFailure != null) {
      throw receiveFailure;
    }
    if (offset == 0) {
      receiving = snapshot;
      receivedBytes = 0;
    }
    if (offset != receivedBytes || !snapshot.equals(receiving)) {
      throw new AssertionError(snapshot + " at " + offset + ", not at " + receivedBytes);
    }
    receivedBytes += bytes.length;
  }

  @Override
  public void onRoleChanged(Role role, long term, @Nullable NodeId leader) {
    roles.add(role + "/" + term);
  }
}
