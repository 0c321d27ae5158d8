package heartwood.testsupport;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDirectoryTest {
  private final Path directory;

  LogDirectoryTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void showsOnlyWhatThisJvmLoggedDuringTheTest() throws IOException {
    LogDirectory logs = new LogDirectory(directory);
    Files.writeString(logs.jvmLog(), "before\n");
    LogDirectory.Mark begin = logs.mark();

    Files.writeString(logs.jvmLog(), "during\n", APPEND);
    Files.writeString(directory.resolve("jvm-0.log"), "another fork\n");

    assertThat(logs.endsSince(begin).lines())
        .containsExactly("==== the end of " + logs.jvmLog(), "during");
  }

  @Test
  void showsTheLastLinesOfNodesThatRanDuringTheTest() throws IOException {
    Path earlier = Files.writeString(directory.resolve("node-1.log"), "earlier\n");
    Files.setLastModifiedTime(earlier, FileTime.fromMillis(1_000));
    Path running = directory.resolve("node-2.log");
    Files.write(running, IntStream.range(0, 50_000).mapToObj(i -> "line " + i).toList());

    String ends = new LogDirectory(directory).endsSince(new LogDirectory.Mark(2_000, 0));

    assertThat(ends.lines())
        .hasSize(16)
        .startsWith("==== the end of " + running, "line 49985")
        .endsWith("line 49999");
  }
}
