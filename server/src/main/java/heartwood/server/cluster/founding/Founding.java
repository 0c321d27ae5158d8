package heartwood.server.cluster.founding;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.Answer.Empty;
import heartwood.server.cluster.founding.Answer.Failed;
import heartwood.server.cluster.founding.Answer.Running;
import heartwood.server.cluster.founding.FoundingRecord.Founder;
import heartwood.server.config.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Decides what a node with an empty directory does. The node works in rounds: it surveys all its
 * peers, and carries out one {@link Step}. A round must begin after the last step is done, and may
 * use only the answers to its own requests. Immutable.
 */
public final class Founding {
  /*
   * Founding has two phases. When all peers are empty, the first one prepares a record that names
   * each directory by its incarnation. The others see the record in its answers, and prepare it too.
   * When all have done so, the first one activates it. The others activate it when they see a peer
   * that runs as that cluster.
   *
   * Why one phase is not enough: the first peer activates a record, reports that, and loses its disk.
   * Its successor finds all peers empty and founds a second cluster, while they act on the report.
   *
   * Why two are enough: a record is activated only after each listed directory has prepared it. Such
   * a directory had no data then, and its predecessors at that address were gone. All its later
   * rounds ask these directories or their successors, so none of them can be the first to activate
   * an older record.
   *
   * A node keeps the older records that it has prepared. In the example above, one peer may activate
   * the old record while another prepares the new one. The new one can then never complete, and the
   * second peer must still take its place in the old one, or that would have no majority.
   */

  /** A new record takes a lost disk or a restart, and an old one matters for about one round. */
  private static final int MAX_PREPARED = 16;

  private final List<PeerAddress> peers;
  private final OptionalLong expectedId;

  /**
   * @param peers all peers, including this node
   * @param expectedId the only cluster that the node may be part of; if present, it founds none
   */
  public Founding(List<PeerAddress> peers, OptionalLong expectedId) {
    this.peers = List.copyOf(peers);
    this.expectedId = expectedId;
  }

  /**
   * @param own this node's state
   * @param answers the answer of each other peer
   * @param random for the identity of a new cluster
   */
  public Step decide(Empty own, Map<PeerAddress, Answer> answers, long random) {
    List<Empty> empty = new ArrayList<>();
    List<Running> running = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (PeerAddress peer : peers) {
      Answer given = answers.getOrDefault(peer, new Failed("no answer"));
      Answer answer = peer.equals(own.self().address().peer()) ? own : checked(own, peer, given);
      if (answer instanceof Empty each) {
        empty.add(each);
      } else if (answer instanceof Running each) {
        running.add(each);
      } else if (answer instanceof Failed failed) {
        missing.add(peer + " (" + failed.reason() + ")");
      }
    }
    String absent = missing.isEmpty() ? "" : "; missing: " + String.join(", ", missing);
    if (!running.isEmpty()) {
      return enter(own, running, absent);
    }
    if (expectedId.isPresent()) {
      return new Step.Wait(
          "no peer has the data of cluster "
              + ClusterIds.text(expectedId.getAsLong())
              + ", and cluster-expect-id forbids a new one"
              + absent);
    }
    if (!missing.isEmpty()) {
      return new Step.Wait("a new cluster needs an answer from every peer" + absent);
    }
    return empty.get(0).equals(own) ? propose(own, empty, random) : follow(own, empty.get(0));
  }

  /** An outdated DNS record may lead to another node, whose answer says nothing about this peer. */
  private Answer checked(Empty own, PeerAddress asked, Answer answer) {
    long clusterId;
    PeerAddress sender;
    if (answer instanceof Empty empty) {
      clusterId = empty.nameId();
      sender = empty.self().address().peer();
    } else if (answer instanceof Running running) {
      clusterId = running.clusterId();
      sender = running.address().peer();
      if (clusterId != expectedId.orElse(clusterId)) {
        return new Failed("it belongs to cluster " + ClusterIds.text(clusterId));
      }
    } else {
      return answer instanceof Failed ? answer : new Failed("unexpected answer");
    }
    if (!ClusterIds.haveSameName(clusterId, own.nameId())) {
      return new Failed("it has another cluster-id");
    }
    return sender.equals(asked) ? answer : new Failed("the node there is " + sender);
  }

  /** A cluster exists. The node is one of its founders, or asks for a new number. */
  private static Step enter(Empty own, List<Running> running, String absent) {
    long clusterId = running.get(0).clusterId();
    String addresses =
        running.stream()
            .map(each -> each.address().peer().toString())
            .collect(Collectors.joining(", "));
    if (running.stream().anyMatch(each -> each.clusterId() != clusterId)) {
      return new Step.Wait(
          addresses + " have data of different clusters; choose one with cluster-expect-id");
    }
    for (FoundingRecord record : own.prepared()) {
      NodeId number = record.numberOf(own.self());
      if (record.clusterId() == clusterId && number != null) {
        return activate(own, record, number);
      }
    }
    for (Running each : running) {
      if (each.nextNumber() > 0) {
        NodeId number = new NodeId(each.nextNumber());
        return new Step.Join(
            each.address().peer(),
            new Probe.Join(clusterId, number, own.self().address()),
            new NodeIdentity(clusterId, number, own.self().incarnation()));
      }
    }
    return new Step.Wait(
        "the cluster has data on " + addresses + ", but no leader that can add this node" + absent,
        clusterId);
  }

  /** The part of the first peer, when all peers are empty. */
  private static Step propose(Empty own, List<Empty> all, long random) {
    List<Founder> founders = all.stream().map(Empty::self).toList();
    List<FoundingRecord> prepared = own.prepared();
    if (prepared.isEmpty() || !last(prepared).founders().equals(founders)) {
      return prepare(own, new FoundingRecord(ClusterIds.founded(own.nameId(), random), founders));
    }
    FoundingRecord record = last(prepared);
    for (Empty each : all) {
      if (!each.prepared().contains(record)) {
        return new Step.Wait(
            each.self().address().peer()
                + " has not agreed to the new cluster yet; it must have the same cluster-peers");
      }
    }
    return activate(own, record, new NodeId(1));
  }

  /** The part of the other peers, when all peers are empty. */
  private Step follow(Empty own, Empty first) {
    if (!first.prepared().isEmpty()) {
      FoundingRecord record = last(first.prepared());
      boolean isOurs =
          record.numberOf(own.self()) != null
              && record.founders().stream()
                  .map(each -> each.address().peer())
                  .toList()
                  .equals(peers);
      if (isOurs && !own.prepared().contains(record)) {
        return prepare(own, record);
      }
    }
    return new Step.Wait(
        peers.get(0) + " has not founded the cluster yet; it must have the same cluster-peers");
  }

  private static Step prepare(Empty own, FoundingRecord record) {
    List<FoundingRecord> prepared = new ArrayList<>(own.prepared());
    prepared.add(record);
    if (prepared.size() > MAX_PREPARED) {
      prepared.remove(0);
    }
    return new Step.Prepare(new Empty(own.nameId(), own.self(), prepared));
  }

  private static Step activate(Empty own, FoundingRecord record, NodeId number) {
    return new Step.Activate(
        new NodeIdentity(record.clusterId(), number, own.self().incarnation()),
        record.configuration());
  }

  private static FoundingRecord last(List<FoundingRecord> records) {
    return records.get(records.size() - 1);
  }
}
