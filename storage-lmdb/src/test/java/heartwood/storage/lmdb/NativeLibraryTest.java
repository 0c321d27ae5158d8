package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class NativeLibraryTest {
  /** Opens tables and ends as a crash does. It needs its own JVM, which loads the library once. */
  public static void main(String[] args) {
    LmdbTables.open(Path.of(args[0]), LmdbOptions.forState());
    Runtime.getRuntime().halt(0);
  }

  @Test
  void aCrashLeavesNoTemporaryFile(@TempDir Path data, @TempDir Path temporary)
      throws IOException, InterruptedException {
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                NativeLibraryTest.class.getName(),
                data.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(node.waitFor()).as(output).isZero();
    } finally {
      node.destroyForcibly();
    }

    assertThat(data).isNotEmptyDirectory();
    assertThat(temporary).isEmptyDirectory();
  }
}
