package heartwood.tests.simulation.founding;

import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.cluster.founding.Founding;
import heartwood.server.cluster.founding.FoundingRecord.Founder;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.cluster.founding.ProbeFormat;
import heartwood.server.cluster.founding.Step;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One address with its disk and its current process. While the disk has no log, the process runs
 * rounds of {@link Founding}, as a server does. Confined to the simulation.
 */
final class Machine {
  private static final long NAME_ID = 7;
  private static final long PROBE_TIMEOUT_MICROS = 300_000;

  /** Long enough for a request to arrive after its sender has joined under a later number. */
  private static final long MAX_JOIN_DELAY_MICROS = 2_000_000;

  private static final double ROUTINE_WEIGHT = 0.001;

  private final FoundingSimulation simulation;
  private final int number;
  private final MemberAddress address;
  private final Founding founding;

  // The disk.
  private Answer.@Nullable Empty stored;
  private @Nullable MemoryLog log;
  private Configuration firstConfiguration = Configuration.NONE;

  // The process. It has an empty state or a member, and neither while it is down.
  private Answer.@Nullable Empty empty;
  private @Nullable MemberProcess member;
  private int processCount;
  private long pausedUntilMicros;

  Machine(FoundingSimulation simulation, int number, PeerAddress peer) {
    this.simulation = simulation;
    this.number = number;
    address = new MemberAddress(Directives.AUTO, peer.host(), 0, 0, peer.port(), 0);
    founding = new Founding(simulation.peers, OptionalLong.empty());
  }

  // ---- The process and its faults ----

  void start() {
    if (log != null) {
      log = log.restart();
      member = new MemberProcess(simulation, this, log, firstConfiguration);
      member.start();
    } else {
      Founder fresh = new Founder(address, simulation.random.nextLong());
      empty = stored == null ? new Answer.Empty(NAME_ID, fresh, List.of()) : stored;
      beginRound();
    }
  }

  void crash() {
    note(log == null ? "crash while empty" : "crash with data", "");
    restart();
  }

  void wipe() {
    note(log != null ? "wiped with data" : stored != null ? "wiped prepared" : "wiped empty", "");
    stored = null;
    log = null;
    restart();
  }

  private void restart() {
    empty = null;
    member = null;
    pausedUntilMicros = 0;
    processCount++;
    later(simulation.random.skewedUpTo(200_000), this::start);
  }

  void pause(long micros) {
    note("pause", micros + " us");
    pausedUntilMicros = Math.max(pausedUntilMicros, simulation.events.nowMicros() + micros);
  }

  void removeLostMember() {
    if (member != null) {
      later(0, member::removeLostMember);
    }
  }

  /** Runs a step of the current process after a delay, unless that process has died by then. */
  void later(long delayMicros, Runnable step) {
    simulation.events.schedule(delayMicros, ofThisProcess(step));
  }

  private Runnable ofThisProcess(Runnable step) {
    int process = processCount;
    return () -> {
      long pausedMicros = pausedUntilMicros - simulation.events.nowMicros();
      if (process == processCount && pausedMicros > 0) {
        later(pausedMicros, step);
      } else if (process == processCount) {
        step.run();
        simulation.maybeFault(this, ROUTINE_WEIGHT);
      }
    };
  }

  // ---- Probes ----

  /** Sends a probe. Its answer or its timeout follows, once. */
  private void ask(PeerAddress peer, Probe probe, Consumer<Answer> then) {
    boolean[] isOver = {false};
    Consumer<Answer> once =
        answer -> {
          if (!isOver[0]) {
            isOver[0] = true;
            then.accept(answer);
          }
        };
    Answer[] given = new Answer[1];
    Runnable onAnswer = ofThisProcess(() -> once.accept(given[0]));
    Consumer<Answer> reply =
        answer -> {
          given[0] = ProbeFormat.decodeAnswer(ProbeFormat.encode(answer));
          simulation.transmit(onAnswer);
        };
    Machine target = simulation.resolve(peer);
    Probe received = ProbeFormat.decodeProbe(ProbeFormat.encode(probe));
    Runnable arrival = () -> target.later(0, () -> target.onProbe(received, reply));
    if (probe instanceof Probe.Join && simulation.random.chance(0.2)) {
      simulation.events.schedule(simulation.random.between(0, MAX_JOIN_DELAY_MICROS), arrival);
    } else {
      simulation.transmit(arrival);
    }
    later(PROBE_TIMEOUT_MICROS, () -> once.accept(new Answer.Failed("timeout")));
  }

