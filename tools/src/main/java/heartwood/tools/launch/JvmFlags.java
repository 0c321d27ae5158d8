package heartwood.tools.launch;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.MeteredMark;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.regex.Pattern;

/**
 * Chooses the JVM flags for a command line of {@code heartwood}. The launcher runs this class
 * first, and then starts the command with the flags that it prints. Immutable.
 *
 * <p>Nodes use G1: the serial collector is a little faster, but its full collections pause for too
 * long. A small initial heap keeps an idle node small, but causes more collections under load.
 *
 * <p>A JVM's first lambda or regular expression costs half as much as its start. So a client's
 * flags are chosen without either, unless the user has given flags.
 */
public final class JvmFlags {
  /** Passes the flags for nodes, without their size, to commands that start nodes. */
  private static final String NODE_FLAGS_PROPERTY = "heartwood.node.flags";

  /** LMDB's binding reads the address of a direct buffer. */
  private static final String OPENS =
      "--add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED";

  private static final Set<String> CLIENTS =
      Set.of(
          "cli",
          "status",
          "watch",
          "diff",
          "writers",
          "changes",
          "rewind",
          "help",
          "-h",
          "--help",
          "version",
          "--version");

  /** Most code of a short run is not called often enough to repay even a quick compilation. */
  private static final String LATE_COMPILING =
      "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=5";

  /** From JDK 18 on, reflection would generate code for calls that a client makes only once. */
  private static final String PLAIN_REFLECTION = "-Djdk.reflect.useNativeAccessorOnly=true";

  /**
   * A client runs only classes that javac made for the build's jars, and verifying them at each
   * start would take a seventh of its CPU time.
   */
  private static final String NO_VERIFYING =
      "-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  /** A later JDK may drop that flag, or warn about it in a tool's output. */
  private static final int LAST_JDK_WITH_NO_VERIFYING = 25;

  /** Reduces the JIT's work after a start. Stricter limits slow down warm code. */
  private static final String LESS_INLINING = "-XX:FreqInlineSize=150 -XX:InlineSmallCode=1000";

  /**
   * Makes G1 mark at a fixed heap occupancy. Otherwise it would mark only when garbage has filled
   * the heap, and then grow it again.
   */
  private static final String EARLY_MARKING = "-XX:-G1UseAdaptiveIHOP";

  /**
   * {@code HeapTrimmer} keeps a medium heap about 70 % full. At that threshold G1 would mark all
   * the time. At 78 %, garbage grows a busy node's memory by a tenth.
   */
  private static final int MARKING_PERCENT = 74;

  /**
   * From this JDK on, -XX:G1IHOP replaces -XX:InitiatingHeapOccupancyPercent. The old name is
   * deprecated, and a later JDK is to refuse it (JDK-8227106).
   */
  private static final int FIRST_JDK_WITH_G1IHOP = 27;

  /**
   * G1 would grow the heap to collect less often, which is in vain with a limited young generation.
   */
  private static final String LESS_GROWTH = "-XX:GCTimeRatio=1";

  /** A later G1 also shrinks the heap by that ratio, until collections take half of all time. */
  private static final int LAST_JDK_WITH_LESS_GROWTH = 25;

  private static final String UNLOCK_EXPERIMENTAL = "-XX:+UnlockExperimentalVMOptions";

  private static final String SETS_INITIAL_HEAP =
      "-Xms|-XX:(InitialHeapSize|InitialRAM|MinHeapSize)";

  private static final String SETS_GROWTH =
      "GCTimeRatio|IHOP|InitiatingHeapOccupancy|HeapFreeRatio|-Xm(in|ax)f|G1Periodic";

  /** Chaos runs should be comparable between machines, so their nodes have a fixed heap. */
  private static final String CHAOS_HEAP = "-Xmx1g ";

  /**
   * The flags of HEARTWOOD_OPTS that tools leave out. A tool often runs beside a node, with its
   * environment. It must not take the node's ports, log files or memory, and its output may be
   * data. Class archives are made for nodes.
   */
  private static final String ONLY_FOR_NODES =
      "^-(agent|javaagent|Xrun|Dcom\\.sun\\.management|Xlog|verbose|Xms|Xmn)"
          + "|^-XX:\\+?(AlwaysPreTouch|Initial(Heap|RAM)|MinHeapSize|PrintGC|StartFlightRecording"
          + "|SharedArchiveFile|ArchiveClassesAtExit|AOT)";

