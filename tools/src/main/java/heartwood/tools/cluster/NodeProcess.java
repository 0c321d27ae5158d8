package heartwood.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.server.config.Environment;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.tools.console.Failure;
import heartwood.tools.launch.JvmFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A node of a local cluster as a process of this machine. The process has the node's directory in
 * its command line. The pid file alone is not trusted: if another process has got the same number,
 * its command line differs, and it never gets a signal. Confined to one thread.
 */
public final class NodeProcess {
  private static final String MAIN_CLASS = "heartwood.tools.Main";

  /** Tells a process which node of a local cluster it is. */
  static final String DIRECTORY_PROPERTY = "heartwood.node";

  private static final String MARK = "-D" + DIRECTORY_PROPERTY + "=";

  /** Starts the process in a separate session, so that Ctrl-C in the terminal does not stop it. */
  private static final Path SETSID = Path.of("/usr/bin/setsid");

  private static final List<String> NO_COMMAND_LINE = List.of("");
  private static final int COMMAND_LINE_LOOKS = 100;
  private static final long LOOK_NANOS = 2_000_000;

  private NodeProcess() {}

  /** The process of a node, if it is running. */
  static Optional<ProcessHandle> of(NodeFiles node) {
    try {
      long pid = Long.parseLong(Files.readString(node.pid()).trim());
      return ProcessHandle.of(pid)
          .filter(ProcessHandle::isAlive)
          .filter(process -> isOurs(process, node));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether a process is the given node. Waits briefly if the command line is empty, which happens
   * while a process starts.
   */
  private static boolean isOurs(ProcessHandle process, NodeFiles node) {
    List<String> commandLine = commandLine(process);
    for (int i = 0; commandLine.equals(NO_COMMAND_LINE) && i < COMMAND_LINE_LOOKS; i++) {
      LockSupport.parkNanos(LOOK_NANOS);
      commandLine = commandLine(process);
    }
    // An earlier release may have named the directory through a link, and it may have been renamed.
    Path workingDirectory = Path.of("/proc", String.valueOf(process.pid()), "cwd");
    return commandLine.stream()
        .filter(word -> word.startsWith(MARK))
        .flatMap(word -> Stream.of(word.substring(MARK.length()), workingDirectory.toString()))
        .anyMatch(path -> isSame(path, node.directory()));
  }

  private static boolean isSame(String path, Path directory) {
    try {
      return Files.isSameFile(Path.of(path), directory);
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }

  /** Reads the command line from /proc, because the process handle truncates long ones. */
  private static List<String> commandLine(ProcessHandle process) {
    Path file = Path.of("/proc", String.valueOf(process.pid()), "cmdline");
    try {
      if (Files.exists(file)) {
        return List.of(new String(Files.readAllBytes(file), UTF_8).split("\0"));
      }
    } catch (IOException e) {
      return List.of(); // The process has just ended.
    }
    return List.of(process.info().arguments().orElse(new String[0]));
  }

  /**
   * Starts the process without waiting for the node.
   *
   * @param files the cluster, whose nodes share the machine
   * @param flags further directives, as on the command line
   */
  static ProcessHandle start(
      ClusterFiles files, NodeFiles node, boolean isBootstrap, String... flags) {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(SETSID)) {
      command.add(SETSID.toString());
    }
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add(MARK + node.directory());
    command.addAll(JvmFlags.ofLocalNode(files.config(node), files.nodes().size()));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN_CLASS));
    command.addAll(List.of("server", node.config().toString()));
    command.addAll(List.of(flags));
    if (isBootstrap) {
      command.addAll(List.of("--cluster-bootstrap", "yes"));
    }
    if (files.isDev()) {
      command.addAll(List.of("--dev", "yes", "--log-max-bytes", "" + ClusterFiles.DEV_LOG_BYTES));
    }
    try {
      PrivateFiles.createIfMissing(node.log());
      ProcessBuilder builder = new ProcessBuilder(command);
      Environment.removeSettings(builder.environment()); // They would give all nodes one port.
      Process process =
          builder
              .directory(node.directory().toFile())
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(node.log().toFile()))
              .start();
      PrivateFiles.write(node.pid(), process.pid() + "\n");
      return process.toHandle();
    } catch (IOException e) {
      throw Failure.failed(
          "node " + node.number() + " cannot be started: " + FileFault.describe(e));
    }
  }

  /** Sends a signal for which Java has no method. */
  public static void signal(ProcessHandle process, String name) {
    try {
      // The shell has kill built in. Small systems lack the program.
      Process kill =
          new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + process.pid()).start();
      if (kill.waitFor() != 0 && process.isAlive()) {
        throw Failure.failed("kill -" + name + " " + process.pid() + " failed");
      }
    } catch (IOException e) {
      throw Failure.failed("kill -" + name + " " + process.pid() + ": " + FileFault.describe(e));
    } catch (InterruptedException e) {
      throw Failure.interrupted();
    }
  }

  static String lastLines(NodeFiles node, int lineCount) {
    try {
      List<String> lines = Files.readAllLines(node.log());
      return String.join("\n", lines.subList(Math.max(0, lines.size() - lineCount), lines.size()));
    } catch (IOException e) {
      return "(no log: " + FileFault.describe(e) + ")";
    }
  }
}
