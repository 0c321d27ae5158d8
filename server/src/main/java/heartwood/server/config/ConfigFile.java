package heartwood.server.config;

import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/** The text file of a configuration. Stateless. */
public final class ConfigFile {
  private ConfigFile() {}

  /**
   * Replaces the lines of a file, or creates it. Readers always find either the old or the new
   * lines completely, even after a crash.
   */
  public static void replace(Path file, List<String> lines) throws IOException {
    replace(file, lines, StandardCharsets.UTF_8);
  }

  /** The same in another encoding. */
  public static void replace(Path file, List<String> lines, Charset charset) throws IOException {
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Path draft = Files.createTempFile(directory, String.valueOf(file.getFileName()), ".draft");
    try {
      Files.write(draft, lines, charset);
      try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
        PrivateFiles.keepOwner(file, draft);
        channel.force(true);
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
        names.force(true); // Otherwise the old file may return after a power cut.
      }
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
