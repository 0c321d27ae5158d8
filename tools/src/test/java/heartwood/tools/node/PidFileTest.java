package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PidFileTest {
  @Test
  void fileHoldsTheProcessIdUntilTheEnd(@TempDir Path directory) {
    Path path = directory.resolve("pid");
    PidFile file = new PidFile(path.toString());

    file.write();
    assertThat(path).hasContent(ProcessHandle.current().pid() + "\n");

    file.delete();
    assertThat(path).doesNotExist();
  }

  @Test
  void fileOfAnotherProcessIsNotDeleted(@TempDir Path directory) throws IOException {
    Path path = Files.writeString(directory.resolve("pid"), "0\n");

    new PidFile(path.toString()).delete();

    assertThat(path).exists();
  }

  @Test
  void missingDirectoryDoesNotStopTheNode(@TempDir Path directory) {
    PidFile file = new PidFile(directory.resolve("missing/pid").toString());

    file.write();
    file.delete();

    assertThat(directory).isEmptyDirectory();
  }
}
