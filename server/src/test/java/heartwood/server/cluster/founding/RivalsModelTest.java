package heartwood.server.cluster.founding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.cluster.founding.Answer.Running;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A seeded model of two clusters on the same peers. Nodes start in any order, and each survey and
 * each decision is a step of its own. The old cluster may have lost its majority to the new one,
 * and some nodes are too slow for a brief survey. Answers pass through {@link ProbeFormat}. {@code
 * -Drivals.seeds} sets the number of runs.
 */
class RivalsModelTest {
  private static final int STEPS = 200;

  @Test
  @Tag("long")
  void atMostOneSideCanTakeWritesAndEitherCanBeKept() {
    Set<Long> outcomes = new HashSet<>();
    seeds()
        .forEach(
            seed -> {
              Model model = new Model(seed);
              for (int step = 0; step < STEPS; step++) {
                model.step();
                model.maybeRestart();
                assertThat(model.writingSides()).as("seed %d", seed).isLessThan(2);
              }
              model.settle();
              outcomes.add(model.writingSides());
              model.requireReportAndWayOut();
            });

    assertThat(outcomes).containsExactlyInAnyOrder(0L, 1L);
  }

  @Test
  void clusterWithoutACapableRivalServes() {
    List<Model> models =
        seeds().mapToObj(Model::new).filter(model -> !model.hasOldMajority()).toList();

    for (Model model : models) {
      for (int step = 0; step < STEPS; step++) {
        model.step();
        model.maybeRestart();
      }
      model.settle();

      assertThat(model.nodes)
          .as("seed %d", model.seed)
          .allMatch(node -> (node.isServing || !node.isNew) && node.split() != null);
    }
    assertThat(models).isNotEmpty();
  }

  @Test
  void splitBehindAPartitionIsReportedByAllAndStopsNoNode() {
    seeds()
        .forEach(
            seed -> {
              Model model = new Model(seed);
              model.isPartitioned = true;
              model.settle();
              assertThat(model.servingSides()).isEqualTo(2);

              model.isPartitioned = false;
              model.settle();

              assertThat(model.servingSides()).as("seed %d", seed).isEqualTo(2);
              model.requireReportAndWayOut();
            });
  }

  @Test
  void laterPartitionReleasesNoHeldNode() {
    seeds()
        .forEach(
            seed -> {
              Model model = new Model(seed);
              model.settle();

              model.isPartitioned = true;
              model.nowMillis += 2 * Rivals.GRACE_MILLIS;
              model.settle();

              assertThat(model.servingSides()).as("seed %d", seed).isEqualTo(1);
            });
  }

  private static LongStream seeds() {
    long first = Long.getLong("test.seed", 1);
    return LongStream.range(first, first + Long.getLong("rivals.seeds", 60));
  }

  private static final class Model {
    final long seed;
    final SplittableRandom random;
    final List<Node> nodes = new ArrayList<>();

    /** As after two recoveries by 0.8.0. */
    final boolean sharesId;

    boolean isPartitioned;
    long nowMillis;

    Model(long seed) {
      this.seed = seed;
      random = new SplittableRandom(seed);
      sharesId = random.nextInt(4) == 0;
      for (int port = 1, count = random.nextInt(2, 6); port <= count; port++) {
        nodes.add(new Node(port, port == 1 || (port > 2 && random.nextBoolean())));
      }
    }

    void step() {
      nowMillis += random.nextInt(500);
      nodes.get(random.nextInt(nodes.size())).step();
    }

    /**
     * A stop during another node's round can hide a cluster from that round, as a partition does.
     */
    void maybeRestart() {
      Node node = nodes.get(random.nextInt(nodes.size()));
      if (random.nextInt(10) == 0
          && nodes.stream().allMatch(each -> each.isServing || each.answers.isEmpty())) {
        node.stop();
      }
    }

