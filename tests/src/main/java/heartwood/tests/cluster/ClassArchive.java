package heartwood.tests.cluster;

import heartwood.testsupport.Await;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An archive of a node's loaded classes (CDS). With it, a node starts in two thirds of the time. A
 * short-lived node creates it, once per process of the tests. If that fails, nodes start without an
 * archive.
 *
 * <p>A JVM only uses an archive if its class path begins like that of the JVM that created it. That
 * part must not contain directories, so the jars come first.
 */
public final class ClassArchive {
  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final @Nullable Path FILE = make();

  private ClassArchive() {}

  /** The additional flags for a node's JVM. */
  public static List<String> flags() {
    return FILE == null ? List.of() : List.of("-XX:SharedArchiveFile=" + FILE);
  }

  /** The class path of this process, with the jars first. */
  public static String classPath() {
    return Stream.concat(entries(false), entries(true))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static Stream<String> entries(boolean isDirectory) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> Files.isDirectory(Path.of(entry)) == isDirectory);
  }

  private static @Nullable Path make() {
    if (!String.valueOf(NodeMain.toolsMain()).startsWith("jar:")) {
      return null; // The archive would contain too few classes.
    }
    ClusterLayout layout = ClusterLayout.of(1).withServerDefaults();
    try {
      Path file = Files.createTempFile("heartwood-classes", ".jsa");
      file.toFile().deleteOnExit();
      Files.delete(file); // The JVM does not overwrite existing files.
      run(layout, file);
      return Files.exists(file) ? file : null;
    } catch (IOException | AssertionError e) {
      return null; // This is no reason to fail: nodes start without an archive.
    } finally {
      layout.delete();
    }
  }

  private static void run(ClusterLayout layout, Path file) throws IOException {
    List<String> command = new ArrayList<>(NodeProcess.java());
    command.add("-XX:ArchiveClassesAtExit=" + file);
    command.addAll(List.of("-cp", entries(false).collect(Collectors.joining(File.pathSeparator))));
    command.addAll(List.of(NodeMain.TOOLS_MAIN, "server"));
    command.addAll(layout.flags(1));
    Process node =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD)
            .start();
    try {
      int port = layout.members().get(0).redirectPort();
      Await.until("a node answers", BOUND, () -> !node.isAlive() || isServing(port));
      node.destroy();
      node.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      node.destroyForcibly();
    }
  }

  private static boolean isServing(int port) {
    try (RawConnection connection = RawConnection.open(port, BOUND)) {
      return RawConnection.errorOf(connection.call("HSET", "key", "field", "value")) == null;
    } catch (IOException e) {
      return false;
    }
  }
}
