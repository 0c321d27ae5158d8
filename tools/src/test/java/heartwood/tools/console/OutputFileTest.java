package heartwood.tools.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {
  @Test
  void fileAppearsOnlyWhenItIsCommitted(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("out");
    try (Output output = OutputFile.create(file, false)) {
      output.stream().write('a');
      assertThat(file).doesNotExist();
      output.commit();
    }

    assertThat(file).hasContent("a");
  }

  @Test
  void unfinishedFileLeavesNothing(@TempDir Path directory) throws IOException {
    try (Output output = OutputFile.create(directory.resolve("out"), false)) {
      output.stream().write(new byte[100_000]);
    }

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void failedWriteNamesTheFile(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("out");
    Output output = OutputFile.create(file, false);
    output.close();

    assertThatThrownBy(() -> output.stream().write(new byte[100_000]))
        .hasMessageStartingWith("cannot write to " + file + " on this machine");
  }

  @Test
  void existingFileIsReplacedOnlyOnRequest(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("out");
    try (Output late = OutputFile.create(file, false)) {
      Files.writeString(file, "old");
      assertThatThrownBy(late::commit).hasMessageContaining("--force");
    }
    assertThatThrownBy(() -> OutputFile.create(file, false)).hasMessageContaining("--force");

    try (Output output = OutputFile.create(file, true)) {
      output.stream().write('b');
      assertThat(file).hasContent("old");
      output.commit();
    }
    assertThat(file).hasContent("b");
  }
}
