package heartwood.tools;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.ProcessRun;
import heartwood.tools.backup.TestNode;
import heartwood.tools.console.ExitCode;
import heartwood.tools.launch.JvmFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tool fails if a file does not take its output, as on a full disk. */
@Tag("long")
class LostOutputTest {
  @ParameterizedTest
  @ValueSource(strings = {"diff -p PORT --from @0 --db 0 --names", "cli -p PORT GET key"})
  void toolThatCannotWriteItsFileFails(String line, @TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory.resolve("data"))) {
      node.run("SET key value");
      String[] words = line.replace("PORT", node.port()).split(" ", -1);
      Path file = Files.createFile(directory.resolve("output"));
      ProcessBuilder tool = ProcessRun.java(JvmFlags.ofCommand(List.of(words)), Main.class, words);
      // The file is open only for reading.
      tool.command().addAll(0, List.of("sh", "-c", "exec \"$@\" 1<\"$0\"", file.toString()));

      ProcessRun run = ProcessRun.of(tool);

      assertThat(run.output()).contains("cannot write to standard output");
      assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    }
  }
}
