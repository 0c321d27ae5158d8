package heartwood.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/** A temporary directory that is deleted with its contents on close. Immutable. */
public record ScratchDirectory(Path path) implements AutoCloseable {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long MIN_FREE_BYTES = 3L << 30;

  /**
   * With {@code -Dtest.files=memory}, the directory is in memory if the machine allows that, unless
   * the test has the tag "disk". A new node alone calls fsync over a hundred times.
   */
  public static ScratchDirectory create(String prefix) {
    return new ScratchDirectory(
        Unchecked.get(
            () ->
                prefersMemory() && isMemoryUsable()
                    ? Files.createTempDirectory(MEMORY, prefix)
                    : Files.createTempDirectory(prefix)));
  }

  private static boolean prefersMemory() {
    return "memory".equals(System.getProperty("test.files")) && !TestLog.current().hasTag("disk");
  }

  private static boolean isMemoryUsable() throws IOException {
    if (!Files.isWritable(MEMORY) || MEMORY.toFile().getUsableSpace() < MIN_FREE_BYTES) {
      return false;
    }
    // Some tests run scripts from their directory, which a mount with noexec forbids.
    Path probe = Files.createTempFile(MEMORY, "heartwood-probe", "");
    try {
      return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
    } finally {
      Files.delete(probe);
    }
  }

  /**
   * Puts JUnit's {@code @TempDir} in the same place. A module's junit-platform.properties names
   * this class.
   */
  public static final class Factory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension) {
      return create("junit-").path();
    }
  }

  /** Deletes what it can: a process that was just killed may still change the files. */
  @Override
  public void close() {
    try (Stream<Path> files = Files.walk(path)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException | UncheckedIOException e) {
      System.err.println("cannot delete " + path + ": " + e);
    }
  }
}
