package heartwood.server.cluster.founding;

import static java.util.Objects.requireNonNull;

import heartwood.server.cluster.founding.Answer.Running;
import heartwood.server.config.Deployment;
import heartwood.server.config.PeerAddress;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Describes two {@link Rivals} to the operator, with the steps to keep either one. Cluster A is the
 * one with the lowest address, so that the nodes of both use the same letters. Immutable.
 */
public final class Split {
  private record Cluster(long id, Side side, List<PeerAddress> nodes, String state) {}

  private final Cluster first;
  private final Cluster second;

  /**
   * Each list has the nodes of one cluster that have answered, and begins with one that has a side.
   */
  Split(List<Running> ours, List<Running> theirs) {
    Cluster own = cluster(ours, theirs);
    Cluster rival = cluster(theirs, ours);
    boolean isOwnFirst = names(own).compareTo(names(rival)) < 0;
    first = isOwnFirst ? own : rival;
    second = isOwnFirst ? rival : own;
  }

  /** A silent address that is a member of both is left out, because either may own its data. */
  private static Cluster cluster(List<Running> answers, List<Running> others) {
    Side side = requireNonNull(answers.get(0).side());
    Set<PeerAddress> nodes = new TreeSet<>(Comparator.comparing(PeerAddress::toString));
    nodes.addAll(side.members());
    requireNonNull(others.get(0).side()).members().forEach(nodes::remove);
    nodes.addAll(side.linked());
    others.forEach(other -> nodes.remove(other.address().peer()));
    answers.forEach(node -> nodes.add(node.address().peer()));
    return new Cluster(
        answers.get(0).clusterId(), side, List.copyOf(nodes), state(answers, others));
  }

  private static String state(List<Running> answers, List<Running> others) {
    if (!mayHaveMajority(answers, others)) {
      return "has lost its majority";
    }
    return answers.stream().anyMatch(Running::isServing)
        ? "accepts clients"
        : "holds its clients back";
  }

  /**
   * Whether a cluster may have a majority without the addresses at which the other one has a node
   * that answers or is linked. One node's list of voters may be stale, so any answer is enough. A
   * link outlives a change of DNS, so both clusters may have a node at one address.
   */
  static boolean mayHaveMajority(List<Running> answers, List<Running> others) {
    Set<PeerAddress> taken = new HashSet<>(requireNonNull(others.get(0).side()).linked());
    others.forEach(other -> taken.add(other.address().peer()));
    for (Running node : answers) {
      Side side = node.side();
      taken.remove(node.address().peer());
      taken.removeAll(side == null ? List.of() : side.linked());
    }
    return answers.stream()
        .map(Running::side)
        .anyMatch(side -> side == null || side.mayHaveMajorityWithout(taken));
  }

  public String text() {
    return "Two clusters claim the same nodes. "
        + describe("A", first)
        + " "
        + describe("B", second);
  }

  public String remedy() {
    return keep("A", first, second)
        + " "
        + keep("B", second, first)
        + " The cluster that you keep does not get the other's writes. Those stay in the old files, until you delete them or run heartwood erase.";
  }

  private static String describe(String letter, Cluster cluster) {
    long millis = cluster.side().lastWriteMillis();
    return "Cluster %s on %s %s (keys: %s, last write: %s, id: %s)."
        .formatted(
            letter,
            names(cluster),
            cluster.state(),
            cluster.side().keyCount(),
            millis == 0 ? "none" : Instant.ofEpochSecond(millis / 1000),
            ClusterIds.text(cluster.id()));
  }

  private static String keep(String letter, Cluster kept, Cluster dropped) {
    boolean isOne = dropped.nodes().size() == 1;
    String steps =
        "To keep cluster %s, stop %s, %s, and "
            .formatted(letter, names(dropped), emptying(dropped));
    if (!kept.side().mayHaveMajorityWithout(dropped.nodes())) {
      return steps
          + "stop cluster %s too, because it has lost its majority. Then run heartwood recover --new-cluster-id NEW-NAME with the settings of %s, and follow its steps."
              .formatted(letter, kept.nodes().size() == 1 ? names(kept) : "one of its nodes");
    }
    if (!kept.side().peers().containsAll(dropped.nodes())) {
      return steps + "add " + (isOne ? "it as a new member." : "them as new members.");
    }
    return steps
        + (isOne ? "start it again" : "start them again")
        + (ClusterIds.haveSameName(kept.id(), dropped.id())
            ? "."
            : ", with the cluster-id of cluster " + letter + ".");
  }

  private static String emptying(Cluster dropped) {
    if (dropped.side().peers().size() < 2) {
      return "move the data away";
    }
    return "run heartwood restore --replace --from-peers "
        + (Deployment.CURRENT == Deployment.IMAGE
            ? "--dir " + dropped.side().directory()
            : "--config NODE.conf")
        + (dropped.nodes().size() == 1 ? " on it" : " on each");
  }

  private static String names(Cluster cluster) {
    return cluster.nodes().stream().map(PeerAddress::toString).collect(Collectors.joining(" and "));
  }
}
