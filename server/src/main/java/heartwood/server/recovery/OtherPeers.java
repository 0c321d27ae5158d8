package heartwood.server.recovery;

import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.founding.Answer;
import heartwood.server.founding.Probe;
import heartwood.server.net.probe.ProbeClient;
import heartwood.server.net.tls.ProbeTls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asks the other nodes of {@code cluster-peers} before an unattended recovery or restore, which
 * must not found a cluster beside one that runs. Confined to one thread.
 */
public final class OtherPeers {
  private static final int PAUSE_MILLIS = 500;

  /** The peers that have data, and those that did not answer, each with its reason. */
  private record Survey(List<String> running, List<String> missing) {}

  private final List<PeerAddress> peers;
  private final ProbeTls tls;
  private final Consumer<String> onWait;
  private String lastReason = "";

  /**
   * @param onWait gets a sentence whenever the reason for a wait changes
   */
  public OtherPeers(ServerConfig config, Consumer<String> onWait) {
    PeerAddress own = ListenAddress.ownPeer(config);
    peers =
        config.get(Directives.CLUSTER_PEERS).stream().filter(peer -> !peer.equals(own)).toList();
    tls = new ProbeTls(config);
    this.onWait = onWait;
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

  /** An outdated DNS record may lead to another node, whose answer says nothing about this peer. */
  private Survey survey() throws InterruptedException {
    Survey survey = new Survey(new ArrayList<>(), new ArrayList<>());
    ProbeClient.ask(peers, new Probe.Survey(Directives.AUTO), tls)
        .forEach(
            (peer, answer) -> {
              if (answer instanceof Answer.Running node && node.address().peer().equals(peer)) {
                survey.running().add(peer.toString());
              } else if (answer instanceof Answer.Failed failed) {
                survey.missing().add(peer + " (" + failed.reason() + ")");
              } else if (!(answer instanceof Answer.Empty node
                  && node.self().address().peer().equals(peer))) {
                survey.missing().add(peer + " (another node answers)");
              }
            });
    return survey;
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
