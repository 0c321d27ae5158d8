package heartwood.tests.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.engine.types.DataCommands;
import heartwood.resp.ByteText;
import heartwood.server.config.Directive;
import heartwood.server.config.Directives;
import heartwood.tests.cluster.NodeMain;
import heartwood.tests.docs.DocPages;
import heartwood.tools.console.Stdio;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What may know what: the invariants of the map in docs/internals/architecture.md. */
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ArchitectureTest {
  private static final String PLANNER = "heartwood.engine.history.plan..";
  private static final String FROZEN = "heartwood.engine.history.frozen..";

  /** What the rules check. {@link PlantedViolationsTest} gives them other classes. */
  JavaClasses classes;

  @BeforeAll
  void importMainClasses() {
    classes = MainClasses.get();
  }

  // ---- Modules ----

  @Test
  void respDependsOnNoOtherModule() {
    noClasses()
        .that()
        .resideInAPackage("heartwood.resp..")
        .should()
        .dependOnClassesThat(
            resideInAPackage("heartwood..").and(not(resideInAPackage("heartwood.resp.."))))
        .check(classes);
  }

  @Test
  void raftDependsOnNoOtherModule() {
    noClasses()
        .that()
        .resideInAPackage("heartwood.raft..")
        .should()
        .dependOnClassesThat(
            resideInAPackage("heartwood..").and(not(resideInAPackage("heartwood.raft.."))))
        .check(classes);
  }

  @Test
  void luaDependsOnlyOnTheJdk() {
    classes()
        .that()
        .resideInAPackage("heartwood.lua..")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage("heartwood.lua..", "java..", "org.jspecify.annotations"))
        .check(classes);
  }

  @Test
  void rdbDependsOnlyOnTheJdkAndByteText() {
    classes()
        .that()
        .resideInAPackage("heartwood.rdb")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage("heartwood.rdb", "java..", "org.jspecify.annotations")
                .or(equivalentTo(ByteText.class)))
        .check(classes);
  }

  @Test
  void simulationDependsOnlyOnRaft() {
    classes()
        .that()
        .resideInAPackage("heartwood.simulation..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "heartwood.simulation..", "heartwood.raft..", "java..", "org.jspecify.annotations")
        .check(classes);
  }

  @Test
  void storageDependsOnlyOnTheRaftLogInterfaces() {
    noClasses()
        .that()
        .resideInAPackage("heartwood.storage..")
        .should()
        .dependOnClassesThat(
            resideInAPackage("heartwood..")
                .and(
                    not(
                        resideInAnyPackage(
                            "heartwood.storage..",
                            "heartwood.raft.log",
                            "heartwood.raft.message"))))
        .check(classes);
  }

  @Test
  void noModuleDependsOnToolsOrTests() {
    noClasses()
        .that()
        .resideOutsideOfPackages("heartwood.tools..", "heartwood.tests..", "heartwood.dist..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("heartwood.tools..", "heartwood.tests..")
        .check(classes);
  }

  /** Its jar has its own copy of the node, with a relocated Netty. */
  @Test
  void noModuleDependsOnEmbedded() {
    noClasses()
        .that()
        .resideOutsideOfPackage("heartwood.embedded")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("heartwood.embedded")
        .check(classes);
  }

  /**
   * In each package, the folders with all that is below them, and the package's own classes, depend
   * on each other in one direction only.
   */
  @Test
  void packagesHaveNoCyclesAtAnyLevel() {
    JavaPackage root = classes.getPackage("heartwood");
    Set<JavaPackage> parents = new HashSet<>(root.getSubpackagesInTree());
    parents.add(root);
    parents.removeIf(each -> each.getSubpackages().isEmpty());
    for (JavaPackage parent : parents) {
      slices().assignedFrom(new Folders(parent.getName())).should().beFreeOfCycles().check(classes);
    }
  }

  /** One slice for each folder directly in a package, and one for its own classes. */
  private record Folders(String parent) implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      String name = type.getPackageName() + ".";
      if (!name.startsWith(parent + ".")) {
        return SliceIdentifier.ignore();
      }
      int end = name.indexOf('.', parent.length() + 1);
      return SliceIdentifier.of(end < 0 ? parent : name.substring(0, end));
    }

    @Override
    public String getDescription() {
      return "the folders of " + parent;
    }
  }

  // ---- The core is a function ----

  @Test
  void coreUsesOnlyClassesAvailableInTheBrowser() {
    classes()
        .that()
        .resideInAPackage("heartwood.raft.core")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "heartwood.raft.core",
            "heartwood.raft.message",
            "java.lang",
            "java.lang.invoke", // how javac joins strings and makes lambdas
            "java.lang.runtime", // and the methods of records
            "java.util",
            "java.util.function",
            "java.util.stream",
            "java.nio",
            "org.jspecify.annotations")
        .check(classes);
  }

  @Test
  void coreUsesNoThreadsClocksOrRandomness() {
    noClasses()
        .that()
        .resideInAPackage("heartwood.raft.core")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            Thread.class,
            Runtime.class,
            Process.class,
            java.util.Random.class,
            java.util.UUID.class,
            java.util.Date.class,
            java.util.Timer.class)
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .check(classes);
  }

  // ---- Commands ----

  @Test
  void commandsDoNotDependOnRaftNettyOrLmdb() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "heartwood.engine.command..",
            "heartwood.engine.history..",
            "heartwood.engine.keyspace..",
            "heartwood.engine.types..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "heartwood.raft..",
            "io.netty..",
            "org.lmdbjava..",
            "heartwood.storage.lmdb..",
            "heartwood.resp.netty..")
        .check(classes);
  }

  /** PUBLISH takes the route of a read, but its code belongs where a reader looks for it. */
  @Test
  void readsLeavePublishingToItsOwnPackage() {
    noClasses()
        .that()
        .resideInAPackage("heartwood.server.replication..")
        .and()
        .resideOutsideOfPackage("heartwood.server.replication.pubsub")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(PubSubRequest.class, SubscriberCounts.class)
        .check(classes);
  }

  /** A number does not say what it stands for, and a constant would begin a second list. */
  @Test
  void clusterVersionIsTestedOnlyByFeature() throws IOException {
    String version =
        "(\\b(rules|[cC]lusterVersion)\\b(\\(\\)|\\.getAsInt\\(\\))?|CLUSTER_VERSION_MAX\\))";
    String constant = "(\\d+|(\\w+\\.)?(?!LATEST|FLOOR)[A-Z][A-Z_\\d]+)\\b";
    String compared = "\\s*([<>]=?|[=!]=)\\s*";
    Pattern comparison =
        Pattern.compile(
            version + compared + constant + "|\\b" + constant + compared + "[\\w.()]*" + version);

    List<String> found = new ArrayList<>();
    for (String module : List.of("server", "server/engine", "server/embedded", "tools", "tests")) {
      try (Stream<Path> files = Files.walk(DocPages.root().resolve(module + "/src/main/java"))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
          String text = Files.readString(file);
          if (Stream.of("rules", "lusterVersion", "CLUSTER_VERSION_MAX").anyMatch(text::contains)) {
            comparison
                .matcher(text)
                .results()
                .forEach(match -> found.add(file.getFileName() + ": " + match.group()));
          }
        }
      }
    }

    assertThat(found).as("add a constant to Feature, and ask has() or isIn()").isEmpty();
  }

  @Test
  void coreOfTheEngineNamesNoType() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "heartwood.engine.command..",
            "heartwood.engine.history..",
            "heartwood.engine.keyspace..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("heartwood.engine.types..")
        .check(classes);
  }

  /** A rule that ran in a log entry could never change again. */
  @Test
  void onlyAReadRunsThePlanner() {
    noClasses()
        .that()
        .resideOutsideOfPackage(PLANNER)
        .and()
        .haveNameNotMatching(
            ".*\\.data\\.history\\.(Plan.*|TableVerbs)|heartwood\\.tools\\.history\\.Correction")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(PLANNER)
        .check(classes);
    // These classes run in log entries. RewindCommand only registers TIMELINE PLAN.
    noClasses()
        .that()
        .haveNameMatching(".*\\.data\\.history\\.Rewind.*")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.data\\.history\\.(Plan(?!Command$).*|TableVerbs)")
        .check(classes);
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    CommandSpec plan = requireNonNull(table.lookup(Arguments.of("TIMELINE", "PLAN")));
    assertThat(plan.isRead()).isTrue();
    assertThat(List.of(CommandFlag.NO_MULTI, CommandFlag.NOSCRIPT)).allMatch(plan::has);
  }

  @Test
  void plannerAsksForNoVersionAndSharesOnlyTheSelectionWithRewind() {
    noClasses()
        .that()
        .resideInAPackage(PLANNER)
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "heartwood\\.engine\\.(version\\..*|history\\.rewind\\."
                + "(?!(WriteSelector.*|Parts|Removal|OnExpired|UndoScope\\$Policy)$).*)")
        .check(classes);
  }

  @Test
  void frozenUndoHasOneEntranceWhichOnlyCommandsUse() {
    noClasses()
        .that()
        .resideOutsideOfPackage(FROZEN)
        .should()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.history\\.frozen\\.(?!FrozenUndos$).*")
        .check(classes);
    noClasses()
        .that()
        .resideOutsideOfPackage(FROZEN)
        .and()
        .haveNameNotMatching(".*\\.history\\.(Rewind(As|Command|Slices).*|UndoReports|Diagnosis)")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(FROZEN)
        .check(classes);
  }

  @Test
  void noTypeUsesAnother() {
    slices()
        .matching("heartwood.engine.types.(*)..")
        .should()
        .notDependOnEachOther()
        .ignoreDependency(
            resideInAPackage("heartwood.engine.types.mixed"), resideInAPackage("heartwood.."))
        .check(classes);
  }

  /** The row API that the package-info of the types describes. History is kept below it. */
  @Test
  void typesUseOnlyTheRowApi() {
    noClasses()
        .that()
        .resideInAPackage("heartwood.engine.types..")
        .should()
        .accessTargetWhere(
            DescribedPredicate.<JavaAccess<?>>describe(
                "the target is below the row API",
                access ->
                    access
                        .getTarget()
                        .getFullName()
                        .matches(
                            "heartwood\\.engine\\.keyspace\\.(Keyspace\\.(at|history)\\(|RunningCommand\\.writes\\("
                                + "|(MetadataRow|GarbageQueue|ExpiryIndex|Namespace\\w+|MomentGuard|KeyspaceHistory)\\.).*")))
        .check(classes);
  }

  // ---- Configuration ----

  /** Goes by the list of directives, so a new group cannot escape. */
  @Test
  void everySettableDirectiveIsRead() throws IllegalAccessException {
    Set<Directive<?>> unread = new HashSet<>(Directives.all());
    unread.removeIf(directive -> directive.change() == Directive.Change.FIXED);
    unread.removeIf(
        directive -> directive.change() == Directive.Change.AT_FOUNDING); // All are logged.
    for (JavaClass type : classes.that(resideInAPackage("heartwood.server.config"))) {
      for (JavaField field : type.getFields()) {
        if (field.getRawType().isEquivalentTo(Directive.class)
            && field.getModifiers().contains(JavaModifier.STATIC)
            && field.getAccessesToSelf().stream().anyMatch(ArchitectureTest::isReadByTheNode)) {
          Field constant = field.reflect();
          constant.setAccessible(true);
          unread.remove(constant.get(null));
        }
      }
    }

    assertThat(unread).isEmpty();
  }

  private static boolean isReadByTheNode(JavaFieldAccess access) {
    return access.getAccessType() == JavaFieldAccess.AccessType.GET
        && !access.getOriginOwner().getPackageName().startsWith("heartwood.tests");
  }

  // ---- Tools ----

  /** {@code NodeMain} is no tool: it connects a node's process to its parent. */
  @Test
  void toolsReachTheStandardStreamsOnlyThroughStdio() {
    noClasses()
        .that()
        .resideInAnyPackage("heartwood.tools..", "heartwood.tests..", "heartwood.dist..")
        .and()
        .doNotBelongToAnyOf(Stdio.class, NodeMain.class)
        .should()
        .accessTargetWhere(
            DescribedPredicate.<JavaAccess<?>>describe(
                "the target is a standard stream",
                access ->
                    switch (access.getName()) {
                      case "in", "out", "err" ->
                          access.getTargetOwner().isEquivalentTo(System.class)
                              || access.getTargetOwner().isEquivalentTo(FileDescriptor.class);
                      case "getOut", "getErr" ->
                          access.getTargetOwner().isEquivalentTo(CommandLine.class);
                      default -> false;
                    }))
        .check(classes);
  }

  // ---- What a JVM shares ----

  @Test
  void onlyEntryPointsChangeTheJvm() {
    Set<String> exempt =
        Set.of(
            // A native library loads once for each JVM, and takes its options only as properties.
            "NativeLibrary",
            "UnsafeAccess",
            // These set up a JVM for tests, before its first test.
            "NodeLogs",
            "BufferTracking",
            // It collects garbage only for a test that has left a buffer open.
            "OpenBuffers",
            // Their filters and appenders act only on the threads of their caller.
            "LogLines",
            "QuietNodes");

    assertThat(JvmChanges.changesOutsideOfEntryPoints(classes))
        .filteredOn(access -> !exempt.contains(access.getOriginOwner().getSimpleName()))
        .extracting(JavaAccess::getDescription)
        .as("ask the command's Jvm")
        .isEmpty();
  }

  @Test
  void staticFieldsChangeOnlyIfTheyDescribeTheProcess() {
    assertThat(JvmChanges.mutableStatics(classes))
        .extracting(field -> field.getOwner().getSimpleName() + "." + field.getName())
        .as("give the state to an object")
        .containsExactlyInAnyOrder(
            // Only an entry point sets these.
            "Browser.world",
            "LogOutput.source",
            "NodeControl.OF_PROCESS",
            "Stall.DELAY_NANOS",
            // All nodes of a process draw on the same descriptors, disks, file locks and ports.
            "OpenFiles.capacity",
            "OpenFiles.connections",
            "OpenFiles.dueNanos",
            "DiskAccount.reservations",
            "DirectoryLock.HELD",
            "FreeBasePort.BASES",
            "FreeBasePort.RESERVED",
            // These are loaded once, and are the same for each caller.
            "CommandTable.FILES",
            "NativeLibrary.isLoaded");
  }

  /**
   * Reads sources, because this module has neither the tests of the others, nor embedded and dist.
   * A program is exempt, because it has a JVM of its own.
   */
  @Test
  void noTestOrEmbeddedClusterChangesTheJvm() throws IOException {
    List<String> folders =
        new ArrayList<>(List.of("server/embedded/src/main", "tools/dist/src/main"));
    Pattern.compile("<module>(.*)</module>")
        .matcher(Files.readString(DocPages.root().resolve("pom.xml")))
        .results()
        .forEach(module -> folders.add(module.group(1) + "/src/test/java"));

    List<String> found = new ArrayList<>();
    for (String folder : folders) {
      for (Path file : sourcesIn(folder)) {
        String text = Files.readString(file);
        boolean isProgram =
            text.contains("static void main(") && !text.contains("org.junit.jupiter");
        if (!isProgram && !file.getParent().endsWith("architecture")) {
          JvmChanges.SETTERS_IN_TEXT
              .matcher(text)
              .results()
              .forEach(match -> found.add(file.getFileName() + ": " + match.group()));
        }
      }
    }

    assertThat(found)
        .as("use Stdio.redirect, LogLines or QuietNodes, or start a process")
        .isEmpty();
  }

  private static List<Path> sourcesIn(String folder) throws IOException {
    try (Stream<Path> files = Files.walk(DocPages.root().resolve(folder))) {
      return files.filter(each -> each.toString().endsWith(".java")).toList();
    }
  }

  // ---- Libraries ----

  @Test
  void onlyStorageLmdbUsesLmdb() {
    noClasses()
        .that()
        .resideOutsideOfPackage("heartwood.storage.lmdb")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.lmdbjava..")
        .check(classes);
  }

  /** A node's start must not load these libraries, and an embedded node may lack the first. */
  @ParameterizedTest
  @CsvSource({
    "org.bouncycastle.., net.tls.KeyConversion",
    "org.apache.commons.io.., config.ByteOrderMarks",
    "com.fasterxml.jackson.., admin.http.(JsonText|EventStream)",
    "io.prometheus.., admin.http.(MetricFamilies|Metrics|ProcessMetrics|AdminHandler)"
  })
  void libraryThatIsLoadedLateHasFewUsersInANode(String library, String users) {
    noClasses()
        .that()
        .resideInAnyPackage("heartwood.server..", "heartwood.engine..")
        .and()
        .haveNameNotMatching("heartwood.server." + users + "(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(classes);
  }

  @Test
  void onlyNetAndTheCodecUseNetty() {
    noClasses()
        .that()
        .resideInAPackage("heartwood..")
        .and()
        .resideOutsideOfPackages(
            "heartwood.server.net..",
            "heartwood.server.admin.http",
            "heartwood.resp.netty",
            "heartwood.tools..", // clients of their own
            "heartwood.tests..")
        .and()
        .doNotHaveFullyQualifiedName("heartwood.server.threads.NodeThreads") // owns the loops
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.netty..")
        .check(classes);
  }

  /** Otherwise the simulation and the rig could not run the code that ships. */
  @Test
  void connectionKnowsNoSocketOrClock() {
    noClasses()
        .that()
        .resideInAnyPackage("heartwood.server.net.connection", "heartwood.server.net.reply")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.netty.channel..", "java.net..")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .check(classes);
  }

  @Test
  void onlyAdminUsesHttp() {
    noClasses()
        .that()
        .resideInAPackage("heartwood..")
        .and()
        .resideOutsideOfPackages("heartwood.server.admin.http", "heartwood.tests..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.netty.handler.codec.http..")
        .check(classes);
  }

  @Test
  void onlyNetWritesRepliesToNetty() {
    noClasses()
        .that()
        .resideInAnyPackage("heartwood.server..", "heartwood.engine..")
        .and()
        .resideOutsideOfPackage("heartwood.server.net..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("heartwood.resp.netty")
        .check(classes);
  }
}