  private final Map<String, String> environment;
  private final UsersFlags given;
  private final int jdk;

  JvmFlags(Map<String, String> environment) {
    this(environment, Runtime.version().feature());
  }

  JvmFlags(Map<String, String> environment, int jdk) {
    this.environment = environment;
    this.given = new UsersFlags(environment);
    this.jdk = jdk;
  }

  /** Prints one flag on each line, between the lines {@code flags:} and {@code end}. */
  public static void main(String[] arguments) {
    try {
      JvmFlags chooser = new JvmFlags(System.getenv());
      List<String> flags = chooser.of(List.of(arguments));
      for (String text : chooser.given.warnings()) {
        Stdio.err().println("heartwood: warning: " + text);
      }
      // A flag may hold a path, so use the encoding of paths.
      Charset encoding = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
      Stdio.out()
          .writeBytes(
              String.join("\n", "flags:", String.join("\n", flags), "end\n").getBytes(encoding));
      Stdio.out().flush();
    } catch (Failure e) {
      Stdio.err().println("heartwood: " + e.getMessage());
      System.exit(e.exitCode());
    }
  }

  /** The flags for a node of a local cluster, which this process starts. */
  public static List<String> ofLocalNode(ServerConfig config, int nodeCount) {
    NodeSize size = NodeSize.of(Machine.detect(), nodeCount, () -> MeteredMark.isMetered(config));
    return new JvmFlags(System.getenv())
        .ofNode(size, System.getProperty(NODE_FLAGS_PROPERTY, OPENS));
  }

  /** The flags for a subcommand that this process starts. */
  public static List<String> ofCommand(List<String> arguments) {
    return new JvmFlags(System.getenv()).of(arguments);
  }

  /** Whether a subcommand opens no store and runs no event loop, but at most talks to nodes. */
  public static boolean isClient(String command) {
    return CLIENTS.contains(command);
  }

  List<String> of(List<String> arguments) {
    String command = arguments.isEmpty() ? "" : arguments.get(0);
    if (isClient(command)) {
      return ofClient(command.equals("changes") && arguments.contains("--csv"));
    }
    return switch (command) {
      case "server", "redis-server", "demo", "sandbox" ->
          ofNode(NodeSize.of(Machine.detect(), 1, () -> isMetered(arguments)), nodeFlags());
      case "recover", "restore", "verify" -> ofTool(LESS_INLINING + " " + replayHeap(), "");
      case "simulate" -> ofTool("", "");
      case "chaos" -> ofTool(LESS_INLINING, CHAOS_HEAP + nodeFlags());
      case "bench" -> ofTool(LESS_INLINING, nodeFlags());
      case "cluster" -> ofTool("-XX:TieredStopAtLevel=1", nodeFlags());
      default -> ofTool("-XX:TieredStopAtLevel=1", "");
    };
  }

  /** Whether the command's node will apply only entries with a command budget. */
  private boolean isMetered(List<String> arguments) {
    if (arguments.get(0).equals("sandbox")) {
      return true; // It replays like a restore.
    } else if (arguments.get(0).equals("demo")) {
      // Only with --dir may the demo continue with data of an earlier release.
      return arguments.stream().noneMatch(word -> word.startsWith("--dir"));
    }
    List<String> settings = arguments.subList(1, arguments.size());
    try {
      Path file = ConfigReader.fileOf(settings);
      // A pipe can be read only once, and the server needs it.
      return (file == null || Files.isRegularFile(file))
          && MeteredMark.isMetered(
              arguments.get(0).equals("server")
                  ? ConfigReader.read(settings, environment, remark -> {})
                  : new RedisCommandLine(settings, environment, remark -> {}).config());
    } catch (ConfigException | InvalidPathException e) {
      return false; // The server reports the mistake, and does not start.
    }
  }

  private List<String> ofNode(NodeSize size, String nodeFlags) {
    List<String> flags = new ArrayList<>(size.flags(nodeFlags + " " + given.forAllJvms()));
    flags.addAll(NativeLibraries.flags());
    flags.addAll(words(nodeFlags));
    flags.add("-D" + NODE_FLAGS_PROPERTY + "=" + nodeFlags); // A node may restart another one.
    return flags;
  }

  /** A replay runs the commands that a node ran, so it needs a node's heap. */
  private String replayHeap() {
    NodeSize size = NodeSize.of(Machine.detect(), 1, () -> true);
    return String.join(" ", size.heapFlags(given.own() + " " + given.forAllJvms()));
  }

