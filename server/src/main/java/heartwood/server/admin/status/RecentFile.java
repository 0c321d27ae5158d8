package heartwood.server.admin.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartwood.storage.DiskAccount;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of {@link RecentDays}. Nothing depends on it, so it is never synced, and a fault only
 * loses lines. Its methods block. Confined to one thread at a time.
 *
 * <pre>
 *   dir/RECENT   for each line: "\n", the CRC-32 of its text in 8 hex digits, a space, the text
 * </pre>
 *
 * The line feed comes first, so that a torn line does not damage the next one.
 */
final class RecentFile {
  private static final Logger logger = LoggerFactory.getLogger(RecentFile.class);

  static final int MAX_BYTES = 1 << 20;
  private static final int HEAD_LENGTH = 9;

  private final Path file;
  private final Path draft;
  private boolean hasFailed;

  RecentFile(Path directory) {
    file = directory.resolve("RECENT").toAbsolutePath();
    draft = directory.resolve("RECENT.new");
  }

  /** The intact lines. */
  List<String> read() {
    if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAX_BYTES), UTF_8)
          .lines()
          .filter(line -> line.length() > HEAD_LENGTH)
          .filter(line -> line.startsWith(headOf(line.substring(HEAD_LENGTH))))
          .map(line -> line.substring(HEAD_LENGTH))
          .toList();
    } catch (IOException e) {
      onFailure(e);
      return List.of();
    }
  }

  /** Appends lines. A file that is full, or may lack earlier lines, is replaced by all of them. */
  void write(List<String> added, Supplier<List<String>> all) {
    try {
      if (!DiskAccount.hasSpaceForNotes(file.resolveSibling(""))) {
        throw new IOException("the disk is nearly full");
      }
      String text = textOf(added);
      if (!hasFailed
          && Files.isRegularFile(file, NOFOLLOW_LINKS)
          && Files.size(file) + text.getBytes(UTF_8).length <= MAX_BYTES) {
        PrivateFiles.append(file, text);
      } else if (Files.notExists(file, NOFOLLOW_LINKS)) {
        PrivateFiles.write(file, textOf(all.get()));
      } else {
        replace(textOf(all.get()));
      }
      hasFailed = false;
    } catch (IOException e) {
      onFailure(e);
    }
  }

  private void replace(String text) throws IOException {
    Files.deleteIfExists(draft);
    try {
      PrivateFiles.write(draft, text);
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  private void onFailure(IOException e) {
    if (!hasFailed) {
      logger.warn(
          "cannot keep the events and charts of the dashboard file={} error=\"{}\"",
          file,
          FileFault.describe(e));
    }
    hasFailed = true;
  }

  private static String textOf(List<String> lines) {
    return lines.stream().map(line -> "\n" + headOf(line) + line).collect(Collectors.joining());
  }

  private static String headOf(String line) {
    CRC32 sum = new CRC32();
    sum.update(line.getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) sum.getValue()) + " ";
  }
}
