package heartwood.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Shows each rule of the architecture a class that breaks it. A rule that names a package would
 * otherwise pass for ever once that package has moved.
 */
@Tag("long")
class PlantedViolationsTest {
  /** The rule, a package below {@code heartwood}, and a member of a class that is planted there. */
  private static final String TABLE =
      """
      respDependsOnNoOtherModule | resp | heartwood.raft.core.RaftCore used;
      raftDependsOnNoOtherModule | raft.node | heartwood.resp.ByteText used;
      luaDependsOnlyOnTheJdk | lua | heartwood.resp.ByteText used;
      rdbDependsOnlyOnTheJdkAndByteText | rdb | heartwood.resp.ReplySink used;
      simulationDependsOnlyOnRaft | simulation | heartwood.resp.ByteText used;
      storageDependsOnlyOnTheRaftLogInterfaces | storage | heartwood.raft.core.RaftCore used;
      noModuleDependsOnToolsOrTests | server | heartwood.tools.Main used;
      noModuleDependsOnEmbedded | tools | heartwood.embedded.Target used;
      packagesHaveNoCyclesAtAnyLevel | engine.keyspace | heartwood.engine.command.Target used;
      coreUsesOnlyClassesAvailableInTheBrowser | raft.core | java.io.File used;
      coreUsesNoThreadsClocksOrRandomness | raft.core | long now = System.nanoTime();
      commandsDoNotDependOnRaftNettyOrLmdb | engine.command | heartwood.raft.core.RaftCore used;
      readsLeavePublishingToItsOwnPackage | server.replication.read | heartwood.engine.pubsub.PubSubRequest used;
      coreOfTheEngineNamesNoType | engine.history | heartwood.engine.types.hash.HashValue used;
      onlyAReadRunsThePlanner | engine.history.patch | heartwood.engine.history.plan.Planner used;
      plannerAsksForNoVersionAndSharesOnlyTheSelectionWithRewind | engine.history.plan | heartwood.engine.history.rewind.UndoRules used;
      frozenUndoHasOneEntranceWhichOnlyCommandsUse | engine.history.plan | heartwood.engine.history.frozen.FrozenUndos used;
      noTypeUsesAnother | engine.types.list | heartwood.engine.types.hash.Target used;
      typesUseOnlyTheRowApi | engine.types.set | Object past(heartwood.engine.keyspace.Keyspace now) { return now.history(); }
      toolsReachTheStandardStreamsOnlyThroughStdio | tools.cli | Object used = System.out;
      onlyEntryPointsChangeTheJvm | server.config | Object used = System.getProperties();
      staticFieldsChangeOnlyIfTheyDescribeTheProcess | server.dispatch | static int count;
      onlyStorageLmdbUsesLmdb | storage.version | org.lmdbjava.Env<?> used;
      libraryThatIsLoadedLateHasFewUsersInANode | engine.search | com.fasterxml.jackson.core.JsonParser used;
      onlyNetAndTheCodecUseNetty | server.admin.status | io.netty.buffer.ByteBuf used;
      connectionKnowsNoSocketOrClock | server.net.connection | java.net.Socket used;
      onlyAdminUsesHttp | server.net | io.netty.handler.codec.http.HttpRequest used;
      onlyNetWritesRepliesToNetty | server.command | heartwood.resp.netty.Target used;
      applyUsesNoClockOrRandomness | engine.types.string | long now = System.nanoTime();
      """;

  /** These read all sources or directives, so they select no package. */
  private static final Set<String> SELECT_NO_CLASSES =
      Set.of(
          "clusterVersionIsTestedOnlyByFeature",
          "noTestOrEmbeddedClusterChangesTheJvm",
          "everySettableDirectiveIsRead");

  private record Violation(String rule, String where, String member) {
    String className() {
      return "Planted_" + rule;
    }
  }

  static final List<Violation> VIOLATIONS =
      TABLE
          .lines()
          .map(line -> line.split(" \\| ", -1))
          .map(cells -> new Violation(cells[0], cells[1], cells[2]))
          .toList();

  @TempDir static Path folder;

  @BeforeAll
  static void compile() throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
    for (Violation each : VIOLATIONS) {
      arguments.add(write(each.where(), each.className(), each.member()));
    }
    for (String where : List.of("embedded", "engine.types.hash", "resp.netty")) {
      arguments.add(write(where, "Target", ""));
    }
    arguments.add(
        write(
            "engine.command",
            "Target",
            "heartwood.engine.keyspace.Planted_packagesHaveNoCyclesAtAnyLevel back;"));

    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
  }

  private static String write(String where, String name, String member) throws IOException {
    Path file = Files.createDirectories(folder.resolve(where)).resolve(name + ".java");
    String source = "package heartwood.%s; public class %s { %s }".formatted(where, name, member);
    return Files.writeString(file, source).toString();
  }

  @ParameterizedTest
  @FieldSource("VIOLATIONS")
  void ruleNamesThePlantedClass(Violation violation) {
    JavaClasses planted =
        new ClassFileImporter()
            .withImportOption(
                location -> location.contains(violation.className()) || location.contains("Target"))
            .importPath(folder);

    assertThatThrownBy(() -> check(violation.rule(), planted))
        .hasStackTraceContaining(violation.className());
  }

  private static void check(String rule, JavaClasses classes) throws ReflectiveOperationException {
    ArchitectureTest architecture = new ArchitectureTest();
    architecture.classes = classes;
    DeterminismTest determinism = new DeterminismTest();
    determinism.classes = classes;
    switch (rule) {
      case "applyUsesNoClockOrRandomness" -> determinism.applyUsesNoClockOrRandomness();
      case "libraryThatIsLoadedLateHasFewUsersInANode" ->
          architecture.libraryThatIsLoadedLateHasFewUsersInANode("com.fasterxml.jackson..", "none");
      default -> ArchitectureTest.class.getDeclaredMethod(rule).invoke(architecture);
    }
  }

  @Test
  void everyRuleHasAViolation() {
    Stream<String> rules =
        Stream.of(ArchitectureTest.class.getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(Test.class))
            .map(Method::getName)
            .filter(rule -> !SELECT_NO_CLASSES.contains(rule));

    assertThat(rules).isSubsetOf(VIOLATIONS.stream().map(Violation::rule).toList());
  }

  /** The planted classes must stand where real ones do. */
  @Test
  void everyPackageOfTheTableExists() {
    JavaClasses real = MainClasses.get();

    assertThat(VIOLATIONS).allMatch(each -> real.containPackage("heartwood." + each.where()));
  }
}
