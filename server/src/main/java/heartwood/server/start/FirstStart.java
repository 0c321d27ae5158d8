package heartwood.server.start;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.server.admin.http.WaitingAdminServer;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.cluster.founding.Founding;
import heartwood.server.cluster.founding.FoundingRecord.Founder;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.cluster.founding.Step;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.FoundingFile;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.recovery.SelfRepair;
import heartwood.server.net.probe.ProbeClient;
import heartwood.server.net.probe.ProbeListener;
import heartwood.server.net.tls.ProbeTls;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the peers before a node creates its data. With {@code cluster-peers} it runs the rounds of
 * {@link Founding}. Confined to the starting thread, except for its volatile fields.
 */
public final class FirstStart {
  private static final Logger logger = LoggerFactory.getLogger(FirstStart.class);

  private static final int PAUSE_MILLIS = 200;
  private static final int MAX_PAUSE_MILLIS = 10_000;
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Place(NodeIdentity identity, Configuration configuration) {}

  private final SecureRandom random = new SecureRandom();
  private final Founding founding;
  private final List<PeerAddress> others;
  private final FoundingFile file;
  private final ProbeTls tls;
  private final WaitAdvice advice;

  /** The listener answers with it. Invariant: its records are durable. */
  private volatile Answer.Empty state;

  /** The admin port answers with it. */
  private volatile String loggedReason = "it is asking its peers";

  private long loggedNanos;
  private int pauseMillis = PAUSE_MILLIS;

  private FirstStart(ServerConfig config, MemberAddress address) {
    List<PeerAddress> peers = config.get(Directives.CLUSTER_PEERS);
    founding = new Founding(peers, ClusterIds.expected(config));
    others = peers.stream().filter(peer -> !peer.equals(address.peer())).toList();
    tls = new ProbeTls(config);
    advice = new WaitAdvice(NodeData.directoryOf(config));
    file = new FoundingFile(NodeData.directoryOf(config));
    Answer.Empty stored = file.read();
    long incarnation =
        stored == null ? random.nextLong() & Long.MAX_VALUE : stored.self().incarnation();
    state =
        new Answer.Empty(
            NodeData.clusterId(config.get(Directives.CLUSTER_ID)),
            new Founder(address, incarnation),
            stored == null ? List.of() : stored.prepared());
  }

  /**
   * Creates the data of a node whose directory has none. With {@code cluster-peers} it blocks until
   * the node has a place in a cluster, or until its data appears, as after a late mount.
   *
   * @throws CannotStartException if the node must not start, or the thread is interrupted
   */
  public static NodeData createData(ServerConfig config) {
    try {
      if (ListenAddress.hasPeers(config)) {
        Place place = awaitPlace(config);
        return place == null
            ? SelfRepair.open(config, new LeaderSearch(config))
            : NodeData.create(config, place.identity(), place.configuration());
      }
      if (config.get(Directives.CLUSTER_BOOTSTRAP) && !config.get(Directives.CLUSTER_JOIN)) {
        requireNewNumber(config);
      }
      return NodeData.open(config);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CannotStartException("the node was interrupted while it waited for its peers", e);
    }
  }

  /**
   * A member that has met this number has met another directory, because this one is empty. A
   * majority of such nodes would found an empty cluster beside that member.
   */
  private static void requireNewNumber(ServerConfig config) throws InterruptedException {
    int number = config.get(Directives.NODE_ID);
    long clusterId = NodeData.clusterId(config.get(Directives.CLUSTER_ID));
    List<PeerAddress> others =
        config.get(Directives.CLUSTER_MEMBERS).stream()
            .filter(member -> member.id() != number && member.peerPort() != 0)
            .map(MemberAddress::peer)
            .toList();
    for (Map.Entry<PeerAddress, Answer> each :
        ProbeClient.ask(others, new Probe.Survey(number), new ProbeTls(config)).entrySet()) {
      if (each.getValue() instanceof Answer.Running peer
          && ClusterIds.haveSameName(peer.clusterId(), clusterId)
          && peer.hasMetNumber()) {
        throw new CannotStartException(
            String.format(
                "cluster-bootstrap: dir %s is empty, but the member at %s knew node %d with other"
                    + " data. If dir is right, this node has lost its disk and its votes. Run RAFT"
                    + " REMOVE %d, and add the node again with a new node-id and cluster-join yes."
                    + " If a majority of the cluster is lost, see heartwood recover.",
                NodeData.directoryOf(config), each.getKey(), number, number));
      }
    }
  }

