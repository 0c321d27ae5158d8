package heartwood.server.disk.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeptDumpsTest {
  @ParameterizedTest
  @CsvSource({"REDIS0009, true", "VALKEY080, true", "port 6379, false"})
  void keepsTheDumpsOfBothServers(String start, boolean isKept, @TempDir Path directory)
      throws IOException {
    Files.writeString(directory.resolve("file"), start);

    KeptDumps.link(directory, directory.resolve("kept"));

    assertThat(Files.exists(directory.resolve("kept/file"))).isEqualTo(isKept);
  }
}
