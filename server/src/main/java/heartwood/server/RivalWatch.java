package heartwood.server;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.admin.status.Downtime;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.cluster.founding.Rivals;
import heartwood.server.cluster.founding.Side;
import heartwood.server.cluster.founding.Split;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.net.probe.ProbeClient;
import heartwood.server.net.tls.ProbeTls;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.StandingWarnings;
import heartwood.server.threads.Daemons;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rounds of {@link Rivals} in a server: one or two at the start, and then one a second
 * while a member or peer is missing. It opens the client ports, and keeps the warnings current.
 * Thread-safe. Only one round runs at a time.
 */
final class RivalWatch {
  private static final Logger logger = LoggerFactory.getLogger(RivalWatch.class);
  private static final String POSSIBLE_RIVAL = "PossibleRival";
  private static final Probe SURVEY = new Probe.Survey(Directives.AUTO);
  private static final long REMINDER_MILLIS = 30_000;

  private final NodeCore core;
  private final Runnable openClientPorts;
  private final Rivals rivals = new Rivals();
  private final ExecutorService asker = Daemons.worker("rivals", 5);
  private final AtomicBoolean isAsking = new AtomicBoolean();

  /**
   * The timestamp of the last entry before Raft starts. A later one would be misleading, because a
   * cluster without clients still logs entries, such as expiries.
   */
  private final long lastWriteAtStartMillis;

  private volatile boolean isServing;
  private volatile boolean hasWarning;

  // Guarded by this.
  private boolean isClosed;
  private String loggedRemedy = "";
  private long loggedMillis;

  /**
   * @param openClientPorts runs at most once, and not after {@link #close}
   */
  RivalWatch(NodeCore core, Runnable openClientPorts) {
    this.core = core;
    this.openClientPorts = openClientPorts;
    lastWriteAtStartMillis =
        Math.max(core.data.store().applied().stamp(), Downtime.lastStampMillis(core.data.log()));
  }

  /** What this node reports about its cluster. Reads the log's file. */
  Side side() {
    Map<Integer, Long> incarnations = new HashMap<>();
    if (ListenAddress.hasPeers(core.config.current())) {
      incarnations.put(core.self.id().number(), core.data.identity().incarnation());
      for (NodeId id : core.otherMembers()) {
        core.data.log().peerIncarnation(id).ifPresent(met -> incarnations.put(id.number(), met));
      }
    }
    return side(incarnations);
  }

  private Side side(Map<Integer, Long> incarnations) {
    Configuration configuration = core.node.status().configuration();
    List<PeerAddress> members = new ArrayList<>();
    List<PeerAddress> voters = new ArrayList<>();
    List<PeerAddress> linked = new ArrayList<>();
    for (Member listed : configuration.members()) {
      NodeId id = listed.id();
      // A copy that runs elsewhere still lists itself at the address of its source.
      PeerAddress address = MemberAddress.of(id.equals(core.self.id()) ? core.self : listed).peer();
      members.add(address);
      // A joint configuration needs a majority of these. One of all its voters would prove nothing.
      if (configuration.voters().contains(id)) {
        voters.add(address);
      }
      if (!id.equals(core.self.id()) && core.contacts.isConnected(id)) {
        linked.add(address);
      }
    }
    linked.add(MemberAddress.of(core.self).peer());
    ReplicatedKeyspace state = core.engine.state();
    return new Side(
        members,
        voters,
        core.config.get(Directives.CLUSTER_PEERS),
        linked,
        incarnations,
        isServing,
        Math.max(lastWriteAtStartMillis, isServing ? state.applied().present().stampMillis() : 0),
        state.statistics().sizes().stream().mapToLong(size -> size.keys()).sum(),
        core.data.directory().toString());
  }

  private List<PeerAddress> toAsk() {
    return Rivals.toAsk(own(side(Map.of())));
  }

  private Answer.Running own(Side side) {
    return new Answer.Running(
        core.data.identity().clusterId(), MemberAddress.of(core.self), 0, false, side);
  }