  /** Returns null if the directory has data now. */
  private static @Nullable Place awaitPlace(ServerConfig config) throws InterruptedException {
    MemberAddress own = Objects.requireNonNull(ListenAddress.own(config));
    int mappedPort = config.get(Directives.CLUSTER_PORT);
    int port = mappedPort == 0 ? own.peerPort() : mappedPort;
    try {
      FirstStart start = new FirstStart(config, own);
      ProbeListener listener = ProbeListener.open(own.host(), port, start.tls, () -> start.state);
      try (listener) {
        WaitingAdminServer admin = WaitingAdminServer.open(config, () -> start.loggedReason);
        try (admin) {
          return start.runRounds(config);
        }
      }
    } catch (IOException e) {
      throw new CannotStartException(
          "peer port " + port + " on " + own.host() + " cannot be bound: " + FileFault.describe(e),
          e);
    } catch (UncheckedIOException e) {
      throw new CannotStartException(
          "dir " + NodeData.directoryOf(config) + ": " + FileFault.describe(e), e);
    }
  }

  private @Nullable Place runRounds(ServerConfig config) throws InterruptedException {
    while (true) {
      Map<PeerAddress, Answer> answers =
          ProbeClient.ask(others, new Probe.Survey(Directives.AUTO), tls);
      if (NodeData.exists(config)) {
        return null;
      }
      // Release 0.1.0 logs a warning for each probe, so such a peer is asked less and less often.
      pauseMillis =
          answers.containsValue(ProbeClient.NOT_UNDERSTOOD)
              ? Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis)
              : PAUSE_MILLIS;
      Step step = founding.decide(state, answers, random.nextLong());
      String objection = step instanceof Step.Prepare ? advice.againstFounding() : null;
      if (objection == null) {
        objection = whyTooLate(config, answers.values());
      }
      if (objection != null) {
        pause(objection);
      } else if (step instanceof Step.Prepare prepare) {
        file.write(prepare.state());
        state = prepare.state();
      } else if (step instanceof Step.Activate activate) {
        logger.info("founding a new cluster node={}", activate.identity().nodeId());
        return new Place(activate.identity(), activate.configuration());
      } else if (step instanceof Step.Join join) {
        Answer answer =
            ProbeClient.ask(List.of(join.leader()), join.request(), tls).get(join.leader());
        if (answer instanceof Answer.Admitted) {
          logger.info(
              "joining the cluster node={} leader={}", join.identity().nodeId(), join.leader());
          return new Place(join.identity(), Configuration.NONE);
        }
        String reason = answer instanceof Answer.Failed failed ? failed.reason() : "it has no data";
        pause("the leader at " + join.leader() + " has not added this node: " + reason);
      } else if (step instanceof Step.Wait wait) {
        pause(advice.of(wait));
      } else {
        throw new AssertionError(step);
      }
    }
  }

  /**
   * Null unless all nodes are empty after {@code cluster-found-before}. A peer that does not answer
   * may have the data, and {@code cluster-expect-id} has its own advice.
   */
  private static @Nullable String whyTooLate(ServerConfig config, Collection<Answer> answers) {
    Instant deadline = config.get(Directives.CLUSTER_FOUND_BEFORE);
    Instant now = Instant.now();
    boolean isTooLate =
        !now.isBefore(deadline)
            && answers.stream().allMatch(Answer.Empty.class::isInstance)
            && ClusterIds.expected(config).isEmpty();
    return isTooLate ? WaitAdvice.afterDeadline(deadline, now) : null;
  }

  /** A short wait is normal, so only a reason that lasts is a warning. */
  private void pause(String reason) throws InterruptedException {
    if (!reason.equals(loggedReason)) {
      logger.info("waiting to found or join a cluster reason=\"{}\"", reason);
      loggedReason = reason;
      loggedNanos = System.nanoTime();
    } else if (System.nanoTime() - loggedNanos >= REMINDER_NANOS) {
      logger.warn("still waiting to found or join a cluster reason=\"{}\"", reason);
      loggedNanos = System.nanoTime();
    }
    Thread.sleep(pauseMillis);
  }
}
