package heartwood.tests.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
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
import picocli.CommandLine;

/** What may know what: the invariants of the map in docs/architecture.md. */
@AnalyzeClasses(packages = "heartwood", importOptions = ArchitectureTest.MainCode.class)
class ArchitectureTest {
  /** Leaves out test classes, whether Maven or another tool has compiled them. */
  static final class MainCode implements ImportOption {
    private static final Pattern TESTS = Pattern.compile(".*/target/([^/]+/)?test/.*");

    @Override
    public boolean includes(Location location) {
      return Predefined.DO_NOT_INCLUDE_TESTS.includes(location) && !location.matches(TESTS);
    }
  }

  // ---- Modules ----

  @ArchTest
  static final ArchRule respDependsOnNoOtherModule =
      noClasses()
          .that()
          .resideInAPackage("heartwood.resp..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("heartwood..").and(not(resideInAPackage("heartwood.resp.."))));

  @ArchTest
  static final ArchRule raftDependsOnNoOtherModule =
      noClasses()
          .that()
          .resideInAPackage("heartwood.raft..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("heartwood..").and(not(resideInAPackage("heartwood.raft.."))));

  @ArchTest
  static final ArchRule luaDependsOnlyOnTheJdk =
      classes()
          .that()
          .resideInAPackage("heartwood.lua..")
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage("heartwood.lua..", "java..", "org.jspecify.annotations"));

  @ArchTest
  static final ArchRule rdbDependsOnlyOnTheJdk =
      classes()
          .that()
          .resideInAPackage("heartwood.rdb")
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage("heartwood.rdb", "java..", "org.jspecify.annotations"));

