package heartwood.tests.simulation.mutation;

import heartwood.storage.Directories;
import heartwood.tools.Main;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Simulates a mutant in its own JVM. Confined to one thread. */
final class MutantRun {
  /**
   * The result of a run.
   *
   * @param isCaught whether an invariant failed; otherwise the mutant has survived
   * @param seed the seed at which it was caught
   * @param step the step of that seed at which it was caught
   * @param millis the time since the start of the JVM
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

  private static final Pattern FAILURE =
      Pattern.compile("FAILED: (.*?)\\R(?s:.*?)seed (\\d+), step (\\d+)");
  private static final int MAX_REASON_CHARS = 110;

  private final Path root;
  private final long seeds;
  private final long maxSeconds;

  /**
   * @param root the root of the repository, for the sources
   * @param seeds the number of seeds after which a mutant has survived
   * @param maxSeconds the time after which one seed is taken to hang
   */
  public MutantRun(Path root, long seeds, long maxSeconds) {
    this.root = root;
    this.seeds = seeds;
    this.maxSeconds = maxSeconds;
  }

  /**
   * Compiles a mutant and simulates it.
   *
   * @throws IllegalStateException if it cannot be compiled, or the simulation did not run
   */
  public Verdict judge(Mutant mutant) {
    return judge(mutant, "");
  }

  /**
   * Like {@link #judge(Mutant)}, but goes on after a seed whose failure begins with other words.
   */
  public Verdict judge(Mutant mutant, String reason) {
    try {
      Path directory = Files.createTempDirectory("heartwood-mutant");
      try {
        new MutantCompiler(root).compile(mutant, directory);
        Verdict verdict = simulate(mutant, directory, 1);
        while (verdict.isCaught()
            && !verdict.reason().startsWith(reason)
            && verdict.seed() < seeds) {
          verdict = simulate(mutant, directory, verdict.seed() + 1);
        }
        return verdict;
      } finally {
        Directories.delete(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Verdict simulate(Mutant mutant, Path classes, long firstSeed) throws IOException {
    Path output = classes.resolve("output.txt");
    long startNanos = System.nanoTime();
    Process process =
        new ProcessBuilder(command(mutant, classes, firstSeed))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    boolean hasEnded;
    try {
      hasEnded = awaitEnd(process, output);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      hasEnded = false;
    } finally {
      process.destroyForcibly();
    }
    long millis = (System.nanoTime() - startNanos) / 1_000_000;
    String text = Files.readString(output, StandardCharsets.UTF_8);
    Matcher failure = FAILURE.matcher(text);
    if (failure.find()) {
      String reason = failure.group(1);
      return new Verdict(
          mutant,
          true,
          Long.parseLong(failure.group(2)),
          Long.parseLong(failure.group(3)),
          millis,
          reason.substring(0, Math.min(MAX_REASON_CHARS, reason.length())));
    }
    if (hasEnded && process.exitValue() != 0) {
      throw new IllegalStateException(mutant.name() + ": the simulation did not run:\n" + text);
    }
    String reason =
        hasEnded ? seeds + " seeds passed" : "a seed did not end in " + maxSeconds + " s";
    return new Verdict(mutant, false, 0, 0, millis, reason);
  }

  /** The simulation prints its progress between seeds. Returns false if it has stopped doing so. */
  private boolean awaitEnd(Process process, Path output) throws IOException, InterruptedException {
    long printedBytes = 0;
    while (!process.waitFor(maxSeconds, TimeUnit.SECONDS)) {
      if (Files.size(output) == printedBytes) {
        return false;
      }
      printedBytes = Files.size(output);
    }
    return true;
  }

  private List<String> command(Mutant mutant, Path classes, long firstSeed) {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Most mutants are found in seconds, before the optimizing compiler has paid for itself.
    words.addAll(List.of("-XX:+UseSerialGC", "-Xmx1g", "-XX:TieredStopAtLevel=1"));
    words.add("-cp");
    words.add(classes + File.pathSeparator + System.getProperty("java.class.path"));
    words.add(Main.class.getName());
    words.addAll(List.of("simulate", "--seeds", Long.toString(seeds - firstSeed + 1)));
    words.addAll(List.of("--first", Long.toString(firstSeed)));
    words.addAll(List.of("--mode", mutant.mode().word()));
    return words;
  }
}
