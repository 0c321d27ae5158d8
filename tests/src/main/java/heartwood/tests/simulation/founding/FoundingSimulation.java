package heartwood.tests.simulation.founding;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.server.config.PeerAddress;
import heartwood.simulation.Coverage;
import heartwood.simulation.EventQueue;
import heartwood.simulation.SeededRun;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import heartwood.simulation.Trace;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A run of one to five machines that all have the same {@code cluster-peers}. In the first phase
 * any step may be followed by a crash, a lost disk or a pause. In the second phase there are no
 * faults, and every machine must become a voter, unless the cluster has lost its majority.
 */
public final class FoundingSimulation implements SeededRun {
  private static final int[] MACHINE_COUNTS = {1, 2, 3, 3, 3, 3, 4, 5};
  private static final long LIVENESS_MICROS = 60_000_000;

  /** How long a cluster without a majority is watched for a new one beside it. */
  private static final long WATCH_MICROS = 3_000_000;

  final SimRandom random;
  final EventQueue events = new EventQueue();
  final List<Machine> machines = new ArrayList<>();
  final List<PeerAddress> peers = new ArrayList<>();
  final FoundingInvariants invariants = new FoundingInvariants(machines);

  private final long seed;
  private final Trace trace;
  private final Coverage coverage = new Coverage();

  /** The chance of a fault after a step of founding or joining. Other steps get a small share. */
  private final double faultChance;

  private final double lossChance;
  private final double delayChance;
  private boolean isCalm;
  private long steps;

  /**
   * @param out receives every line of the trace; null for none
   */
  public FoundingSimulation(long seed, @Nullable PrintStream out) {
    this.seed = seed;
    random = new SimRandom(seed);
    trace = new Trace(events, out);
    faultChance = random.between(2, 40) / 100.0;
    lossChance = random.skewedUpTo(100) / 1000.0;
    delayChance = random.skewedUpTo(200) / 1000.0;
    int count = MACHINE_COUNTS[random.below(MACHINE_COUNTS.length)];
    for (int i = 1; i <= count; i++) {
      peers.add(new PeerAddress("host" + i, 1));
    }
    for (PeerAddress peer : peers) {
      machines.add(new Machine(this, machines.size() + 1, peer));
    }
  }

  @Override
  public Simulation.Result run(long faultySteps) {
    try {
      machines.forEach(Machine::start);
      disturb();
      while (steps < faultySteps) {
        step();
      }
      comeToRest();
    } catch (Throwable failure) {
      throw explained(failure);
    }
    return new Simulation.Result(seed, steps, trace.hash(), invariants.committedCount(), 0);
  }

  private void step() {
    Objects.requireNonNull(events.next()).run();
    steps++;
  }

  private void disturb() {
    if (isCalm) {
      return;
    }
    if (random.chance(invariants.hasMajority() ? 0.03 : 0.3)) {
      coverage.hit("all disks wiped");
      machines.forEach(Machine::wipe);
    } else if (random.chance(0.3)) {
      fault(someMachine());
    } else if (random.chance(0.5)) {
      machines.forEach(Machine::removeLostMember);
    }
    events.schedule(random.between(50_000, 800_000), this::disturb);
  }

  /**
   * Called after each step of a machine.
   *
   * @param weight 1 for the steps of founding and joining, much less for the many others
   */
  void maybeFault(Machine machine, double weight) {
    if (!isCalm && random.chance(faultChance * weight)) {
      fault(random.chance(0.7) ? machine : someMachine());
    }
  }

  private void fault(Machine machine) {
    switch (random.below(3)) {
      case 0 -> machine.crash();
      case 1 -> machine.wipe();
      default -> machine.pause(random.skewedUpTo(1_500_000));
    }
  }

  private void comeToRest() {
    isCalm = true;
    // Rounds that began before the last fault may still found a cluster without a majority.
    long watchedUntil = events.nowMicros() + WATCH_MICROS;
    long deadline = events.nowMicros() + LIVENESS_MICROS;
    while (!invariants.isComplete()) {
      if (events.nowMicros() > watchedUntil && !invariants.hasMajority()) {
        coverage.hit("no majority is left");
        return;
      }
      require(events.nowMicros() < deadline, "every machine becomes a voter, and no other remains");
      step();
    }
    coverage.hit("every machine votes");
  }

  /** Runs an action when a message arrives. It may be lost, or arrive after its sender gave up. */
  void transmit(Runnable arrival) {
    if (isCalm || !random.chance(lossChance)) {
      events.schedule(delayMicros(), arrival);
    }
  }

  /** The delay of a message or of a slow thread. Some are longer than a whole round. */
  long delayMicros() {
    boolean isLate = !isCalm && random.chance(delayChance);
    return random.between(100, isLate ? 1_000_000 : 5_000);
  }

  /** The machine that a probe reaches. An outdated DNS record may lead to another one. */
  Machine resolve(PeerAddress peer) {
    return !isCalm && random.chance(lossChance) ? someMachine() : machineAt(peer);
  }

  Machine machineAt(PeerAddress peer) {
    return machines.get(peers.indexOf(peer));
  }

  private Machine someMachine() {
    return machines.get(random.below(machines.size()));
  }

  /** Adds an event to the trace, and counts it. */
  void note(int machine, String what, String detail) {
    coverage.hit(what);
    trace.add(machine, what, detail, detail.hashCode());
  }

  @Override
  public Coverage coverage() {
    return coverage;
  }

  private SimulationFailure explained(Throwable failure) {
    List<String> lines = new ArrayList<>();
    lines.add(failure.getMessage() + "\n\nseed " + seed + ", step " + steps);
    machines.forEach(machine -> lines.add(machine.describe()));
    lines.addAll(trace.lastLines());
    lines.add("\nreplay: heartwood simulate --mode founding --seed " + seed + " --trace\n");
    return new SimulationFailure(String.join("\n", lines), failure);
  }
}