  @ArchTest
  static final ArchRule simulationDependsOnlyOnRaft =
      classes()
          .that()
          .resideInAPackage("heartwood.simulation..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "heartwood.simulation..", "heartwood.raft..", "java..", "org.jspecify.annotations");

  @ArchTest
  static final ArchRule storageDependsOnlyOnTheRaftLogInterfaces =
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
                              "heartwood.raft.message"))));

  @ArchTest
  static final ArchRule noModuleDependsOnToolsOrTests =
      noClasses()
          .that()
          .resideOutsideOfPackages("heartwood.tools..", "heartwood.tests..", "heartwood.dist..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("heartwood.tools..", "heartwood.tests..");

  /** Its jar has its own copy of the node, with a relocated Netty. */
  @ArchTest
  static final ArchRule noModuleDependsOnEmbedded =
      noClasses()
          .that()
          .resideOutsideOfPackage("heartwood.embedded")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("heartwood.embedded");

  /**
   * In each package, the folders with all that is below them, and the package's own classes, depend
   * on each other in one direction only.
   */
  @ArchTest
  static void packagesHaveNoCyclesAtAnyLevel(JavaClasses classes) {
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

  @ArchTest
  static final ArchRule coreUsesOnlyClassesAvailableInTheBrowser =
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
              "org.jspecify.annotations");

  @ArchTest
  static final ArchRule coreUsesNoThreadsClocksOrRandomness =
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
          .callMethod(System.class, "nanoTime");

  // ---- Commands ----

  @ArchTest
  static final ArchRule commandsDoNotDependOnRaftNettyOrLmdb =
      noClasses()
          .that()
          .resideInAnyPackage(
              "heartwood.server.command..",
              "heartwood.server.keyspace..",
              "heartwood.server.types..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "heartwood.raft..",
              "io.netty..",
              "org.lmdbjava..",
              "heartwood.storage.lmdb..",
              "heartwood.resp.netty..");

  /** A number does not say what it stands for, and a constant would begin a second list. */
  @ArchTest
  static void clusterVersionIsTestedOnlyByFeature(JavaClasses classes) throws IOException {
    String version =
        "(\\b(rules|[cC]lusterVersion)\\b(\\(\\)|\\.getAsInt\\(\\))?|CLUSTER_VERSION_MAX\\))";
    String constant = "(\\d+|(\\w+\\.)?(?!LATEST)[A-Z][A-Z_\\d]+)\\b";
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

  @ArchTest
  static final ArchRule coreOfTheEngineNamesNoType =
      noClasses()
          .that()
          .resideInAnyPackage("heartwood.server.command..", "heartwood.server.keyspace..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("heartwood.server.types..");

  @ArchTest
  static final ArchRule noTypeUsesAnother =
      slices()
          .matching("heartwood.server.types.(*)..")
          .should()
          .notDependOnEachOther()
          .ignoreDependency(
              resideInAPackage("heartwood.server.types.mixed"), resideInAPackage("heartwood.."));

  /** The row API that the package-info of the types describes. History is kept below it. */
  @ArchTest
  static final ArchRule typesUseOnlyTheRowApi =
      noClasses()
          .that()
          .resideInAPackage("heartwood.server.types..")
          .should()
          .accessTargetWhere(
              DescribedPredicate.<JavaAccess<?>>describe(
                  "the target is below the row API",
                  access ->
                      access
                          .getTarget()
                          .getFullName()
                          .matches(
                              "heartwood\\.server\\.keyspace\\.(Keyspace\\.(writes|latest|past|at|history|floor|guard)\\("
                                  + "|(MetadataRow|GarbageQueue|ExpiryIndex|Namespace\\w+|MomentGuard)\\.).*")));

  // ---- Configuration ----

  /** Goes by the list of directives, so a new group cannot escape. */
  @ArchTest
  static void everySettableDirectiveIsRead(JavaClasses classes) throws IllegalAccessException {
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
  @ArchTest
  static final ArchRule toolsReachTheStandardStreamsOnlyThroughStdio =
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
                      }));

  /** All tests share the streams of {@code System}, and picocli's writers get only its help. */
  @ArchTest
  static void noTestReplacesAStandardStream(JavaClasses classes) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String module : List.of("tools", "tools/dist", "tests")) {
      try (Stream<Path> files = Files.walk(DocPages.root().resolve(module + "/src/test/java"))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
          String text = Files.readString(file);
          if (Stream.of("In(", "Out(", "Err(").anyMatch(end -> text.contains(".set" + end))) {
            found.add(file);
          }
        }
      }
    }

    assertThat(found).as("use Stdio.redirect").isEmpty();
  }

  // ---- Libraries ----

  @ArchTest
  static final ArchRule onlyStorageLmdbUsesLmdb =
      noClasses()
          .that()
          .resideOutsideOfPackage("heartwood.storage.lmdb")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.lmdbjava..");

  @ArchTest
  static final ArchRule onlyNetAndTheCodecUseNetty =
      noClasses()
          .that()
          .resideInAPackage("heartwood..")
          .and()
          .resideOutsideOfPackages(
              "heartwood.server.net..",
              "heartwood.server.admin",
              "heartwood.resp.netty",
              "heartwood.tools..", // clients of their own
              "heartwood.tests..")
          .and()
          .doNotHaveFullyQualifiedName("heartwood.server.threads.NodeThreads") // owns the loops
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.netty..");

  /** Otherwise the simulation and the rig could not run the code that ships. */
  @ArchTest
  static final ArchRule connectionKnowsNoSocketOrClock =
      noClasses()
          .that()
          .resideInAPackage("heartwood.server.net.connection")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.netty.channel..", "java.net..")
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis");

  @ArchTest
  static final ArchRule onlyAdminUsesHttp =
      noClasses()
          .that()
          .resideInAPackage("heartwood..")
          .and()
          .resideOutsideOfPackages("heartwood.server.admin", "heartwood.tests..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.netty.handler.codec.http..");

  @ArchTest
  static final ArchRule onlyNetWritesRepliesToNetty =
      noClasses()
          .that()
          .resideInAPackage("heartwood.server..")
          .and()
          .resideOutsideOfPackage("heartwood.server.net..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("heartwood.resp.netty");
}
