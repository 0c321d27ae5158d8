package heartwood.tests.docs;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClassArchive;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Installed;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.cluster.FreeBasePort;
import heartwood.tools.cluster.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each page's {@link Transcript} in a shell, with other ports and another directory. The shell
 * is in a stand-in for the checkout, whose {@code ./heartwood} runs this build's classes as at a
 * terminal.
 */
@Tag("long")
@Tag("slow")
class TranscriptsTest {
  private static final Pattern PORT = Pattern.compile("\\b7([0-4]0[1-3])\\b");
  private static final String LAUNCHER =
      """
      #!/bin/sh
      exec "$JAVA_HOME/bin/java" $NODE_FLAGS -Dheartwood.terminals=out \\
        -Dheartwood.node.flags="$NODE_FLAGS" -cp "$CLASSES" heartwood.tools.Main "$@"
      """;

  private final int basePort = FreeBasePort.find(3);
  private final Path checkout;

  TranscriptsTest(@TempDir Path checkout) throws IOException {
    this.checkout = checkout;
    Files.writeString(checkout.resolve("heartwood"), LAUNCHER).toFile().setExecutable(true);
    // "cluster start" takes these files, with free ports and with timeouts for a busy machine.
    String steady = String.join(" ", SteadyFlags.with()).replace("--", "\n");
    for (NodeFiles node : ClusterFiles.create(checkout.resolve("data"), 3, basePort).nodes()) {
      Files.writeString(node.config(), steady, APPEND);
    }
  }

  @AfterEach
  void stopNodes() throws Exception {
    run("[ ! -d data ] || ./heartwood cluster stop --dir data");
  }

  @Test
  void readme() throws Exception {
    follow("README.md");
  }

  @Test
  void tutorial() throws Exception {
    follow("docs/start/tutorial.md");
  }

  @Test
  void examples() throws Exception {
    Path examples = DocPages.directory().resolve("examples");
    Path libraries = examples.resolve("node_modules");
    Installed.require("mvn");
    Installed.require("node");
    Installed.require(Files.isDirectory(libraries), "the result of npm ci in docs/examples");
    Installed.require(Installed.PYTHON);
    Files.createSymbolicLink(checkout.resolve("python3"), Path.of(Installed.PYTHON));
    Path copy = Files.createDirectories(checkout.resolve("docs/examples"));
    try (Stream<Path> files = Files.list(examples)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.writeString(copy.resolve(file.getFileName()), relocated(file));
      }
    }
    Files.createSymbolicLink(copy.resolve("node_modules"), libraries);
    Files.createSymbolicLink(checkout.resolve("raft"), DocPages.root().resolve("raft"));

    follow("docs/examples/README.md");
  }

  private void follow(String page) throws Exception {
    Transcript transcript = new Transcript(relocated(DocPages.root().resolve(page)));
    assertThat(transcript.steps()).hasSizeGreaterThan(5);
    for (Transcript.Step step : transcript.steps()) {
      transcript.requireOutput(step, run(transcript.withRealRevisions(step.command())));
    }
  }

  private String relocated(Path file) throws IOException {
    return PORT.matcher(Files.readString(file))
        .replaceAll(port -> "" + (basePort + Integer.parseInt(port.group(1))))
        .replaceAll("/tmp/hw[\\w-]*", "data");
  }

  /** Returns the standard output of a command, which must succeed. */
  private String run(String command) throws Exception {
    Path out = checkout.resolve("out");
    Path err = checkout.resolve("err");
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", command).directory(checkout.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("PATH", checkout + ":" + environment.get("PATH"));
    environment.put("TZ", "UTC");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("CLASSES", ClassArchive.classPath());
    environment.put(
        "NODE_FLAGS",
        System.getProperty("heartwood.node.flags", "")
            + " "
            + String.join(" ", ClassArchive.flags()));
    Process shell = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      shell.getOutputStream().close();
      assertThat(shell.waitFor(4, TimeUnit.MINUTES) && shell.exitValue() == 0)
          .as("success of %s%n%s%s", command, Files.readString(out), Files.readString(err))
          .isTrue();
      return Files.readString(out);
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }
}
