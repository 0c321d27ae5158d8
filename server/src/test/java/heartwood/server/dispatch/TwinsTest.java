package heartwood.server.dispatch;

import heartwood.engine.version.ClusterVersion;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A logged command sees nothing that a checkpoint, a merge or a restart changes. {@code
 * -Dtwins.seed} and {@code -Dtwins.seeds} choose other runs.
 */
@Tag("long")
@Tag("slow")
class TwinsTest {
  /** With this seed, an entry of version 12 meets a hidden key in the index of expiries. */
  private static final long HIDDEN_EXPIRY_SEED = 13;

  /** Runs the default seeds at a cluster version, for tests that need a JVM with other classes. */
  public static void main(String[] args) {
    seeds().forEach(seed -> compare(Integer.parseInt(args[0]), seed));
  }

  /** The default has an odd seed and an even one, with which some entries cut the log. */
  static LongStream seeds() {
    long first = Long.getLong("twins.seed", 2);
    LongStream chosen = LongStream.range(first, first + Long.getLong("twins.seeds", 1));
    return LongStream.concat(LongStream.of(HIDDEN_EXPIRY_SEED), chosen).distinct();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void twinsAgreeOnARandomLog(long seed) {
    compare(ClusterVersion.LATEST, seed);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void twinsAgreeOnARandomLogWithACache(long seed) {
    Twins twins = new Twins();
    new RandomLog(twins, seed).withCache().fill();
    compare(twins, seed);
  }

  private static void compare(int clusterVersion, long seed) {
    Twins twins = new Twins(DispatchRig.atVersion(clusterVersion).lead());
    new RandomLog(twins, seed).fill();
    compare(twins, seed);
  }

  private static void compare(Twins twins, long seed) {
    Random random = new Random(seed);

    twins.requireEqual(
        twin -> {
          switch (random.nextInt(40)) {
            case 0 -> twin.restart();
            case 1, 2, 3 -> twin.store.checkpoint();
            case 4, 5 -> twin.store.requestCheckpoint(); // Entries then meet a sealed overlay.
            case 6, 7, 8, 9, 10, 11, 12, 13 -> {
              if (!twin.store.maybeCheckpoint()) {
                twin.store.maybeMerge();
              }
            }
            default -> {}
          }
        });
  }
}
