package heartwood.tools.init;

import heartwood.server.cluster.founding.Answer;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TextFile;
import heartwood.tools.certs.CertificateAuthority;
import heartwood.tools.certs.ClusterCertificates;
import heartwood.tools.client.ClusterDir;
import heartwood.tools.client.ConnectOptions;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One change of a cluster that init has written. New files are drafted and checked first, then the
 * running cluster changes, and then the folder. Confined to the main thread.
 */
final class ClusterChange {
  private final Path directory;
  private final List<Path> nodes;
  private final ClusterCertificates certificates;
  private final Supplier<RunningCluster> connection;
  private final Instant until;
  private final InitReport report;

  ClusterChange(ClusterDir cluster, ConnectOptions login, Instant until, InitReport report) {
    this.directory = cluster.path();
    this.nodes = new ArrayList<>(cluster.nodeFolders());
    this.certificates = new ClusterCertificates(cluster);
    this.connection =
        () ->
            new RunningCluster(
                cluster.nodes().stream().map(node -> cluster.connection(node, login)).toList());
    this.until = until;
    this.report = report;
  }

  /** Voters join by themselves, so this needs no running cluster, and changes no file. */
  void addVoters(List<String> hosts) throws IOException {
    requireNew(hosts);
    List<PeerAddress> peers = Hosts.peers(peers(), hosts, peerPort());
    try (Draft draft = new Draft(directory)) {
      model().writeVoters(draft.path(), hosts, peers, authority(), until);
      draft.publish();
    }
    report.written(hosts);
    report.newPeers(peers, "the files of the earlier voters, here and on their machines");
  }

  void addLearner(String host) throws IOException, InterruptedException {
    requireNew(List.of(host));
    try (RunningCluster cluster = connection.get();
        Draft draft = new Draft(directory)) {
      requireNoMember(cluster, host);
      cluster.addLearner(draftLearner(host, draft));
      draft.publish();
    }
    report.written(List.of(host));
    report.learnerAdded();
  }

  /** Replaces a dead member. It leaves first: beside it, a new voter would raise the majority. */
  void replace(String dead, String host) throws IOException, InterruptedException {
    boolean isSameHost = Hosts.canonical(host).equals(dead);
    if (!isSameHost) {
      requireNew(List.of(host));
    }
    boolean isLearner = folderOf(dead).filter(folder -> peersOf(folder).isEmpty()).isPresent();
    List<PeerAddress> peers =
        isLearner ? peers() : Hosts.peers(peersWithout(dead), List.of(host), peerPort());
    try (RunningCluster cluster = connection.get();
        Draft draft = new Draft(directory)) {
      requireKnown(cluster, dead);
      if (cluster.isOnline(dead)) {
        throw Failure.failed(
            dead
                + " is online, so nothing was done. To move a running node, use --add, and then --remove.");
      }
      if (!isSameHost) {
        requireNoMember(cluster, host);
      }
      if (isLearner) {
        MemberAddress address = draftLearner(host, draft);
        takeOut(cluster, dead, peers);
        cluster.addLearner(address);
      } else {
        model().writeVoters(draft.path(), List.of(host), peers, authority(), until);
        takeOut(cluster, dead, peers);
      }
      draft.publish();
    }
    report.written(List.of(host));
  }

  void remove(String host) throws IOException {
    List<PeerAddress> peers = peersWithout(host);
    try (RunningCluster cluster = connection.get()) {
      requireKnown(cluster, host);
      takeOut(cluster, host, peers);
    }
  }

  /** The files come first, so that a second run finds the password, and completes the first. */
  void addArchiver() throws IOException {
    Path passwordFile = directory.resolve(ArchiverFolder.PASSWORD_FILE);
    try (RunningCluster cluster = connection.get();
        Draft draft = new Draft(directory)) {
      if (!Files.exists(passwordFile)) {
        if (cluster.hasUser(ArchiverFolder.USER)) {
          throw Failure.failed(
              "the cluster has a user archive already. To use it, put its password into "
                  + passwordFile
                  + ".");
        }
        draft.writeSecret(ArchiverFolder.PASSWORD_FILE, InitCommand.newSecret());
      }
      if (!Files.exists(directory.resolve(ArchiverFolder.NAME))) {
        ArchiverFolder.write(
            draft.path().resolve(ArchiverFolder.NAME),
            NodeFolder.config(newestVoter()),
            authority(),
            until);
      }
      draft.publish();
      String password = TextFile.secret(passwordFile);
      if (password.isEmpty()) {
        throw Failure.failed(passwordFile + " is empty");
      }
      String line = ArchiverFolder.userLine(password);
      cluster.setUser(line);
      for (Path node : nodes) {
        NodeFolder.putUser(node, ArchiverFolder.USER, line);
      }
    }
    report.archiver();
  }

