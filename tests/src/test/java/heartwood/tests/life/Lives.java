package heartwood.tests.life;

import ch.qos.logback.classic.Logger;
import heartwood.testsupport.ScratchDirectory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Draws lives and runs them, for {@code tests/check life} and {@link LifeTest}. It has a JVM of its
 * own, because it prints only the logs of failed lives.
 */
public final class Lives {
  private static final int THREADS = Integer.getInteger("life.threads", 3);
  private static final int SHOWN_LINES = Integer.getInteger("life.lines", 60);

  /** From this many steps in all, each possible pair must occur. */
  private static final int STEPS_FOR_ALL_PAIRS = 2000;

  private final String lastRelease;
  private final List<Step> kinds = new ArrayList<>(List.of(Step.values()));

  /** The possible pairs that no life has yet. */
  private final Set<List<Step>> missing = new LinkedHashSet<>();

  private Lives(String lastRelease) {
    this.lastRelease = lastRelease;
    kinds.removeIf(step -> lastRelease.isEmpty() && Step.DEMANDING.contains(step));
    for (Step first : kinds) {
      kinds.stream().filter(first::canPrecede).forEach(next -> missing.add(List.of(first, next)));
    }
  }

  /**
   * @param arguments the last release's command, or nothing to do without root and other programs;
   *     the first seed; the number of lives; and the number of steps in each, or their names
   */
  public static void main(String... arguments) throws InterruptedException, ExecutionException {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).detachAndStopAllAppenders();
    Lives lives = new Lives(arguments[0]);
    long firstSeed = Long.parseLong(arguments[1]);
    int pairCount = lives.missing.size();
    List<List<Step>> plans = new ArrayList<>();
    for (int i = 0; i < Integer.parseInt(arguments[2]); i++) {
      plans.add(
          arguments[3].matches("\\d+")
              ? lives.draw(firstSeed + i, Integer.parseInt(arguments[3]))
              : Stream.of(arguments).skip(3).map(Step::valueOf).toList());
    }
    List<Callable<Boolean>> runs = new ArrayList<>();
    for (List<Step> plan : plans) {
      long seed = firstSeed + runs.size();
      runs.add(() -> lives.tryLive(seed, plan));
    }
    int failedCount = 0;
    for (Future<Boolean> run : Executors.newFixedThreadPool(THREADS).invokeAll(runs)) {
      failedCount += run.get() ? 0 : 1;
    }
    System.out.printf(
        "%d of %d lives have failed. They have %d of the %d possible pairs of steps.%n",
        failedCount, plans.size(), pairCount - lives.missing.size(), pairCount);
    boolean lacksPairs =
        plans.size() * plans.get(0).size() >= STEPS_FOR_ALL_PAIRS && !lives.missing.isEmpty();
    if (lacksPairs) {
      System.out.println("These pairs have not occurred: " + lives.missing);
    }
    System.exit(failedCount > 0 || lacksPairs ? 1 : 0);
  }

  /** Prefers a step that makes a new pair, then one that begins one, then one that allows one. */
  private List<Step> draw(long seed, int stepCount) {
    Random random = new Random(seed * 7919);
    List<Step> plan = new ArrayList<>();
    if (Life.hasSmallDisk(seed) && !lastRelease.isEmpty()) {
      plan.add(Step.AGE);
    } else if (seed % 10 < 3 && !lastRelease.isEmpty()) { // Another server creates the volume.
      plan.add(seed % 2 == 0 ? Step.REDIS : Step.LAST_RELEASE);
    }
    while (plan.size() < stepCount) {
      List<Step> choices =
          kinds.stream()
              .filter(step -> step.isPossibleAfter(plan))
              .flatMap(step -> Collections.nCopies(step.weight(), step).stream())
              .toList();
      List<Step> last = plan.subList(Math.max(0, plan.size() - 1), plan.size());
      List<Step> preferred =
          prefer(
              choices,
              List.of(
                  step -> !last.isEmpty() && missing.contains(List.of(last.get(0), step)),
                  step -> canBeginMissingPair(step, plan),
                  step ->
                      kinds.stream()
                          .anyMatch(then -> canBeginMissingPair(then, step.after(plan)))));
      Step next = preferred.get(random.nextInt(preferred.size()));
      last.forEach(step -> missing.remove(List.of(step, next)));
      plan.add(next);
    }
    return plan;
  }

  private boolean canBeginMissingPair(Step first, List<Step> plan) {
    return first.isPossibleAfter(plan)
        && missing.stream()
            .anyMatch(
                pair -> pair.get(0) == first && pair.get(1).isPossibleAfter(first.after(plan)));
  }

  private static List<Step> prefer(List<Step> choices, List<Predicate<Step>> wishes) {
    return wishes.stream()
        .map(wish -> choices.stream().filter(wish).toList())
        .filter(steps -> !steps.isEmpty())
        .findFirst()
        .orElse(choices);
  }

  private boolean tryLive(long seed, List<Step> plan) {
    List<String> diary = Collections.synchronizedList(new ArrayList<>());
    try (ScratchDirectory home = ScratchDirectory.create("life");
        Life life = new Life(seed, home.path(), lastRelease, diary::add)) {
      life.live(plan);
      System.out.println("passed: seed " + seed);
      return true;
    } catch (RuntimeException | Error e) {
      List<String> events = List.copyOf(diary);
      long stepCount = events.stream().filter(event -> event.startsWith("step ")).count();
      List<String> lines = events.stream().flatMap(String::lines).toList();
      System.out.printf(
          "%s%nFAILED: seed %d, step %d: %s%n%s%nReplay: tests/check life --seed %d%s --replay %s%n%n",
          String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())),
          seed,
          stepCount,
          e,
          Stream.of(e.getStackTrace())
              .map(frame -> "  at " + frame)
              .filter(line -> line.contains("heartwood"))
              .limit(8)
              .collect(Collectors.joining("\n")),
          seed,
          lastRelease.isEmpty() ? " --plain" : " --release " + lastRelease,
          plan.stream().map(Step::name).collect(Collectors.joining(" ")));
      return false;
    }
  }
}
