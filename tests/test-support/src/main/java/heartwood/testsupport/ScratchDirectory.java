package heartwood.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A temporary directory that is deleted with its contents on close. Immutable. */
public record ScratchDirectory(Path path) implements AutoCloseable {
  public static ScratchDirectory create(String prefix) {
    return Unchecked.get(() -> new ScratchDirectory(Files.createTempDirectory(prefix)));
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
