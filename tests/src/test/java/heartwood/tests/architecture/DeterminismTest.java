package heartwood.tests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Code that runs while an entry is applied takes time and randomness from that entry only.
 * Otherwise nodes would compute different states from the same log.
 */
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class DeterminismTest {
  /** What the rules check. {@link PlantedViolationsTest} gives them other classes. */
  JavaClasses classes;

  @BeforeAll
  void importMainClasses() {
    classes = MainClasses.get();
  }

  /** Includes subpackages, so that new code is covered. */
  private static final Predicate<JavaClass> RUNS_IN_APPLY =
      resideInAnyPackage(
          "heartwood.lua..",
          "heartwood.rdb",
          "heartwood.resp",
          "heartwood.engine.command..",
          "heartwood.engine.history..",
          "heartwood.engine.keyspace..",
          "heartwood.server.replication..",
          "heartwood.engine.search..",
          "heartwood.engine.types..",
          "heartwood.engine.unicode..",
          "heartwood.storage",
          "heartwood.storage.history..",
          "heartwood.storage.version..");

  /**
   * These classes may read a monotonic clock, and do nothing else that is forbidden. They time
   * statistics, reads or checkpoints. A duration must never decide what a write stores.
   */
  private static final Set<String> MEASURE_DURATIONS =
      Set.of(
          "heartwood.server.replication.read.ReadAnswers",
          "heartwood.server.replication.BatchReplies",
          "heartwood.server.replication.CommandBatch",
          "heartwood.server.replication.EntryProposal",
          "heartwood.server.replication.apply.CommandLoop",
          "heartwood.server.replication.apply.FeedReaders",
          "heartwood.server.replication.read.DryRuns",
          "heartwood.server.replication.read.LongRead",
          "heartwood.server.replication.read.PreparedReads",
          "heartwood.server.replication.pubsub.PublishRunner",
          "heartwood.server.replication.read.ReadLimit",
          "heartwood.server.replication.read.Trial",
          "heartwood.server.replication.apply.ReplicatedKeyspace",
          "heartwood.server.replication.SlicedWrite",
          "heartwood.storage.version.CheckpointThread");

  /** Its random seeds decide only how long a lookup takes. */
  private static final String SEEDS_HASHES = "heartwood.lua.runtime.KeyHash";

  private static final Set<String> MONOTONIC_CLOCKS =
      Set.of("java.lang.System.nanoTime", "heartwood.server.replication.Client.nowNanos");

  private static final Set<String> FORBIDDEN_METHODS =
      Set.of(
          "java.lang.System.currentTimeMillis",
          "java.lang.Math.random",
          "java.lang.StrictMath.random",
          "java.util.Collections.shuffle");

  private static final List<Class<?>> FORBIDDEN_TYPES =
      List.of(InstantSource.class, Date.class, Calendar.class, UUID.class, RandomGenerator.class);

  @Test
  void applyUsesNoClockOrRandomness() {
    Stream<String> calls =
        classes.stream()
            .filter(RUNS_IN_APPLY)
            .flatMap(DeterminismTest::forbiddenCalls)
            .map(JavaAccess::getDescription);

    assertThat(calls).as("clocks and randomness in code that every node runs").isEmpty();
  }

  @Test
  void everyExemptClassStillMeasuresDurations() {
    Stream<String> measuring =
        classes.stream()
            .flatMap(each -> each.getAccessesFromSelf().stream())
            .filter(access -> MONOTONIC_CLOCKS.contains(nameOf(access.getTarget())))
            .map(DeterminismTest::topLevelCaller);

    assertThat(measuring).containsAll(MEASURE_DURATIONS);
  }

  @Test
  void findsCallsMethodReferencesAndLambdas() {
    JavaClass example = new ClassFileImporter().importClass(Nondeterministic.class);

    assertThat(forbiddenCalls(example).map(JavaAccess::getName))
        .containsExactlyInAnyOrder(
            "currentTimeMillis", "nanoTime", "now", "millis", "current", "nextLong");
  }

  private static Stream<JavaAccess<?>> forbiddenCalls(JavaClass caller) {
    return caller.getAccessesFromSelf().stream().filter(DeterminismTest::isForbidden);
  }

  private static boolean isForbidden(JavaAccess<?> access) {
    String name = nameOf(access.getTarget());
    if (MONOTONIC_CLOCKS.contains(name)) {
      return !MEASURE_DURATIONS.contains(topLevelCaller(access));
    }
    if (topLevelCaller(access).equals(SEEDS_HASHES)) {
      return false;
    }
    return FORBIDDEN_METHODS.contains(name)
        || (name.startsWith("java.time.") && name.endsWith(".now"))
        || FORBIDDEN_TYPES.stream().anyMatch(access.getTargetOwner()::isAssignableTo);
  }

  private static String nameOf(AccessTarget target) {
    return target.getOwner().getName() + "." + target.getName();
  }

  private static String topLevelCaller(JavaAccess<?> access) {
    return access.getOriginOwner().getName().replaceFirst("\\$.*", "");
  }

  static final class Nondeterministic {
    List<LongSupplier> sources(Clock clock) {
      long millis = System.currentTimeMillis();
      return List.of(
          () -> Instant.ofEpochMilli(millis).toEpochMilli(), // Conversions are allowed.
          System::nanoTime,
          () -> Instant.now().toEpochMilli(),
          clock::millis,
          () -> ThreadLocalRandom.current().nextLong());
    }
  }
}
