package heartwood.tools.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class TemporaryDiskTest {
  @Test
  void folderInMemoryIsOnlyTheLastResort() throws IOException {
    Path memory = Path.of("/dev/shm");
    Path disk = Path.of("target");
    Path missing = disk.resolve("no-such-folder");
    assumeTrue(Files.isWritable(memory) && !Files.getFileStore(disk).type().equals("tmpfs"));

    assertThat(TemporaryDisk.firstOnDisk(List.of(missing, memory, disk))).isEqualTo(disk);
    assertThat(TemporaryDisk.firstOnDisk(List.of(missing, memory))).isEqualTo(memory);
  }
}
