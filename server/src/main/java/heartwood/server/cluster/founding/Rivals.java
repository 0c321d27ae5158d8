package heartwood.server.cluster.founding;

import static java.util.Objects.requireNonNull;

import heartwood.server.cluster.founding.Answer.Failed;
import heartwood.server.cluster.founding.Answer.Running;
import heartwood.server.config.PeerAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node with data has a rival, and whether it may open its client ports. Two
 * clusters are rivals if each claims an address at which the other has a node. That happens when a
 * restore or a recovery founds a cluster beside surviving volumes.
 *
 * <p>The node works in rounds of surveys, and must listen for peers before the first one. Confined
 * to one thread at a time.
 */
public final class Rivals {
  /*
   * Why at most one side serves while the network works: take the first node of each side to open
   * its client ports. Each listened before it asked, so the later asker got the other's answer, and
   * did not open. If each gets the other's answer, neither opens, and the operator chooses.
   *
   * A rival that cannot have a majority takes no writes, so it does not count as a side here.
   *
   * A partition defeats this, because a node must start without its peers. The later rounds then
   * report the split. They close no port: a stray node must not be able to stop a cluster.
   */

  /** A rival that only restarts should not hand the clients to the other side. */
  public static final long GRACE_MILLIS = 10_000;

  private record Sighting(Running node, long atMillis) {}

  /** The nodes of rivals, and those that may be, by the address that was asked. */
  private final Map<PeerAddress, Sighting> sightings = new LinkedHashMap<>();

  private boolean isFirstRound = true;

  /**
   * The result of a round.
   *
   * @param needsLongerRound whether only a silent peer keeps the node from serving. Only the first
   *     round, which may be brief, has this result, so that a frozen peer cannot stop a start
   * @param split null without a rival
   * @param doubtful the nodes of another cluster with this name, whose release reports no {@link
   *     Side}
   * @param foreignVoters the addresses of voters at which any further cluster answers
   */
  public record Verdict(
      boolean mayServe,
      boolean needsLongerRound,
      @Nullable Split split,
      List<PeerAddress> doubtful,
      List<PeerAddress> foreignVoters) {}

  /** The addresses for the next round. A complete cluster that serves has none. */
  public static List<PeerAddress> toAsk(Running own) {
    Side side = requireNonNull(own.side());
    return side.isServing()
        ? side.missing()
        : side.claimed().stream().filter(each -> !each.equals(own.address().peer())).toList();
  }

  /**
   * @param own what this node would answer
   * @param answers from each address of {@link #toAsk}
   * @param nowMillis of a monotonic clock
   */
  public Verdict onRound(Running own, Map<PeerAddress, Answer> answers, long nowMillis) {
    Side side = requireNonNull(own.side());
    List<PeerAddress> foreignVoters = new ArrayList<>();
    List<Running> ours = new ArrayList<>(List.of(own));
    Set<PeerAddress> unrelated = new HashSet<>();
    sightings.keySet().retainAll(answers.keySet());
    answers.forEach(
        (asked, answer) -> {
          Sighting last = sightings.remove(asked);
          if (answer instanceof Running node && node.address().peer().equals(asked)) {
            if (isSameCluster(own, node)) {
              ours.add(node);
            } else if (mayBeRival(own, node)) {
              sightings.put(asked, new Sighting(node, nowMillis));
            } else {
              // A clone need not wait for a frozen member of its source.
              unrelated.addAll(node.side() == null ? List.of() : node.side().members());
              if (side.voters().contains(asked)) {
                foreignVoters.add(asked);
              }
            }
          } else if (last != null && answer instanceof Failed failed) {
            // A rival that is paused or partitioned has not stopped.
            if (!side.isServing() && failed.port() != Failed.Port.CLOSED) {
              sightings.put(asked, new Sighting(last.node(), nowMillis));
            } else if (nowMillis - last.atMillis() < GRACE_MILLIS) {
              sightings.put(asked, last);
            }
          }
        });
    boolean mayHaveMissedRival =
        isFirstRound
            && answers.entrySet().stream()
                .anyMatch(
                    each ->
                        isSilentAtOpenPort(each.getValue()) && !unrelated.contains(each.getKey()));
    isFirstRound = false;
    return verdict(ours, mayHaveMissedRival, foreignVoters);
  }

  private static boolean isSilentAtOpenPort(Answer answer) {
    return answer instanceof Failed failed && failed.port() == Failed.Port.OPEN;
  }

  private Verdict verdict(
      List<Running> ours, boolean mayHaveMissedRival, List<PeerAddress> foreignVoters) {
    List<Running> rivals = new ArrayList<>();
    List<PeerAddress> doubtful = new ArrayList<>();
    for (Sighting each : sightings.values()) {
      if (each.node().side() == null) {
        doubtful.add(each.node().address().peer());
      } else {
        rivals.add(each.node());
      }
    }
    List<Running> theirs = worstCluster(rivals, ours);
    boolean isClusterServing = ours.stream().anyMatch(Running::isServing);
    boolean isHeld = !isClusterServing && Split.mayHaveMajority(theirs, ours);
    boolean needsLongerRound = !isClusterServing && !isHeld && mayHaveMissedRival;
    return new Verdict(
        !isHeld && !needsLongerRound,
        needsLongerRound,
        theirs.isEmpty() ? null : new Split(ours, theirs),
        doubtful,
        foreignVoters);
  }

  /**
   * The nodes of one rival, which may have a majority if any rival may. A third cluster is reported
   * when the second has gone.
   */
  private static List<Running> worstCluster(List<Running> rivals, List<Running> ours) {
    List<Running> worst = List.of();
    for (Running node : rivals) {
      if (worst.isEmpty() || !Split.mayHaveMajority(worst, ours)) {
        worst = rivals.stream().filter(each -> isSameCluster(node, each)).toList();
      }
    }
    return worst;
  }

  /** Before 0.9.0, two recoveries under one name got the same id. */
  private static boolean isSameCluster(Running known, Running other) {
    Side side = other.side();
    return known.clusterId() == other.clusterId()
        && (side == null || !side.contradicts(requireNonNull(known.side())));
  }

  /** This node has asked the other, so it claims that one's address. */
  private static boolean mayBeRival(Running own, Running other) {
    boolean hasSameName = ClusterIds.haveSameName(own.clusterId(), other.clusterId());
    Side side = other.side();
    if (side == null) {
      return hasSameName;
    }
    // A learner is rarely among the peers. Under another name, a member's address may be reused.
    return side.missing().contains(own.address().peer())
        || (hasSameName
            && !Collections.disjoint(side.missing(), requireNonNull(own.side()).members()));
  }
}
