package heartwood.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.server.config.MemberAddress;
import heartwood.storage.PrivateFiles;
import heartwood.tests.cluster.ClusterNode.State;
import heartwood.testsupport.TestLog;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node as a process. */
public final class NodeProcess implements ClusterNode {
  private static final int END_SECONDS = 120;

  /** The flags of the launcher, and some for processes that only run for seconds. */
  private static final String JVM_FLAGS =
      System.getProperty(
          "heartwood.node.flags",
          "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
              + " --add-opens java.base/java.nio=ALL-UNNAMED"
              + " --add-opens java.base/sun.nio.ch=ALL-UNNAMED");

  /** The optimizing compiler runs, as it does in the image. */
  private static final List<String> JAVA_25_FLAGS =
      List.of(
          "-XX:TieredStopAtLevel=4",
          "-XX:CICompilerCount=2",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  private final NodeMachine machine;
  private final MemberAddress address;
  private final Path logFile;
  private final @Nullable Path launcher;
  private volatile @Nullable Process process;
  private volatile boolean isPaused;

  /**
   * @param launcher the heartwood command of another build, which takes no requests; or null
   */
  NodeProcess(NodeMachine machine, MemberAddress address, Path logFile, @Nullable Path launcher) {
    this.machine = machine;
    this.address = address;
    this.logFile = logFile;
    this.launcher = launcher;
  }

  private ProcessBuilder builder(List<String> flags) {
    Redirect log = Redirect.appendTo(logFile.toFile());
    if (launcher == null) {
      return new ProcessBuilder(command(flags)).redirectError(log);
    }
    ProcessBuilder builder = new ProcessBuilder(launcher.toAbsolutePath().toString(), "server");
    builder.command().addAll(flags);
    builder.environment().remove("HEARTWOOD_CLASSPATH");
    builder.environment().put("HEARTWOOD_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1");
    return builder.redirectErrorStream(true).redirectOutput(log);
  }

  private List<String> command(List<String> flags) {
    List<String> words = new ArrayList<>(java());
    words.add("-XX:+DisplayVMOutputToStderr");
    words.add("-XX:ActiveProcessorCount=" + machine.processors());
    String java25 = machine.java25();
    if (java25 == null) {
      words.addAll(ClassArchive.flags());
    } else {
      words.set(0, java25);
      words.addAll(JAVA_25_FLAGS);
    }
    flags.stream().filter(NodeProcess::isOfJvm).forEach(words::add);
    words.addAll(List.of("-cp", ClassArchive.classPath(), NodeMain.class.getName()));
    flags.stream().filter(flag -> !isOfJvm(flag)).forEach(words::add);
    return words;
  }

  /** The command line of a node's JVM, without the main class. */
  public static List<String> java() {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(List.of(JVM_FLAGS.trim().split("\\s+")));
    return words;
  }

  /** Flags such as {@code -Xmx96m}. The server's own flags begin with two dashes. */
  static boolean isOfJvm(String flag) {
    return flag.startsWith("-X") || flag.startsWith("-D") || flag.startsWith("-javaagent:");
  }

  @Override
  public void start(List<String> flags) {
    try {
      Files.createDirectories(logFile.toAbsolutePath().getParent());
      PrivateFiles.createIfMissing(logFile);
      TestLog.current().follow(logFile);
      process = builder(flags).start();
      isPaused = false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void kill() {
    Process victim = process;
    if (victim != null) {
      victim.destroyForcibly();
      awaitEnd(victim);
      process = null;
    }
  }

  @Override
  public void stop() {
    Process leaving = process;
    if (leaving != null) {
      // Process.destroy() would also close the node's standard input. It would then end at once.
      leaving.toHandle().destroy();
      awaitEnd(leaving);
      process = null;
    }
  }

  private static void awaitEnd(Process ending) {
    try {
      if (!ending.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
        ending.destroyForcibly().waitFor();
        throw new AssertionError("process " + ending.pid() + " did not end when it was asked to");
      }
    } catch (InterruptedException e) {
      ending.destroyForcibly();
      throw new IllegalStateException(e);
    }
  }

  /** Sends SIGSTOP or SIGCONT, but not during a request. */
  @Override
  public synchronized void setPaused(boolean isPausedNow) {
    // The shell has kill built in. Small systems lack the program.
    String kill =
        (isPausedNow ? "kill -STOP " : "kill -CONT ") + Objects.requireNonNull(process).pid();
    Unchecked.run(() -> awaitEnd(new ProcessBuilder("/bin/sh", "-c", kill).start()));
    isPaused = isPausedNow;
  }

  @Override
  public boolean isRunning() {
    Process present = process;
    return present != null && present.isAlive() && !isPaused;
  }

  @Override
  public synchronized String ask(String request) {
    Process present = process;
    if (present == null || isPaused || launcher != null) {
      return "";
    }
    try {
      present.outputWriter(UTF_8).append(request).append('\n').flush();
      return present
          .inputReader(UTF_8)
          .lines()
          .filter(line -> line.startsWith(NodeMain.ANSWER))
          .map(line -> line.substring(NodeMain.ANSWER.length()))
          .findFirst()
          .orElse("");
    } catch (IOException | UncheckedIOException e) {
      return ""; // The process has ended.
    }
  }

  @Override
  public State state() {
    if (launcher == null || !isRunning()) {
      return ClusterNode.super.state();
    }
    Map<String, String> raft = RawConnection.tryInfo(address.redirectPort(), "raft");
    int leader = "leader".equals(raft.get("raft_role")) ? address.id() : 0;
    return new State(
        !raft.isEmpty(), Long.parseLong(raft.getOrDefault("raft_term", "0")), leader, true, 0);
  }

  @Override
  public @Nullable Integer exitCode() {
    Process present = process;
    return present == null || present.isAlive() ? null : present.exitValue();
  }

  @Override
  public String log() {
    return Unchecked.get(() -> Files.exists(logFile) ? Files.readString(logFile) : "");
  }
}