  private List<String> ofTool(String toolFlags, String nodeFlags) {
    List<String> flags = withSharedFlags(OPENS + " " + toolFlags);
    if (!nodeFlags.isEmpty()) {
      flags.add("-D" + NODE_FLAGS_PROPERTY + "=" + nodeFlags);
    }
    return flags;
  }

  /** A client opens no module, because the JVM would then build its graph of modules again. */
  private List<String> ofClient(boolean isExport) {
    String flags = (isExport ? LESS_INLINING : LATE_COMPILING) + " " + PLAIN_REFLECTION;
    boolean hasAgent = given.forAllJvms().contains("agent"); // It may rewrite classes.
    return withSharedFlags(
        hasAgent || jdk > LAST_JDK_WITH_NO_VERIFYING ? flags : flags + " " + NO_VERIFYING);
  }

  /** Adds the flags that every tool gets, with those of the user last. */
  private List<String> withSharedFlags(String toolFlags) {
    List<String> flags = words(commonFlags() + " " + toolFlags);
    flags.addAll(NativeLibraries.flags());
    if (!choosesCollector(given.own() + " " + given.forAllJvms())) {
      flags.add("-XX:+UseSerialGC");
    }
    for (String flag : words(given.own())) {
      if (!contains(flag, ONLY_FOR_NODES)) {
        flags.add(flag);
      }
    }
    return flags;
  }

  private String commonFlags() {
    String flags = "-Dio.netty.leakDetection.level=disabled";
    if (given.needsLenientJvm()) {
      flags += " -XX:+IgnoreUnrecognizedVMOptions";
    }
    return jdk < 24
        ? flags
        : flags + " --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow";
  }

  /** The user's flags come last, so they override the others. */
  private String nodeFlags() {
    String own = given.own();
    List<String> flags = words(OPENS + " " + commonFlags() + " " + LESS_INLINING);
    // A node without memory stops, so that another node takes its place.
    flags.add("-XX:+ExitOnOutOfMemoryError");
    if (!contains(given.forAllJvms(), SETS_INITIAL_HEAP)) {
      flags.add("-Xms16m");
    }
    flags.addAll(words("-XX:NewSize=8m -XX:MaxNewSize=40m -XX:MetaspaceSize=96m"));
    if (own.contains(UNLOCK_EXPERIMENTAL)) {
      flags.add(UNLOCK_EXPERIMENTAL); // In some JDKs, the next option then exists as an experiment.
    }
    if (hasOption("TrimNativeHeapInterval")) {
      flags.add("-XX:TrimNativeHeapInterval=10000"); // Returns the compilers' memory to the system.
    }
    if (hasOption("PerfDataSamplingInterval")) {
      flags.add("-XX:PerfDataSamplingInterval=1000"); // For jstat; the default is 50 ms.
    }
    if (!choosesCollector(own + " " + given.forAllJvms())) {
      flags.addAll(words("-XX:+UseG1GC -XX:MaxTenuringThreshold=1"));
      if (!contains(own + " " + given.forAllJvms(), SETS_GROWTH)) {
        flags.add(EARLY_MARKING);
        flags.add(
            (jdk < FIRST_JDK_WITH_G1IHOP ? "-XX:InitiatingHeapOccupancyPercent=" : "-XX:G1IHOP=")
                + MARKING_PERCENT);
        if (jdk <= LAST_JDK_WITH_LESS_GROWTH) {
          flags.add(LESS_GROWTH);
        }
      }
    }
    if (hasHugePagesOnRequest()) {
      flags.add("-XX:+UseTransparentHugePages");
    }
    flags.addAll(words(own));
    return String.join(" ", flags);
  }

  private static boolean choosesCollector(String flags) {
    return contains(flags, "-XX:\\+Use\\w+GC\\b");
  }

  private static boolean contains(String flags, String regex) {
    return !flags.isBlank() && Pattern.compile(regex).matcher(flags).find();
  }

  private static boolean hasOption(String name) {
    return System.getProperty("os.name").equals("Linux") && UsersFlags.has(name);
  }

  private static boolean hasHugePagesOnRequest() {
    try {
      return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
          .contains("[madvise]");
    } catch (IOException e) {
      return false;
    }
  }

  private static List<String> words(String text) {
    List<String> words = new ArrayList<>();
    for (StringTokenizer tokens = new StringTokenizer(text); tokens.hasMoreTokens(); ) {
      words.add(tokens.nextToken());
    }
    return words;
  }
}