    /** Each node ends its round, and then runs two whole ones. */
    void settle() {
      for (int round = 0; round < 3; round++) {
        for (Node node : nodes) {
          do {
            node.step();
          } while (!node.isGone && (node.verdict == null || !node.answers.isEmpty()));
        }
      }
    }

    long servingSides() {
      return nodes.stream()
          .filter(node -> node.isServing)
          .map(node -> node.isNew)
          .distinct()
          .count();
    }

    /** The new cluster always has a majority, because only its own nodes vote. */
    boolean hasOldMajority() {
      return 2 * addresses(node -> !node.isNew).size() > nodes.size();
    }

    long writingSides() {
      return nodes.stream()
          .filter(node -> node.isServing && (node.isNew || hasOldMajority()))
          .map(node -> node.isNew)
          .distinct()
          .count();
    }

    void requireReportAndWayOut() {
      assertThat(
              nodes.stream()
                  .map(node -> requireNonNull(node.split(), "seed " + seed).remedy())
                  .distinct())
          .as("all give the same steps, seed %d", seed)
          .hasSize(1);
      boolean keepsNew = random.nextBoolean();
      for (Node node : nodes) {
        node.isGone = node.isNew != keepsNew;
        if (node.isGone) {
          node.stop();
        }
      }
      settle();
      assertThat(nodes)
          .as("it may only restart, seed %d", seed)
          .allMatch(node -> node.isGone || node.split() != null);
      nowMillis += Rivals.GRACE_MILLIS;
      settle();
      assertThat(nodes)
          .as("seed %d", seed)
          .allMatch(node -> node.isGone || (node.isServing && node.split() == null));
    }

    private List<PeerAddress> addresses(Predicate<Node> filter) {
      return nodes.stream().filter(filter).map(node -> node.address.peer()).toList();
    }

    private final class Node {
      final MemberAddress address;
      final boolean isNew;
      final boolean isSlow = random.nextInt(3) == 0;
      final Map<PeerAddress, Answer> answers = new LinkedHashMap<>();
      Rivals rivals = new Rivals();
      Rivals.@Nullable Verdict verdict;
      boolean isListening;
      boolean isServing;
      boolean isGone;

      Node(int port, boolean isNew) {
        address = new MemberAddress(port, "host", 0, 0, port, 0);
        this.isNew = isNew;
      }

      void step() {
        if (!isListening) {
          isListening = !isGone;
          return;
        }
        List<PeerAddress> left = new ArrayList<>(Rivals.toAsk(own()));
        left.removeAll(answers.keySet());
        if (left.isEmpty()) {
          verdict = rivals.onRound(own(), answers, nowMillis);
          isServing = verdict.mayServe();
          answers.clear();
        } else {
          PeerAddress next = left.get(random.nextInt(left.size()));
          answers.put(next, ask(nodes.get(next.port() - 1)));
        }
      }

      Answer ask(Node other) {
        if (isPartitioned && other.isNew != isNew) {
          return new Answer.Failed("timed out");
        }
        if (other.isListening && other.isSlow && verdict == null) {
          return new Answer.Failed("timed out", Answer.Failed.Port.OPEN);
        }
        return other.isListening
            ? ProbeFormat.decodeAnswer(ProbeFormat.encode(other.own()))
            : new Answer.Failed("refused", Answer.Failed.Port.CLOSED);
      }

      void stop() {
        isListening = false;
        isServing = false;
        verdict = null;
        answers.clear();
        rivals = new Rivals();
      }

      @Nullable Split split() {
        return requireNonNull(verdict).split();
      }

      Running own() {
        List<PeerAddress> members = addresses(node -> !isNew || node.isNew);
        List<PeerAddress> linked = addresses(node -> node.isNew == isNew && node.isListening);
        Side side =
            new Side(
                members,
                members,
                addresses(node -> true),
                linked,
                Map.of(1, isNew ? 2L : 1L),
                isServing,
                0,
                0,
                "/data");
        return new Running(
            ClusterIds.founded(7, isNew && !sharesId ? -1 : 0), address, 0, false, side);
      }
    }
  }
}
