package heartwood.tests.simulation.mutation;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Simulates a mutant seed by seed. Confined to one thread. */
final class MutantRun {
  /**
   * The result of a run.
   *
   * @param isCaught whether an invariant failed; otherwise the mutant has survived
   * @param seed the seed at which it was caught
   * @param step the step of that seed at which it was caught
   * @param millis the time since its compilation began
   * @param reason the broken invariant, or why the mutant has survived
   */
  public record Verdict(
      Mutant mutant, boolean isCaught, long seed, long step, long millis, String reason) {
    /** The result as a line of a table. */
    public String line() {
      String found =
          isCaught
              ? String.format("seed %5d  step %6d  %5.1f s", seed, step, millis / 1e3)
              : String.format("SURVIVES after   %5.1f s         ", millis / 1e3);
      return String.format(
          "%-44s %-4s  %s  %s", mutant.name(), mutant.mode().word(), found, reason);
    }
  }

  /** By name, because only the mutant's class loader loads it. */
  private static final String ONE_SEED = "heartwood.tests.simulation.OneSeed";

  private static final Pattern FAILURE = Pattern.compile("(.*)\\R(?s:.*?)seed \\d+, step (\\d+)");
  private static final int MAX_REASON_CHARS = 110;

  private final MutantCompiler compiler;
  private final long seeds;
  private final long maxSeconds;

  /**
   * @param seeds the number of seeds after which a mutant has survived
   * @param maxSeconds the time after which one seed is taken to hang
   */
  MutantRun(MutantCompiler compiler, long seeds, long maxSeconds) {
    this.compiler = compiler;
    this.seeds = seeds;
    this.maxSeconds = maxSeconds;
  }

  /**
   * Compiles a mutant and simulates it.
   *
   * @param reason the words with which a failure must begin to count; empty for any failure
   * @param firstSeed the seed to try before the others, which follow in order from 1
   * @throws IllegalStateException if it cannot be compiled, or the simulation did not run
   */
  Verdict judge(Mutant mutant, String reason, long firstSeed)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    long[] order =
        LongStream.concat(
                LongStream.of(Math.min(firstSeed, seeds)), LongStream.rangeClosed(1, seeds))
            .distinct()
            .toArray();
    String survival = seeds + " seeds passed";
    try (MutantLoader loader = new MutantLoader(mutant, compiler.compile(mutant), List.of())) {
      for (long seed : order) {
        Throwable failure =
            loader.failureOfMain(maxSeconds, ONE_SEED, mutant.mode().name(), Long.toString(seed));
        if (failure != null) {
          Verdict verdict = caught(mutant, seed, failure, millisSince(startNanos));
          if (verdict.reason().startsWith(reason)) {
            return verdict;
          }
          survival = "seed " + seed + " failed for another reason: " + verdict.reason();
        }
      }
    } catch (TimeoutException e) {
      survival = "a seed did not end in " + maxSeconds + " s";
    }
    return new Verdict(mutant, false, 0, 0, millisSince(startNanos), survival);
  }

  private static Verdict caught(Mutant mutant, long seed, Throwable failure, long millis) {
    Matcher found = FAILURE.matcher(String.valueOf(failure.getMessage()));
    if (!found.lookingAt()) {
      throw new IllegalStateException(mutant.name() + ": the simulation did not run", failure);
    }
    String reason = found.group(1);
    return new Verdict(
        mutant,
        true,
        seed,
        Long.parseLong(found.group(2)),
        millis,
        reason.substring(0, Math.min(MAX_REASON_CHARS, reason.length())));
  }

  private static long millisSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1_000_000;
  }
}
