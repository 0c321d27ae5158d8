package heartwood.raft.node;

import heartwood.raft.core.CoreOptions;
import heartwood.raft.core.Effect.ProposalRejected.Reason;
import heartwood.raft.core.Role;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Node 1 of a cluster. The test plays the other members. The work of the node's threads waits in
 * queues until the test runs it. The loop is the test's own thread.
 */
final class NodeRig extends RigNode {
  static final NodeId SELF = new NodeId(1);

  final ArrayDeque<Runnable> applyWork = new ArrayDeque<>();
  final ArrayDeque<Runnable> snapshotWork = new ArrayDeque<>();
  final List<Message> sent = new ArrayList<>();

  boolean isUnburdened = true;

  /** The lease for reads without a round. By default there is none. */
  LeaderLease lease = LeaderLease.none();

  final MemoryLog log;

  /** What the node uses as its log. A test may wrap {@link #log} before the start. */
  LogStore store;

  /** The number of applied entries that would not survive a crash. */
  long notDurable;

  boolean hasRoom = true;
  boolean hasStateAside;
  boolean isStateDiscarded;
  @Nullable Error transportError;
  Consumer<Runnable> stateCheck = Runnable::run;

  NodeRig(int voterCount) {
    this(voterCount, new MemoryLog(new NodeIdentity(1, SELF, 1)));
  }

  NodeRig(int voterCount, MemoryLog log) {
    super(SELF, voterCount);
    this.log = log;
    this.store = log;
  }

  /** Gives the node a log with entries of these terms. The last one is the current term. */
  NodeRig withLogTerms(long... terms) {
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      entries.add(entry(i + 1L, terms[i]));
    }
    log.write(new LogBatch(entries, new HardState(terms[terms.length - 1], null, 0)));
    return this;
  }

  NodeRig withApplied(long index, long term) {
    appliedIndex = index;
    appliedTerm = term;
    return this;
  }

  static LogEntry entry(long index, long term) {
    return new LogEntry(index, term, EntryKind.COMMANDS, new byte[100]);
  }

  NodeRig start() {
    return start(1 << 30);
  }

  NodeRig start(long maxLogBytes) {
    return start(maxLogBytes, 0);
  }

  NodeRig start(long maxLogBytes, long snapshotBytesPerTick) {
    NodeOptions options =
        NodeOptions.DEFAULT.toBuilder()
            .core(CoreOptions.DEFAULT.withTimes(10, 2))
            .maxLogBytes(maxLogBytes)
            .snapshotChunkBytes(100)
            .snapshotBytesPerTick(snapshotBytesPerTick)
            .digestIntervalTicks(5)
            .build();
    node =
        new RaftNode(
            SELF,
            options,
            7,
            store,
            this,
            this,
            configuration,
            this::send,
            new NodeExecutors(
                Runnable::run, logWork::addLast, applyWork::addLast, snapshotWork::addLast),
            this,
            lease);
    node.start();
    return this;
  }

  private void send(NodeId to, Message message) {
    if (transportError != null) {
      throw transportError;
    }
    sent.add(message);
  }

  void receive(int from, Message message) {
    node().receive(new NodeId(from), message);
  }

  static Message append(
      long term, long prevLogIndex, long prevLogTerm, long commit, long... terms) {
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      entries.add(entry(prevLogIndex + 1 + i, terms[i]));
    }
    return new Message.AppendEntries(term, prevLogIndex, prevLogTerm, commit, entries);
  }

  /** Makes the node the leader with the vote of node 2, and completes its writes. */
  void lead() {
    for (int i = 0; i < 20 && node().status().role() == Role.FOLLOWER; i++) {
      node().tick();
    }
    receive(2, new Message.RequestVoteReply(node().core().currentTerm() + 1, true, true));
    runAll(logWork);
    receive(2, new Message.RequestVoteReply(node().core().currentTerm(), false, true));
    runAll(logWork);
  }

  /**
   * Delivers a snapshot from a leader of its term, up to the point where it is about to replace the
   * state.
   */
  void receiveSnapshot(SnapshotId snapshot) {
    int from = snapshot.node().number();
    receive(from, new Message.InstallSnapshot(snapshot.lastIncludedTerm(), snapshot));
    runAll(logWork);
    runAll(snapshotWork);
    for (long offset = 0; offset < snapshot.byteCount(); offset += 100) {
      int bytes = (int) Math.min(100, snapshot.byteCount() - offset);
      receive(from, new Message.SnapshotChunk(0, snapshot, offset, new byte[bytes]));
      runAll(snapshotWork);
    }
  }

  static void runAll(ArrayDeque<Runnable> work) {
    while (!work.isEmpty()) {
      work.removeFirst().run();
    }
  }

  // ---- Ports ----

  @Override
  public boolean isUnburdened() {
    return isUnburdened;
  }

  @Override
  public long durableIndex() {
    return appliedIndex - notDurable;
  }

  @Override
  public void requestDurable() {}

  @Override
  public boolean makeRoom(SnapshotId snapshot) {
    return hasRoom;
  }

  @Override
  public boolean tryDiscardStatesAside(SnapshotId snapshot) {
    hasRoom |= hasStateAside;
    return hasStateAside;
  }

  @Override
  public void discardState() {
    isStateDiscarded = true;
  }

  @Override
  public void checkState(Runnable onSound) {
    stateCheck.accept(onSound);
  }

  /** Records its outcomes. */
  static final class TestProposal implements Proposal {
    final List<String> outcomes = new ArrayList<>();
    boolean isQuick;

    @Override
    public boolean isQuick() {
      return isQuick;
    }

    @Override
    public byte[] payload() {
      return new byte[100];
    }

    @Override
    public void committed() {
      outcomes.add("committed");
    }

    @Override
    public void notExecuted() {
      outcomes.add("not executed");
    }

    @Override
    public void unknown() {
      outcomes.add("unknown");
    }
  }

  /** Records its outcomes. */
  record TestChange(List<String> outcomes) implements ChangeRequest {
    @Override
    public void done() {
      outcomes.add("done");
    }

    @Override
    public void refused(Reason reason) {
      outcomes.add("refused " + reason);
    }

    @Override
    public void unknown() {
      outcomes.add("unknown");
    }
  }

  /** Records its outcome after its name. It is quick if its name says so. */
  record TestRead(String name, List<String> outcomes) implements ReadRequest {
    @Override
    public boolean isQuick() {
      return name.startsWith("quick");
    }

    @Override
    public void ready() {
      outcomes.add(name + " ready");
    }

    @Override
    public void failed() {
      outcomes.add(name + " failed");
    }
  }

  /** Records the entries that are applied when it is ready. */
  record AppliedRead(NodeRig rig, List<String> applied) implements ReadRequest {
    @Override
    public void ready() {
      applied.addAll(rig.applied);
    }

    @Override
    public void failed() {
      throw new AssertionError("failed");
    }
  }
}
