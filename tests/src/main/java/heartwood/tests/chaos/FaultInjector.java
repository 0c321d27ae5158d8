package heartwood.tests.chaos;

import heartwood.server.config.MemberAddress;
import heartwood.tests.chaos.FaultPlan.Fault;
import heartwood.tests.chaos.FrozenLeader.Traffic;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Unchecked;
import heartwood.tools.proxy.FaultProxy;
import heartwood.tools.proxy.LinkCondition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Causes the faults of a plan in a cluster, and ends them. Confined to one thread. */
final class FaultInjector {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long OVERLAP_NANOS = TimeUnit.MILLISECONDS.toNanos(60);
  private static final int MAX_ELECTION_MILLIS = 15_000;
  private static final int SLOW_MIN_MILLIS = 20;
  private static final int SLOW_MAX_MILLIS = 60;
  private static final int JITTER_MAX_MILLIS = 150;

  private final LocalCluster cluster;
  private final RigMembers members;
  private final HistoryFaults past;
  private final FaultProxy proxy;
  private final SmallDisks disks;
  private final LongSupplier clock;
  private final FrozenLeader frozen = new FrozenLeader();
  private boolean isAlone;
  private long beginNanos;
  private volatile long isolatedSinceNanos = Long.MAX_VALUE;

  /**
   * Injects faults into a running cluster.
   *
   * @param clock nanoseconds since the history began
   */
  FaultInjector(
      LocalCluster cluster,
      Workload workload,
      FaultProxy proxy,
      SmallDisks disks,
      LongSupplier clock) {
    this.cluster = cluster;
    this.members = new RigMembers(cluster);
    this.past = new HistoryFaults(members, workload);
    this.proxy = proxy;
    this.disks = disks;
    this.clock = clock;
  }

  /**
   * Causes a fault, waits as long as it lasts, and ends it. A paced fault waits for these
   * workloads.
   */
  FaultEvent inject(Fault fault, List<CheckedLoad> loads) {
    isAlone = fault.isPaced() || isWhole();
    beginNanos = clock.getAsLong();
    int leader = fault.isPaced() ? cluster.awaitLeader() : cluster.leader();
    int any = cluster.members().get(fault.pick() % cluster.members().size());
    if (leader == 0) {
      leader = any; // There is no leader, so any node will do.
    }
    return switch (fault.form()) {
      case KILL_LEADER, STOP_LEADER -> lose(fault, leader, leader, loads);
      case KILL_ANY -> lose(fault, any, leader, loads);
      case KILL_FOLLOWER -> lose(fault, cluster.follower(), leader, loads);
      case KILL_IN_TURN -> lose(fault, fault.pick() % 2 + 1, leader, loads);
      case KILL_ALL -> killAll(fault);
      case TRANSFER -> transfer(fault, cluster.follower());
      case PAUSE_LEADER -> pause(fault, leader);
      case PAUSE_ANY -> pause(fault, any);
      case PAUSE_UNANSWERED -> disturbAndPause(fault, leader, leader);
      case PAUSE_WITH_READERS -> pauseWithReaders(fault, leader);
      case PAUSE_IN_PARTITION -> disturbAndPause(fault, leader, any);
      case FILL_LEADER -> fill(fault, leader);
      case FILL_ANY -> fill(fault, any);
      case REPLACE_LEADER -> replace(fault, leader);
      case REPLACE_ANY -> replace(fault, any);
      case FORGET -> forget(fault);
      case PURGE -> over(fault, past.purge(), null);
      default -> disturb(fault, leader);
    };
  }

  /** Whether every node answers and knows a leader. */
  boolean isWhole() {
    return cluster.members().stream()
        .allMatch(node -> "1".equals(cluster.tryInfo(node, "raft").get("raft_has_leader")));
  }

  /** Since when a node has been cut off from all others; the maximum if none is. Any thread. */
  long isolatedSinceNanos() {
    return isolatedSinceNanos;
  }

  /** Any thread. */
  FrozenLeader frozenLeader() {
    return frozen;
  }

  // ---- Processes ----

