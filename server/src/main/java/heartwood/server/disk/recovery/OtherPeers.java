package heartwood.server.disk.recovery;

import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.cluster.founding.Rivals;
import heartwood.server.cluster.founding.Side;
import heartwood.server.cluster.founding.Split;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.net.probe.ProbeClient;
import heartwood.server.net.tls.ProbeTls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other nodes of {@code cluster-peers} before a recovery or restore, which should not
 * found a cluster beside one that runs. Confined to one thread.
 */
public final class OtherPeers {
  private static final int PAUSE_MILLIS = 500;

  /**
   * The peers that have data, and those that did not answer, each with its reason.
   *
   * @param related the peers that may belong to this cluster: they run, or accept connections
   *     without answering
   */
  private record Survey(List<String> running, List<String> missing, List<String> related) {}

  private final List<PeerAddress> peers;
  private final @Nullable PeerAddress own;
  private final long nameId;
  private final ProbeTls tls;
  private final Consumer<String> onWait;
  private String lastReason = "";

  /**
   * @param onWait gets a sentence whenever the reason for a wait changes
   */
  public OtherPeers(ServerConfig config, Consumer<String> onWait) {
    this(config, List.of(), onWait);
  }

  /**
   * @param members further nodes to ask, which the settings may not name
   */
  public OtherPeers(ServerConfig config, List<PeerAddress> members, Consumer<String> onWait) {
    own = ListenAddress.ownPeer(config);
    nameId = NodeData.clusterId(config.get(Directives.CLUSTER_ID));
    peers =
        Stream.concat(config.get(Directives.CLUSTER_PEERS).stream(), members.stream())
            .distinct()
            .filter(peer -> !peer.equals(own))
            .toList();
    tls = new ProbeTls(config);
    this.onWait = onWait;
  }

  /**
   * The peers that may run with data of this cluster now. That includes one that is paused, or
   * refuses our TLS settings. Asks once.
   */
  public List<String> running() throws InterruptedException {
    return survey().related();
  }

  /** For a tool that founds a cluster anyway, as in a drill. Empty if no peer runs with data. */
  public Optional<String> warning() throws InterruptedException {
    List<String> running = running();
    return running.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Warning: other nodes run with data: "
                + String.join(", ", running)
                + ". This node will belong to a new cluster, which they cannot join. If it replaces theirs, stop them and give them empty directories before you start it.");
  }

  /**
   * The second cluster that the running node with these settings has found beside its own, or null.
   * This needs none of its client ports, which may be closed.
   */
  public static @Nullable Split splitOf(ServerConfig config) throws InterruptedException {
    PeerAddress self = ListenAddress.ownPeer(config);
    Probe survey = new Probe.Survey(Directives.AUTO);
    ProbeTls tls = new ProbeTls(config);
    if (self != null
        && ProbeClient.ask(List.of(self), survey, tls).get(self) instanceof Answer.Running own
        && own.side() != null) {
      return new Rivals().onRound(own, ProbeClient.ask(Rivals.toAsk(own), survey, tls), 0).split();
    }
    return null;
  }

  /** Returns the peers that have data. Blocks until there is one, or all have answered. */
  public List<String> awaitThoseWithData() throws InterruptedException {
    Survey survey = survey();
    while (survey.running().isEmpty() && !survey.missing().isEmpty()) {
      pause("Waiting for every peer to say whether it has data. Missing: ", survey.missing());
      survey = survey();
    }
    return survey.running();
  }

  /** Blocks while a peer runs with data. One that does not answer may be lost for good. */
  public void awaitStopped() throws InterruptedException {
    for (Survey survey = survey(); !survey.running().isEmpty(); survey = survey()) {
      pause("Waiting for the nodes that run with data to stop: ", survey.running());
    }
  }

  /**
   * Asks all peers. An outdated DNS record may lead to another node, whose answer says nothing
   * about this peer.
   */
  private Survey survey() throws InterruptedException {
    Survey survey = new Survey(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    ProbeClient.ask(peers, new Probe.Survey(Directives.AUTO), tls)
        .forEach(
            (peer, answer) -> {
              if (answer instanceof Answer.Running node && node.address().peer().equals(peer)) {
                survey.running().add(peer.toString());
                if (!isUnrelated(node)) {
                  survey.related().add(peer.toString());
                }
              } else if (answer instanceof Answer.Failed failed) {
                survey.missing().add(peer + " (" + failed.reason() + ")");
                if (failed.port() == Answer.Failed.Port.OPEN) {
                  survey.related().add(peer.toString());
                }
              } else if (!(answer instanceof Answer.Empty node
                  && node.self().address().peer().equals(peer))) {
                survey.missing().add(peer + " (another node answers)");
              }
            });
    return survey;
  }

  /** Whether a cluster of another name shares only this one address with ours. */
  private boolean isUnrelated(Answer.Running node) {
    Side side = node.side();
    List<PeerAddress> ours =
        Stream.concat(peers.stream(), Stream.ofNullable(own))
            .filter(peer -> !peer.equals(node.address().peer()))
            .toList();
    return side != null
        && !ClusterIds.haveSameName(node.clusterId(), nameId)
        && !ours.isEmpty()
        && Collections.disjoint(side.claimed(), ours);
  }

  private void pause(String sentence, List<String> names) throws InterruptedException {
    String reason = sentence + String.join(", ", names);
    if (!reason.equals(lastReason)) {
      onWait.accept(reason);
      lastReason = reason;
    }
    Thread.sleep(PAUSE_MILLIS);
  }
}
