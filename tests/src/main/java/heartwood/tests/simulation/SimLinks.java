package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.CommandSpec;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.net.forward.ForwardTransport;
import heartwood.server.net.forward.ForwardTransport.Link;
import heartwood.server.net.forward.ForwardTransport.Listener;
import heartwood.server.trace.Span;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The forwarding links of one process, in both roles. It also checks that its clients get UNCERTAIN
 * only where the docs allow it. Confined to the simulation.
 */
final class SimLinks {
  /**
   * What the process knew when a client sent a command.
   *
   * @param lastLeaderTerm the last term in which the process had led; -1 if it was leading
   */
  record Moment(long micros, int snapshotCount, long lastLeaderTerm) {}

  /** One loop of a follower, whichever of its processes runs it. */
  private record Source(NodeId follower, int loopNumber) {}

  private static final long RETRY_MICROS = 50_000;
  private static final double[] BREAK_CHANCES = {0, 0.02, 0.2};

  private final Simulation simulation;
  private final SimRandom random;
  private final KeyspaceProcess process;
  private final Function<NodeId, @Nullable KeyspaceProcess> processes;
  private final long leaderWaitMicros;

  /** The chance that a connection breaks soon after a frame of commands. */
  private final double breakChance;

  private final List<SimLink> opened = new ArrayList<>();

  /** The newest connection of each loop of each follower. */
  private final Map<Source, SimWire> accepted = new LinkedHashMap<>();

  private int snapshotCount;
  private boolean isReadingReplies;

  /**
   * @param processes finds the running process of a node
   */
  SimLinks(
      Simulation simulation,
      KeyspaceProcess process,
      Function<NodeId, @Nullable KeyspaceProcess> processes,
      long leaderWaitMillis) {
    this.simulation = simulation;
    this.random = simulation.random();
    this.process = process;
    this.processes = processes;
    this.leaderWaitMicros = leaderWaitMillis * 1000;
    this.breakChance = BREAK_CHANCES[random.below(BREAK_CHANCES.length)];
  }

  /** The links over which one of the process's loops forwards commands. */
  ForwardTransport transportOf(SimLoop loop) {
    return new ForwardTransport() {
      @Override
      public Link open(Member leader, Listener listener) {
        require(!leader.id().equals(process.id()), () -> process.id() + " forwards to itself");
        SimLink link = new SimLink(loop, leader.id(), listener);
        opened.add(link);
        link.connectAfter(random.between(50, 2_000));
        return link;
      }

      @Override
      public void finish(Span span) {
        throw new SimulationFailure("no simulated client is traced");
      }
    };
  }

  private void accept(Source source, SimWire wire) {
    SimWire older = accepted.put(source, wire);
    if (older != null && older.isOpen()) {
      simulation.coverage().hit("forward: connection replaced");
      older.close();
    }
  }

  /** Whether a client of another node waits here for an element. */
  boolean hasWaitingClient() {
    return accepted.values().stream().anyMatch(SimWire::hasWaitingClient);
  }

  /** A follower's client as this leader sees it; null if it has forwarded nothing yet. */
  @Nullable DispatchedClient clientOf(SimConnection connection) {
    SimWire wire = accepted.get(new Source(connection.process().id(), connection.loop().number()));
    return wire == null ? null : wire.client(connection.atNode().id());
  }

  /** Breaks the links on which other nodes forward to this one. */
  void closeAccepted() {
    accepted.values().forEach(SimWire::close);
  }

  /** The process has died. */
  void closeAll() {
    closeAccepted();
    List.copyOf(opened).forEach(SimLink::close);
  }

  // ---- What clients may be told ----

  void onSnapshot() {
    snapshotCount++;
  }

  Moment now() {

    long led = process.engine().leadership().present().isSelf() ? -1 : process.lastLeaderTerm();
    return new Moment(simulation.events().nowMicros(), snapshotCount, led);
  }

  /** Checks the reply to a command, if the process has been a follower since it was sent. */
  void onReply(SimConnection client, CommandSpec spec, String reply, Moment since) {
    if (since.lastLeaderTerm() != process.lastLeaderTerm()) {
      return;
    }
    if (reply.equals("-" + ErrorReplies.UNCERTAIN) && !client.hasForged()) {
      long waitedMicros = simulation.events().nowMicros() - since.micros();
      require(
          spec.name().equals("publish") // The log cannot show its outcome.
              || since.snapshotCount() != snapshotCount
              || mayHaveGivenUp(since.micros()),
          () -> client + " gets UNCERTAIN from " + process.id() + " after " + waitedMicros + " µs");
    } else if (spec.isWrite()
        && reply.startsWith(":")
        && !isReadingReplies
        && !client.state().tracking().isOn()) {
      simulation.coverage().hit("forward: answered without the leader");
    }
  }

  /** Whether the process may have stopped waiting for a leader, for a command of this time. */
  boolean mayHaveGivenUp(long sinceMicros) {
    long waitedMicros = simulation.events().nowMicros() - sinceMicros;
    return 2 * waitedMicros >= leaderWaitMicros // The node's clock may run fast.
        || !process.engine().leadership().present().isKnown();
  }

  private final class SimLink implements Link {
    private final SimLoop loop;
    private final NodeId leader;
    private final Listener listener;
    private @Nullable SimWire wire;
    private boolean isWelcomed;
    private boolean isClosed;

    SimLink(SimLoop loop, NodeId leader, Listener listener) {
      this.loop = loop;
      this.leader = leader;
      this.listener = listener;
    }

    void connectAfter(long delayMicros) {
      simulation.events().schedule(delayMicros, () -> loop.execute(this::connect));
    }

    private void connect() {
      if (isClosed) {
        return;
      }
      KeyspaceProcess peer = processes.apply(leader);
      if (peer == null || simulation.isBlocked(process.id(), leader)) {
        connectAfter(RETRY_MICROS);
        listener.onBroken();
        return;
      }
      SimWire made = new SimWire(simulation, process, loop, peer, this::onReplies, this::onBroken);
      wire = made;
      peer.links().accept(new Source(process.id(), loop.number()), made);
      made.welcome(
          () -> {
            isWelcomed = true;
            listener.onReady();
          });
    }

    private void onReplies(ByteBuffer body) {
      isReadingReplies = true;
      listener.onReplies(body);
      isReadingReplies = false;
    }

    private void onBroken(SimWire broken) {
      require(broken == wire, () -> process.id() + " has one connection for each link");
      wire = null;
      isWelcomed = false;
      connectAfter(random.skewedUpTo(RETRY_MICROS));
      listener.onBroken();
    }

    @Override
    public boolean isConnected() {
      return isWelcomed;
    }

    @Override
    public void sendCommands(ByteBuffer body) {
      SimWire open = wire;
      if (open == null || !isWelcomed || isClosed) {
        throw new SimulationFailure(process.id() + " sends on a link that is not connected");
      }
      open.sendCommands(body);
      if (!simulation.isCalm() && random.chance(breakChance)) {
        simulation.events().schedule(random.skewedUpTo(30_000), open::breakOff);
      }
    }

    @Override
    public void close() {
      isClosed = true;
      opened.remove(this);
      if (wire != null) {
        wire.closeAtFollower();
      }
    }
  }
}