  private FaultEvent lose(Fault fault, int node, int leader, List<CheckedLoad> loads) {
    long term = cluster.term(leader);
    loads.forEach(load -> load.beforeLossOf(node));
    if (fault.form() == FaultForm.STOP_LEADER) {
      cluster.stop(node);
    } else {
      cluster.kill(node);
    }
    beginNanos = clock.getAsLong();
    Long electionNanos = node == leader ? awaitElection(term, fault.holdMillis()) : null;
    if (fault.isPaced()) {
      cluster.awaitLeader();
      CheckedLoad.awaitAll(loads, load -> load.without(node));
      cluster.start(node);
      loads.forEach(load -> load.afterReturnOf(node));
    } else {
      hold(fault);
      cluster.launch(node);
    }
    return over(fault, names(List.of(node)), electionNanos);
  }

  private FaultEvent killAll(Fault fault) {
    if (fault.isPaced()) { // Chaos judges the exits by itself.
      cluster.members().forEach(cluster::requireNoFailure);
    }
    cluster.killAll();
    beginNanos = clock.getAsLong();
    hold(fault);
    cluster.members().forEach(cluster::launch);
    if (fault.isPaced()) {
      cluster.awaitAllAnswering();
    }
    return over(fault, names(cluster.members()), null);
  }