  private void onProbe(Probe probe, Consumer<Answer> reply) {
    if (member != null) {
      member.onProbe(probe, reply);
    } else {
      reply.accept(empty == null ? new Answer.Failed("connection refused") : empty);
    }
    simulation.maybeFault(this, probe instanceof Probe.Join ? 1 : 0.1);
  }

  // ---- Rounds ----

  private void beginRound() {
    Map<PeerAddress, Answer> answers = new HashMap<>();
    List<PeerAddress> others =
        simulation.peers.stream().filter(peer -> !peer.equals(address.peer())).toList();
    Runnable maybeEnd =
        () -> {
          if (answers.size() == others.size()) {
            later(simulation.delayMicros(), () -> endRound(answers));
            simulation.maybeFault(this, 0.3);
          }
        };
    maybeEnd.run();
    for (PeerAddress peer : others) {
      ask(
          peer,
          new Probe.Survey(Directives.AUTO),
          answer -> {
            answers.put(peer, answer);
            maybeEnd.run();
          });
    }
  }

  private void endRound(Map<PeerAddress, Answer> answers) {
    Answer.Empty own = Objects.requireNonNull(empty);
    Step step = founding.decide(own, answers, simulation.random.nextLong());
    if (step instanceof Step.Prepare prepare) {
      note(own.prepared().isEmpty() ? "record prepared" : "record superseded", "");
      stored = prepare.state();
      empty = stored;
      later(0, this::beginRound);
    } else if (step instanceof Step.Activate activate) {
      long newestId = own.prepared().get(own.prepared().size() - 1).clusterId();
      boolean isNewest = newestId == activate.identity().clusterId();
      create(
          isNewest ? "record activated" : "older record activated",
          activate.identity(),
          activate.configuration());
    } else if (step instanceof Step.Join join) {
      ask(join.leader(), join.request(), answer -> onJoinAnswer(join, answer));
    } else {
      later(simulation.random.between(1_000, 50_000), this::beginRound);
      return;
    }
    simulation.maybeFault(this, 1);
  }

  private void onJoinAnswer(Step.Join join, Answer answer) {
    if (answer instanceof Answer.Admitted) {
      later(0, () -> create("joined", join.identity(), Configuration.NONE));
    } else {
      note("not admitted", answer.toString());
      later(simulation.random.between(1_000, 50_000), this::beginRound);
    }
    simulation.maybeFault(this, 1);
  }

  private void create(String how, NodeIdentity identity, Configuration configuration) {
    note(how, identity.nodeId() + " of " + ClusterIds.text(identity.clusterId()));
    stored = null;
    empty = null;
    log = new MemoryLog(identity);
    firstConfiguration = configuration;
    simulation.invariants.onCreated(identity, configuration);
    later(simulation.random.skewedUpTo(50_000), this::start);
  }

  // ---- For the invariants ----

  void note(String what, String detail) {
    simulation.note(number, what, detail);
  }

  MemberAddress address() {
    return address;
  }

  /** What the disk holds before it has a log, or null. */
  Answer.@Nullable Empty stored() {
    return stored;
  }

  @Nullable NodeIdentity identity() {
    return log == null ? null : log.identity();
  }

  @Nullable MemberProcess member() {
    return member;
  }

  String describe() {
    return address.host()
        + ": "
        + (member != null ? member.describe() : log != null ? "down" : "empty " + stored);
  }
}
