package heartwood.tools;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.ProcessRun;
import heartwood.tools.backup.TestNode;
import heartwood.tools.cli.QuickCli;
import heartwood.tools.console.ExitCode;
import heartwood.tools.launch.JvmFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tool fails if a file does not take its output, as on a full disk. */
@Tag("long")
class LostOutputTest {
  /** The file is open only for reading. */
  @ParameterizedTest
  @ValueSource(strings = {"diff -p PORT --from @0 --db 0 --names", "cli -p PORT GET key"})
  void toolThatCannotWriteItsFileFails(String line, @TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory.resolve("data"))) {
      node.run("SET key value");
      Path file = Files.createFile(directory.resolve("output"));

      requireFailure(run(Main.class, line.replace("PORT", node.port()), "1<\"$0\"", file));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void fullDeviceIsAFailureButAClosedPipeIsNot(@TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory.resolve("data"))) {
      node.run("SET key value");
      Path full = Path.of("/dev/full");
      String changes = "changes -p " + node.port();

      requireFailure(run(Main.class, changes, ">\"$0\"", full));
      requireFailure(run(QuickCli.class, "-p " + node.port() + " GET key", ">\"$0\"", full));
      assertThat(run(Main.class, changes, "| true", full).output()).isEmpty();
    }
  }

  /** The redirection has the file as {@code $0}. */
  private static ProcessRun run(Class<?> main, String line, String redirection, Path file) {
    String[] words = line.split(" ", -1);
    ProcessBuilder tool = ProcessRun.java(JvmFlags.ofCommand(List.of("cli")), main, words);
    tool.command().addAll(0, List.of("sh", "-c", "exec \"$@\" " + redirection, file.toString()));
    return ProcessRun.of(tool);
  }

  private static void requireFailure(ProcessRun run) {
    assertThat(run.output()).contains("cannot write to standard output");
    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
  }
}