  /** The time until a node leads in a later term; null if that takes longer than the limit. */
  private @Nullable Long awaitElection(long term, int maxMillis) {
    while (!hasLasted(maxMillis)) {
      int leader = cluster.leader();
      if (leader != 0 && cluster.term(leader) > term) {
        return clock.getAsLong() - beginNanos;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return null;
  }

  private FaultEvent pause(Fault fault, int node) {
    long term = cluster.term(node);
    cluster.pause(node);
    if (fault.isPaced()) { // Its clients wait for it, so they make no progress meanwhile.
      cluster.awaitLeaderAfter(term);
    }
    hold(fault);
    cluster.resume(node);
    return over(fault, names(List.of(node)), null);
  }

  private FaultEvent fill(Fault fault, int node) {
    Path directory = cluster.directory(node);
    disks.fill(directory);
    hold(fault);
    disks.free(directory);
    String name = names(List.of(node));
    Integer code = cluster.exitCode(node);
    if (code != null) {
      // The node stopped because its disk was full. An operator would free space and restart it.
      cluster.launch(node);
      name += ", which ended with " + code;
    }
    return over(fault, name, null);
  }

  // ---- Members and settings ----

  private FaultEvent transfer(Fault fault, int node) {
    cluster.transferTo(node);
    return over(fault, names(List.of(node)), null);
  }

  private FaultEvent replace(Fault fault, int leaving) {
    int node = cluster.startJoining();
    Unchecked.run(
        () ->
            proxy.listen(node, cluster.address(node).peerPort(), cluster.layout().peerPort(node)));
    members.join(node);
    members.leave(leaving);
    return over(fault, names(List.of(leaving)) + " by " + names(List.of(node)), null);
  }

  private FaultEvent forget(Fault fault) {
    String what = past.forget(fault.pick());
    hold(fault);
    past.remember(fault.pick());
    return over(fault, what, null);
  }

  // ---- Links ----

  private FaultEvent disturb(Fault fault, int leader) {
    String target = setLinks(fault, leader);
    hold(fault);
    heal();
    return over(fault, target, null);
  }

  /** The node resumes before the links do, so it hears from its clients before its peers. */
  private FaultEvent disturbAndPause(Fault fault, int leader, int paused) {
    String target = setLinks(fault, leader);
    LockSupport.parkNanos(OVERLAP_NANOS);
    cluster.pause(paused);
    hold(fault);
    cluster.resume(paused);
    LockSupport.parkNanos(OVERLAP_NANOS);
    heal();
    return over(fault, paused == leader ? target : names(List.of(leader, paused)), null);
  }

  /**
   * The leader's clients write just before its pause, and only read during it. The followers store
   * those writes, but their replies reach the leader only after the reads. The planned time begins
   * when another node leads, so that the reads have newer writes to miss.
   */
  private FaultEvent pauseWithReaders(Fault fault, int leader) {
    MemberAddress address = cluster.address(leader);
    long term = cluster.term(leader);
    frozen.allow(address, Traffic.READS);
    LockSupport.parkNanos(OVERLAP_NANOS);
    String target = setLinks(fault, leader);
    frozen.allow(address, Traffic.ONE_WRITE);
    LockSupport.parkNanos(OVERLAP_NANOS);
    frozen.allow(address, Traffic.READS);
    LockSupport.parkNanos(OVERLAP_NANOS / 4);

    cluster.pause(leader);
    beginNanos = clock.getAsLong();
    boolean canElect = cluster.members().size() > 2;
    Long electionNanos = canElect ? awaitElection(term, MAX_ELECTION_MILLIS) : null;
    holdUntil(fault.holdMillis() + TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - beginNanos));
    cluster.resume(leader);

    LockSupport.parkNanos(OVERLAP_NANOS);
    heal();
    LockSupport.parkNanos(OVERLAP_NANOS);
    frozen.allow(address, Traffic.ANY);
    return over(fault, target, electionNanos);
  }

  private void heal() {
    isolatedSinceNanos = Long.MAX_VALUE;
    proxy.heal();
  }

  private String setLinks(Fault fault, int leader) {
    List<Integer> others = new ArrayList<>(cluster.members());
    others.remove((Integer) leader);
    List<Integer> shuffled = new ArrayList<>(cluster.members());
    Collections.shuffle(shuffled, new Random(fault.pick()));
    switch (fault.form()) {
      case ISOLATE_LEADER, PAUSE_IN_PARTITION -> {
        cut(List.of(leader), others);
        isolatedSinceNanos = clock.getAsLong();
      }
      case SPLIT -> {
        int minority = (shuffled.size() - 1) / 2;
        cut(shuffled.subList(0, minority), shuffled.subList(minority, shuffled.size()));
        return names(shuffled.subList(0, minority));
      }
      case MUTE_LEADER -> others.forEach(other -> proxy.set(leader, other, LinkCondition.CUT));
      case DEAFEN_LEADER -> others.forEach(other -> proxy.set(other, leader, LinkCondition.CUT));
      case BRIDGE -> {
        int half = (shuffled.size() - 1) / 2;
        List<Integer> left = shuffled.subList(1, 1 + half);
        List<Integer> right = shuffled.subList(1 + half, shuffled.size());
        cut(left, right);
        return names(left) + " | " + names(right) + " through " + shuffled.get(0);
      }
      case SLOW_LINKS -> {
        setAll(
            cluster.members(),
            cluster.members(),
            LinkCondition.slow(SLOW_MIN_MILLIS, SLOW_MAX_MILLIS));
        return "all";
      }
      case JITTER -> {
        setAll(cluster.members(), cluster.members(), LinkCondition.slow(0, JITTER_MAX_MILLIS));
        return "all";
      }
      case SLOW_LEADER -> {
        setAll(List.of(leader), others, LinkCondition.slow(SLOW_MIN_MILLIS, JITTER_MAX_MILLIS));
        setAll(others, List.of(leader), LinkCondition.slow(SLOW_MIN_MILLIS, JITTER_MAX_MILLIS));
      }
      case CLOG_LEADER -> setAll(List.of(leader), others, LinkCondition.CLOGGED);
      case CLOG_REPLIES, PAUSE_UNANSWERED, PAUSE_WITH_READERS ->
          setAll(others, List.of(leader), LinkCondition.CLOGGED);
      case CLOG_PAIR -> {
        proxy.set(shuffled.get(0), shuffled.get(1), LinkCondition.CLOGGED);
        return shuffled.get(0) + " to " + shuffled.get(1);
      }
      default -> throw new AssertionError(fault);
    }
    return names(List.of(leader));
  }

  private void cut(List<Integer> left, List<Integer> right) {
    setAll(left, right, LinkCondition.CUT);
    setAll(right, left, LinkCondition.CUT);
  }

  private void setAll(List<Integer> from, List<Integer> to, LinkCondition link) {
    for (int sender : from) {
      for (int receiver : to) {
        if (sender != receiver) {
          proxy.set(sender, receiver, link);
        }
      }
    }
  }

  // ---- Time ----

  private boolean hasLasted(long millis) {
    return clock.getAsLong() - beginNanos >= TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void hold(Fault fault) {
    holdUntil(fault.holdMillis());
  }

  private void holdUntil(long millisSinceBegin) {
    while (!hasLasted(millisSinceBegin)) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private FaultEvent over(Fault fault, String target, @Nullable Long electionNanos) {
    return new FaultEvent(
        fault.form(), target, beginNanos, clock.getAsLong(), isAlone, electionNanos);
  }

  private static String names(List<Integer> nodes) {
    return String.join(", ", nodes.stream().map(node -> "node " + node).toList());
  }
}
