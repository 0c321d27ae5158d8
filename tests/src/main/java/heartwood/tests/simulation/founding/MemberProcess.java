package heartwood.tests.simulation.founding;

import heartwood.raft.core.CoreOptions;
import heartwood.raft.core.Effect.ProposalRejected.Reason;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.core.RaftCore;
import heartwood.raft.core.Role;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.ChangeRequest;
import heartwood.raft.node.DigestRing;
import heartwood.raft.node.NodeExecutors;
import heartwood.raft.node.NodeListener;
import heartwood.raft.node.NodeOptions;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.StateMachine;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.cluster.founding.ProbeResponder;
import heartwood.simulation.SimulationFailure;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The process of a machine that has data: Raft and {@link ProbeResponder}. Its state is only the
 * applied index, so it replays the whole log at each start. Peers do not check incarnations here,
 * so a reused number would do its full harm. Confined to the simulation.
 */
final class MemberProcess implements StateMachine, NodeListener {
  private static final long TICK_MICROS = 10_000;
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withCore(CoreOptions.DEFAULT.withTimes(10, 3));

  private final FoundingSimulation simulation;
  private final Machine machine;
  private final NodeIdentity identity;
  private final DigestRing digests = new DigestRing();
  private final RaftNode node;
  private final ProbeResponder responder;
  private long appliedIndex;
  private long appliedTerm;

  MemberProcess(
      FoundingSimulation simulation, Machine machine, MemoryLog log, Configuration first) {
    this.simulation = simulation;
    this.machine = machine;
    identity = log.identity();
    node =
        new RaftNode(
            identity.nodeId(),
            OPTIONS,
            simulation.random.nextLong(),
            log,
            new NoSnapshots(identity.nodeId()),
            this,
            first,
            this::send,
            new NodeExecutors(thread(50), thread(3_000), thread(200), thread(200)),
            this);
    responder =
        new ProbeResponder(node, identity.clusterId(), machine.address(), log, true, () -> null);
  }

  /** Runs its tasks in order, each after a delay. */
  private Executor thread(long maxDelayMicros) {
    ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    return task -> {
      tasks.addLast(task);
      machine.later(simulation.random.between(0, maxDelayMicros), () -> tasks.removeFirst().run());
    };
  }

  void start() {
    node.start();
    tick();
  }

  private void tick() {
    node.tick();
    machine.later(TICK_MICROS, this::tick);
  }

  private void send(NodeId to, Message message) {
    simulation.transmit(
        () -> {
          for (Machine other : simulation.machines) {
            MemberProcess peer = other.member();
            if (peer != null
                && peer.identity.clusterId() == identity.clusterId()
                && peer.identity.nodeId().equals(to)) {
              other.later(0, () -> peer.node.receive(identity.nodeId(), message));
            }
          }
        });
  }

  void onProbe(Probe probe, Consumer<Answer> reply) {
    responder.onProbe(probe, reply);
  }

  /** Does what an impatient operator does: removes a member whose disk is lost. */
  void removeLostMember() {
    for (Member member : core().configuration().members()) {
      if (node.isLeader() && simulation.invariants.isLost(identity.clusterId(), member)) {
        node.changeMembership(new MembershipChange.Remove(member.id()), new Removal(member));
        return;
      }
    }
  }

  private final class Removal implements ChangeRequest {
    private final Member member;

    Removal(Member member) {
      this.member = member;
    }

    @Override
    public void done() {
      machine.note("operator: removed", member.toString());
    }

    @Override
    public void refused(Reason reason) {
      machine.note("operator: refused", reason.name());
    }

    @Override
    public void unknown() {
      machine.note("operator: unknown", member.toString());
    }
  }

  RaftCore core() {
    return node.core();
  }

  String describe() {
    return node.describe() + " " + core().configuration();
  }

  @Override
  public void apply(LogEntry entry, @Nullable Proposal proposal) {
    appliedIndex = entry.index();
    appliedTerm = entry.term();
    simulation.invariants.onApplied(identity.clusterId(), entry);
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
  public long durableIndex() {
    return 0;
  }

  @Override
  public DigestRing digests() {
    return digests;
  }

  @Override
  public void requestDurable() {
    throw new SimulationFailure("the log is too short for compaction");
  }

  @Override
  public void onRoleChanged(Role role, long term, @Nullable NodeId leader) {
    if (role == Role.LEADER) {
      machine.note("elected", identity.nodeId() + " in term " + term);
      simulation.invariants.onElected(identity, term);
    }
  }

  @Override
  public void onConfigurationChanged(Configuration configuration) {
    machine.later(0, () -> simulation.maybeFault(machine, 0.1));
  }

  @Override
  public void onProposalSlot() {
    // The entries of elections and membership changes are the only ones.
  }

  @Override
  public void onFailure(Throwable failure) {
    simulation.events.schedule(
        0,
        () -> {
          throw new SimulationFailure(String.valueOf(failure.getMessage()), failure);
        });
  }
}
