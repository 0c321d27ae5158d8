package heartwood.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.raft.log.LogException;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.SnapshotId;
import heartwood.raft.node.DigestRing;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node and its last checkpoint, which survives a crash. Offers the checkpoint to
 * peers as a snapshot, and installs theirs. Confined to the simulation.
 */
final class RegisterServer extends SimSnapshots implements SimServer {
  private final SimNode node;
  private final RegisterHistory history;
  private final Simulation simulation;
  private final SimRandom random;
  private RegisterState state;
  private RegisterState durable;
  private DigestRing digests = new DigestRing();
  private int minSnapshotBytes;

  /** The running process; null if the node is down. */
  private @Nullable RaftNode raft;

  private @Nullable SimThreads threads;

  /** The requests that this process has accepted. */
  private final List<Taken> taken = new ArrayList<>();

  private record Taken(RegisterOperation operation, RegisterClient client) {}

  RegisterServer(
      SimNode node, Configuration configuration, RegisterHistory history, Simulation simulation) {
    super(node.id());
    this.node = node;
    this.state = new RegisterState(configuration);
    this.durable = new RegisterState(configuration);
    this.history = history;
    this.simulation = simulation;
    this.random = simulation.random();
  }

  @Override
  public Configuration open(SimThreads newThreads) {
    threads = newThreads;
    digests = new DigestRing();
    return state.configuration();
  }

  @Override
  public void attach(RaftNode newRaft) {
    raft = newRaft;
  }

  @Override
  public void die() {
    raft = null;
    threads = null;
    state = durable.copy();
    maybeLoseSnapshots(random);
    for (Taken request : taken) {
      if (!request.operation().isAnswered()) {
        request.operation().answer();
        request.client().replyFailed(request.operation());
      }
    }
    taken.clear();
  }

  @Override
  public void loseState() {
    durable = RegisterState.lost();
    state = durable.copy();
  }

  @Override
  public boolean isStateLost() {
    return durable.appliedIndex() == LOST;
  }

  /** Begins a checkpoint, if all applied entries are durable in this node's own log. */
  @Override
  public void requestDurable() {
    RaftNode node = raft;
    SimThreads process = threads;
    if (node == null || process == null || state.appliedIndex() > node.durableIndex()) {
      return;
    }
    RegisterState sealed = state.copy();
    process.checkpoint().execute(() -> checkpointed(sealed));
  }

  /** Stores a state as the checkpoint, unless there is already a later one. */
  private void checkpointed(RegisterState sealed) {
    if (sealed.appliedIndex() > durable.appliedIndex()) {
      durable = sealed;
    }
  }

  @Override
  public long appliedIndex() {
    return state.appliedIndex();
  }

  @Override
  public long appliedTerm() {
    return state.appliedTerm();
  }

  @Override
  public long durableIndex() {
    return durable.appliedIndex();
  }

  @Override
  public DigestRing digests() {
    return digests;
  }

  @Override
  public void apply(LogEntry entry, @Nullable Proposal proposal) {
    require(
        entry.index() == state.appliedIndex() + 1,
        () -> node.id() + " applies " + entry + " after " + state.appliedIndex());
    state.apply(entry);
    digests.put(entry.index(), state.chain());
    history.onApplied(node, entry, state);
    if (proposal != null) {
      ((RegisterProposal) proposal).executed(entry, state.counter());
    }
  }

  // ---- Requests ----

  void request(RegisterOperation operation, RegisterClient client) {
    RaftNode process = raft;
    SimThreads executors = threads;
    if (process == null || executors == null) {
      client.replyFailed(operation);
      return;
    }
    taken.removeIf(request -> request.operation().isAnswered());
    taken.add(new Taken(operation, client));
    if (operation.kind == RegisterOperation.Kind.READ) {
      executors.loop().executeNow(() -> process.readIndex(read(operation, client)));
    } else {
      byte[] payload = operation.payload(random.below(simulation.plan().payloadBytes()));
      RegisterProposal proposal = new RegisterProposal(operation, payload, history, client);
      executors.loop().executeNow(() -> process.propose(proposal));
    }
  }

  private ReadRequest read(RegisterOperation operation, RegisterClient client) {
    return new ReadRequest() {
      @Override
      public void ready() {
        operation.answer();
        long index = state.appliedIndex();
        history.onRead(operation, index, state.register(operation.key));
        client.reply(operation, index);
      }

      @Override
      public void failed() {
        operation.answer();
        client.replyFailed(operation);
      }
    };
  }

  @Override
  public @Nullable String unanswered() {
    for (Taken request : taken) {
      if (!request.operation().isAnswered()) {
        return request.operation().toString();
      }
    }
    return null;
  }

  @Override
  public void requireAgrees() {
    history.requireAgrees(node, state);
  }

  // ---- Snapshots ----

  /** Fills the next snapshots up to at least this size. */
  void padSnapshots(int bytes) {
    minSnapshotBytes = bytes;
  }

  @Override
  public SnapshotId stage() {
    if (random.chance(0.05)) {
      throw new LogException("injected: no room to stage");
    }
    byte[] bytes = durable.encode(minSnapshotBytes + (int) random.between(0, 4000));
    return offer(durable.appliedIndex(), durable.appliedTerm(), bytes);
  }

  @Override
  public Configuration install(SnapshotId snapshot) {
    require(
        snapshot.lastIncludedIndex() > state.appliedIndex(),
        () -> node.id() + " does not go back to " + snapshot + " from " + state.appliedIndex());
    node.maybeCrash("before install");
    byte[] bytes = take(snapshot);
    durable = RegisterState.decode(bytes);
    state = durable.copy();
    history.requireAgrees(node, state);
    node.onInstalled(snapshot);
    node.maybeCrash("after install");
    return state.configuration();
  }
}
