package heartwood.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.storage.Directories;
import heartwood.tools.console.Failure;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Gives the image's runtime an archive of the classes that a node loads, which shortens each start.
 * A node imports one key to find them, so two builds differ in this file. Stateless.
 *
 * <p>Java uses the archive only if the jars have the same paths and times. The paths are relative
 * to the image's working directory, so that they are valid both here and in a container.
 */
final class ClassArchive {
  private static final String HOME = "../opt/heartwood";
  private static final String DUMP = "REDIS0009\0\1k\1v\377\0\0\0\0\0\0\0\0";
  private static final int MAX_MINUTES = 10;

  private ClassArchive() {}

  /**
   * @param time that of the files in the image
   */
  static void addTo(Path runtime, FileTree installation, Instant time) throws IOException {
    Path root = runtime.resolveSibling("root");
    Path data = Files.createDirectories(root.resolve("data"));
    installation.writeTo(data.resolve(HOME).normalize());
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(time));
      }
    }
    Files.writeString(data.resolve("dump.rdb"), DUMP, ISO_8859_1);
    runNode(runtime, data);
    Files.move(data.resolve("classes"), runtime.resolve("lib/heartwood.jsa"));
    Directories.delete(root);
  }

  private static void runNode(Path runtime, Path data) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", HOME + "/bin/heartwood", "redis-server");
    Map<String, String> variables = builder.environment();
    variables.clear();
    variables.put("JAVA_HOME", runtime.toString());
    variables.put("HEARTWOOD_CLASSPATH", HOME + "/lib/heartwood.jar");
    variables.put("HEARTWOOD_OPTS", "-XX:ArchiveClassesAtExit=classes -XX:TieredStopAtLevel=1");
    variables.put("HEARTWOOD_MEMORY", "512m");
    variables.put("HEARTWOOD_BIND", "127.0.0.1");
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      variables.put("HEARTWOOD_PORT", Integer.toString(free.getLocalPort()));
    }
    Process node = builder.directory(data.toFile()).redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(MAX_MINUTES, TimeUnit.MINUTES).execute(node::destroyForcibly);
    StringBuilder output = new StringBuilder();
    try (BufferedReader lines = node.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        output.append('\n').append(line);
        if (line.contains("ready to accept connections")) {
          node.toHandle().destroy(); // Unlike Process.destroy, it leaves the output open.
        }
      }
    }
    if (node.onExit().join().exitValue() != 0 || !Files.exists(data.resolve("classes"))) {
      throw Failure.failed("a node has failed on the image's Java runtime:" + output);
    }
  }
}