  private MemberAddress draftLearner(String host, Draft draft)
      throws IOException, InterruptedException {
    ServerConfig voter = NodeFolder.config(newestVoter());
    Answer.Running leader = RunningCluster.survey(voter);
    MemberAddress address =
        new MemberAddress(
            leader.nextNumber(),
            Hosts.canonical(host),
            voter.get(Directives.PORT),
            voter.get(Directives.PROXY_PORT),
            peerPort(),
            voter.get(Directives.ADMIN_PORT));
    model()
        .writeLearner(draft.path().resolve(host), address, leader.clusterId(), authority(), until);
    return address;
  }

  /** The node's folder is kept, because it may hold data. */
  private void takeOut(RunningCluster cluster, String host, List<PeerAddress> peers)
      throws IOException {
    boolean havePeersChanged = !peers.equals(peers());
    report.removed(host, cluster.remove(host));
    Optional<Path> folder = folderOf(host);
    if (folder.isPresent()) {
      report.retired(Files.move(folder.get(), certificates.unusedInRetired(host, "")));
      nodes.remove(folder.get());
    }
    for (Path voter : voters()) {
      NodeFolder.setPeers(voter, peers);
    }
    ArchiverFolder.setNodes(
        directory.resolve(ArchiverFolder.NAME), NodeFolder.config(newestVoter()));
    if (havePeersChanged) {
      report.newPeers(peers, "the files on the other voters' machines");
    }
  }

  private void requireNew(List<String> hosts) {
    Stream<PeerAddress> learners =
        nodes.stream().filter(node -> peersOf(node).isEmpty()).map(NodeFolder::addressOf);
    Hosts.peers(Stream.concat(peers().stream(), learners).toList(), hosts, peerPort());
    InitCommand.requireAbsent(directory, hosts, "Move it away first.");
  }

  private static void requireNoMember(RunningCluster cluster, String host) {
    if (cluster.hasMemberAt(Hosts.canonical(host))) {
      throw Failure.failed(host + " is a member already. Take it out with --remove first.");
    }
  }

  private void requireKnown(RunningCluster cluster, String host) {
    if (folderOf(host).isEmpty()
        && peersWithout(host).equals(peers())
        && !cluster.hasMemberAt(host)) {
      throw Failure.usage(host + " is not a node of the cluster in " + directory);
    }
  }

  private NodeFolder model() throws IOException {
    List<String> own = nodes.stream().map(node -> NodeFolder.addressOf(node).host()).toList();
    return NodeFolder.read(
        newestVoter(),
        certificates.commonNames().stream().filter(name -> !own.contains(name)).toList());
  }

  private CertificateAuthority authority() {
    CertificateAuthority authority = CertificateAuthority.open(directory);
    authority.warnings(until).forEach(report::warning);
    return authority;
  }

  private Optional<Path> folderOf(String host) {
    return nodes.stream()
        .filter(node -> NodeFolder.addressOf(node).host().equals(host))
        .findFirst();
  }

  private List<Path> voters() {
    return nodes.stream().filter(node -> !peersOf(node).isEmpty()).toList();
  }

  /** The folder that was added last lists the most peers. */
  private Path newestVoter() {
    return voters().stream()
        .max(Comparator.comparing(folder -> peersOf(folder).size()))
        .orElseThrow(
            () -> Failure.failed("init needs the folder of an earlier voter in " + directory));
  }

  private List<PeerAddress> peers() {
    return peersOf(newestVoter());
  }

  private List<PeerAddress> peersWithout(String host) {
    if (voters().equals(folderOf(host).stream().toList())) {
      throw Failure.usage(host + " is the only voter in " + directory + ". Add another first.");
    }
    return peers().stream().filter(peer -> !peer.host().equals(host)).toList();
  }

  private int peerPort() {
    return peers().get(0).port();
  }

  private static List<PeerAddress> peersOf(Path folder) {
    return NodeFolder.config(folder).get(Directives.CLUSTER_PEERS);
  }
}
