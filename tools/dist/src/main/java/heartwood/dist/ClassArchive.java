package heartwood.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.storage.Directories;
import heartwood.tools.console.Failure;
import heartwood.tools.launch.JvmFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Gives the image's runtime an archive of the classes that a node loads, which shortens each start.
 * From JDK 25 on it is an AOT cache, which also saves much of the JIT's work. A node imports one
 * key and serves the {@link TrainingLoad}, so two builds differ in these files. Confined to one
 * thread.
 *
 * <p>Java uses an archive only if the jars have the same paths and times. The paths are relative to
 * the image's working directory, so that they are valid both here and in a container.
 */
final class ClassArchive {
  private static final int FIRST_JDK_WITH_CACHE = 25;
  private static final String HOME = "../opt/heartwood";
  private static final String JAR = HOME + "/lib/heartwood.jar";
  private static final String DUMP = "REDIS0009\0\1k\1v\377\0\0\0\0\0\0\0\0";
  private static final String CLASSES = "heartwood.jsa";
  private static final String CACHE = "heartwood.aot";

  /**
   * Keeps machine code out of the archive. JDK 25 would cache code for this processor, and crash
   * with it on others (JDK-8388703).
   */
  private static final String NO_MACHINE_CODE =
      "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching";

  /**
   * The cache then only lists the methods to compile early, without slow profiling code. With
   * branch profiles, a node would optimize them all at once for the wrong load, and save little.
   */
  private static final String NO_BRANCH_PROFILES = "-XX:TieredStopAtLevel=2";

  private static final Duration MAX_TRAINING = Duration.ofMinutes(3);
  private static final int MAX_MINUTES = 20;

  private final Path runtime;
  private final Path data;
  private final Path log;

  private ClassArchive(Path runtime, Path data) {
    this.runtime = runtime;
    this.data = data;
    this.log = data.resolveSibling("output");
  }

  static void addTo(Path runtime, FileTree installation, Checkout checkout) throws IOException {
    Path root = runtime.resolveSibling("root");
    Path data = Files.createDirectories(root.resolve("data"));
    installation.writeTo(data.resolve(HOME).normalize());
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(checkout.time()));
      }
    }
    Files.writeString(data.resolve("dump.rdb"), DUMP, ISO_8859_1);
    new ClassArchive(runtime, data).create(checkout.file("image/training"));
    Directories.delete(root);
  }

  private void create(Path training) throws IOException {
    String archiving = "-XX:ArchiveClassesAtExit=" + CLASSES;
    if (Runtime.version().feature() < FIRST_JDK_WITH_CACHE) {
      TrainingLoad oneRound = new TrainingLoad(training, Duration.ZERO);
      take(CLASSES, train(archiving + " -XX:TieredStopAtLevel=1", oneRound));
      return;
    }
    // The launcher's short run has other flags than a node, so it cannot use the node's cache.
    String java = runtime.resolve("bin/java").toString();
    take(
        CLASSES,
        start(Map.of(), java, archiving, "-cp", JAR, JvmFlags.class.getName(), "redis-server"));
    TrainingLoad load = new TrainingLoad(training, MAX_TRAINING);
    take(
        CACHE,
        train(NO_MACHINE_CODE + " " + NO_BRANCH_PROFILES + " -XX:AOTCacheOutput=" + CACHE, load));
  }

  /** Returns the node, which is stopping. */
  private Process train(String flags, TrainingLoad load) throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Map<String, String> variables = Map.of("HEARTWOOD_OPTS", flags, "HEARTWOOD_PORT", "" + port);
    Process node = start(variables, "/bin/sh", HOME + "/bin/heartwood", "redis-server");
    try {
      while (!output().contains("ready to accept connections")) {
        if (!node.isAlive()) {
          throw new IOException("exit code " + node.exitValue());
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
      load.run(port);
    } catch (IOException | RuntimeException e) {
      node.destroyForcibly().onExit().join();
      throw failure(String.valueOf(e.getMessage()));
    }
    node.destroy();
    return node;
  }

  private Process start(Map<String, String> more, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(data.toFile());
    Map<String, String> variables = builder.environment();
    variables.clear();
    variables.put("JAVA_HOME", runtime.toString());
    variables.put("HEARTWOOD_CLASSPATH", JAR);
    variables.put("HEARTWOOD_MEMORY", "512m");
    variables.put("HEARTWOOD_BIND", "127.0.0.1");
    variables.put("HEARTWOOD_DISK_MIN_FREE", "0");
    variables.put("HEARTWOOD_LEADER_WAIT_MS", "60000");
    variables.putAll(more);
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    CompletableFuture.delayedExecutor(MAX_MINUTES, TimeUnit.MINUTES)
        .execute(process::destroyForcibly);
    return process;
  }

  /** Moves the file that a process writes at its end into the runtime. */
  private void take(String name, Process process) throws IOException {
    int exitCode = process.onExit().join().exitValue();
    if (exitCode != 0 || !Files.exists(data.resolve(name))) {
      throw failure("no usable " + name + ", exit code " + exitCode);
    }
    Files.move(data.resolve(name), runtime.resolve("lib").resolve(name));
  }

  private Failure failure(String reason) throws IOException {
    return Failure.failed(
        "a node has failed on the image's Java runtime: " + reason + "\n" + output().strip());
  }

  private String output() throws IOException {
    return Files.readString(log, ISO_8859_1);
  }
}
