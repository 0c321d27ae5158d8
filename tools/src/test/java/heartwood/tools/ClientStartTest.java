package heartwood.tools;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.console.ExitCode;
import heartwood.tools.launch.JvmFlags;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short tool spends most of its time on loading classes, so it must not load needless ones. */
class ClientStartTest {
  private static final String NEEDLESS =
      "(ch\\.qos\\.logback|java\\.sql|java\\.net\\.http|sun\\.security\\.ssl)\\..*";

  private final Path directory;

  ClientStartTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  @Tag("long")
  void cliLoadsNoOtherTool() throws Exception {
    assertThat(classesOf("cli", ExitCode.FAILED))
        .contains("heartwood.tools.client.RespConnection")
        .doesNotContain("heartwood.tools.backup.BackupCommand")
        .filteredOn(name -> name.matches(NEEDLESS))
        .isEmpty();
  }

  @Test
  @Tag("long")
  void statusWithoutTlsDoesNotSetItUp() throws Exception {
    assertThat(classesOf("status", ExitCode.UNHEALTHY))
        .contains("heartwood.tools.status.StatusSource")
        .filteredOn(name -> name.matches(NEEDLESS))
        .isEmpty();
  }

  /** Runs a tool in a JVM of its own, against a port that is bound and does not listen. */
  private List<String> classesOf(String tool, int exitCode) throws Exception {
    try (Socket quiet = new Socket()) {
      quiet.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(JvmFlags.ofCommand(List.of(tool)));
      command.add("-Xlog:class+load:file=classes.txt:none");
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
      command.addAll(List.of(tool, "-p", String.valueOf(quiet.getLocalPort())));
      if (tool.equals("cli")) {
        command.add("PING");
      }
      Path output = directory.resolve("output.txt");
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      } finally {
        process.destroyForcibly();
      }
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
      assertThat(Files.readString(output)).doesNotContain("SLF4J", "VM warning");
    }
    return Files.readAllLines(directory.resolve("classes.txt")).stream()
        .map(line -> line.split(" ", 2)[0])
        .toList();
  }
}