  /**
   * Runs the first rounds, after the peer port has opened. Returns whether the client ports are
   * open.
   */
  boolean start() {
    try {
      if (onAnswers(ProbeClient.askBriefly(toAsk(), SURVEY, tls()))) {
        logger.info("start waits for a silent peer whose port is open node={}", core.self.id());
        onAnswers(ProbeClient.ask(toAsk(), SURVEY, tls()));
      }
      return isServing;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("the node was interrupted while it asked its peers", e);
    }
  }

  /** Called once a second. Does not block. */
  void tick() {
    if (core.self.peerPort() != 0
        && !core.network.faults().isCut()
        && (hasWarning || !toAsk().isEmpty())
        && !isAsking.getAndSet(true)) {
      try {
        asker.execute(this::runRound);
      } catch (RejectedExecutionException e) {
        logger.debug("no further round, because the node stops");
      }
    }
  }

  private void runRound() {
    try {
      onAnswers(ProbeClient.ask(toAsk(), SURVEY, tls()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (UncheckedIOException e) { // A client port was taken during the wait.
      core.onStateFailure(e);
    } finally {
      isAsking.set(false);
    }
  }

  private ProbeTls tls() {
    return new ProbeTls(core.config.current());
  }

  /**
   * Opens the client ports if the answers allow it, and updates the warnings. Returns whether a
   * round with a longer timeout must follow.
   */
  private synchronized boolean onAnswers(Map<PeerAddress, Answer> answers) {
    if (isClosed) {
      return false;
    }
    long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    Rivals.Verdict verdict = rivals.onRound(own(side()), answers, nowMillis);
    if (verdict.mayServe() && !isServing) {
      isServing = true;
      openClientPorts.run();
    }
    hasWarning =
        verdict.split() != null
            || !verdict.doubtful().isEmpty()
            || !verdict.foreignVoters().isEmpty();
    report(verdict.split(), nowMillis);
    warnOf(
        verdict.doubtful(),
        POSSIBLE_RIVAL,
        "Another cluster with this name runs an older release on %s. Both may accept writes.",
        "If the same clients can reach both clusters, stop one. Otherwise remove those addresses from this cluster's members and cluster-peers.");
    warnOf(
        verdict.foreignVoters(),
        Warning.FOREIGN_VOTER,
        "Another cluster answers at the address of a voter: %s. Both may accept writes.",
        "If a recovery or a restore has founded one from the other, stop all nodes of the one that you give up. If the address was only reused, remove that voter with RAFT REMOVE.");
    return verdict.needsLongerRound();
  }

  private void report(@Nullable Split split, long nowMillis) {
    StandingWarnings warnings = core.data.warnings();
    if (split == null) {
      if (!loggedRemedy.isEmpty()) {
        logger.info("rival cluster is gone node={}", core.self.id());
      }
      loggedRemedy = "";
      warnings.remove(Warning.RIVAL_CLUSTER);
      return;
    }
    String remedy =
        split.remedy()
            + (isServing ? "" : " If a node still holds its clients back after that, restart it.");
    // The text changes with each write. The reminder keeps the steps near the end of the log.
    boolean isLogged = !remedy.equals(loggedRemedy) || nowMillis - loggedMillis >= REMINDER_MILLIS;
    warnings.put(
        new Warning(Warning.RIVAL_CLUSTER, Severity.CRITICAL, null, split.text(), remedy),
        isLogged);
    if (isLogged) {
      loggedRemedy = remedy;
      loggedMillis = nowMillis;
    }
  }

  /**
   * @param text has a %s for the nodes. If {@code nodes} is empty, the warning is removed
   */
  private void warnOf(List<PeerAddress> nodes, String name, String text, String remedy) {
    if (nodes.isEmpty()) {
      core.data.warnings().remove(name);
      return;
    }
    String names = nodes.stream().map(PeerAddress::toString).collect(Collectors.joining(" and "));
    core.data.warnings().put(name, Severity.WARNING, text.replace("%s", names), remedy);
  }

  /** Stops the rounds, so that no port opens afterwards. Probes in flight end by their timeouts. */
  synchronized void close() {
    isClosed = true;
    asker.shutdownNow();
  }
}
