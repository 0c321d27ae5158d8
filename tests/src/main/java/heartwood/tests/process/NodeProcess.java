package heartwood.tests.process;

import heartwood.server.config.MemberAddress;
import heartwood.server.threads.Stall;
import heartwood.storage.PrivateFiles;
import heartwood.testsupport.TestLog;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A node of a rig, running or not. Its directory is kept between its processes. Confined to one
 * thread.
 */
final class NodeProcess {
  private static final int END_SECONDS = 120;

  /** The flags of the launcher, and some for processes that only run for seconds. */
  private static final String JVM_FLAGS =
      System.getProperty(
          "heartwood.node.flags",
          "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
              + " --add-opens java.base/java.nio=ALL-UNNAMED"
              + " --add-opens java.base/sun.nio.ch=ALL-UNNAMED");

  private final MemberAddress address;
  private final Path logFile;
  private final List<String> flags;
  private @Nullable Path launcher;
  private @Nullable Process process;
  private boolean isPaused;

  NodeProcess(MemberAddress address, Path logFile, List<String> flags) {
    this.address = address;
    this.logFile = logFile;
    this.flags = new ArrayList<>(flags);
  }

  /** Adds flags for the next starts. Of two heap sizes, the JVM takes the later one. */
  void addFlags(List<String> more) {
    flags.addAll(more);
  }

  /** Uses another build's heartwood command for the next starts. It cannot be stalled. */
  void useBuild(Path command) {
    launcher = command.toAbsolutePath();
  }

  private ProcessBuilder builder() {
    if (launcher == null) {
      return new ProcessBuilder(command(flags));
    }
    ProcessBuilder builder = new ProcessBuilder(launcher.toString(), "server");
    builder.command().addAll(flags);
    builder.environment().remove("HEARTWOOD_CLASSPATH");
    builder.environment().put("HEARTWOOD_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1");
    return builder;
  }

  private static List<String> command(List<String> flags) {
    List<String> words = new ArrayList<>(java());
    words.addAll(ClassArchive.flags());
    flags.stream().filter(NodeProcess::isOfJvm).forEach(words::add);
    words.addAll(List.of("-cp", ClassArchive.classPath(), NodeMain.class.getName()));
    flags.stream().filter(flag -> !isOfJvm(flag)).forEach(words::add);
    return words;
  }

  /** The command line of a node's JVM, without the main class. */
  static List<String> java() {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(List.of(JVM_FLAGS.trim().split("\\s+")));
    return words;
  }

  /** Flags such as {@code -Xmx96m}. The server's own flags begin with two dashes. */
  private static boolean isOfJvm(String flag) {
    return flag.startsWith("-X") || flag.startsWith("-D") || flag.startsWith("-javaagent:");
  }

  MemberAddress address() {
    return address;
  }

  void start() {
    File log = logFile.toFile();
    try {
      PrivateFiles.createIfMissing(logFile);
      TestLog.current().follow(logFile);
      process = builder().redirectErrorStream(true).redirectOutput(Redirect.appendTo(log)).start();
      isPaused = false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the process, as {@code kill -9} does, and waits for its end. */
  void kill() {
    Process victim = process;
    if (victim != null) {
      victim.destroyForcibly();
      awaitEnd(victim);
      process = null;
    }
  }

  /** Stops the process in an orderly way, as an operator does, and waits for its end. */
  void terminate() {
    Process leaving = process;
    if (leaving != null) {
      // Process.destroy() would also close the node's standard input. It would then end at once.
      signal("TERM");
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

  void pause() {
    signal("STOP");
    isPaused = true;
  }

  void stall(Stall place, long millis) throws IOException {
    OutputStream input = Objects.requireNonNull(process).getOutputStream();
    input.write((place + "\n" + millis + "\n").getBytes(StandardCharsets.UTF_8));
    input.flush();
  }

  void resume() {
    signal("CONT");
    isPaused = false;
  }

  private void signal(String signal) {
    Process target = process;
    if (target == null) {
      throw new IllegalStateException("node " + address.id() + " does not run");
    }
    heartwood.tools.cluster.NodeProcess.signal(target.toHandle(), signal);
  }

  /** Whether the rig started it and has neither ended nor paused it. */
  boolean shouldAnswer() {
    return process != null && !isPaused;
  }

  /** The exit code if it ended unexpectedly, or null. */
  @Nullable Integer unexpectedExit() {
    Process present = process;
    return present == null || present.isAlive() ? null : present.exitValue();
  }

  /** The contents of its log. */
  String log() {
    try {
      return Files.exists(logFile) ? Files.readString(logFile) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
