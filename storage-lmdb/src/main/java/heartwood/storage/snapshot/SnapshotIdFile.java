package heartwood.storage.snapshot;

import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.storage.Directories;
import heartwood.storage.Hash64;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file beside a snapshot that holds its id. After a restart, a node continues to offer or to
 * receive the same snapshot. Stateless.
 *
 * <pre>
 *   ID    "1 2 120 7 81920 9f86d081884c7d65…\n": format, node, last index and term, bytes, digest
 * </pre>
 *
 * <p>The digest is the first 64 bits of the snapshot's SHA-256. A checksum of the line follows it
 * directly, in 16 digits. Earlier releases ignore those, and wrote nothing there or the rest of the
 * SHA-256.
 */
final class SnapshotIdFile {
  private static final String NAME = "ID";

  private static final Pattern LINE =
      Pattern.compile(
          "1 (\\d{1,9}) (\\d{1,18}) (\\d{1,18}) (\\d{1,18}) ([0-9a-f]{16})([0-9a-f]{0,48})\n");

  private SnapshotIdFile() {}

  /** Writes the id of the snapshot in a directory. Durable on return. */
  static void write(Path snapshot, SnapshotId id) {
    String text =
        String.format(
            Locale.ROOT,
            "1 %d %d %d %d %016x",
            id.node().number(),
            id.lastIncludedIndex(),
            id.lastIncludedTerm(),
            id.byteCount(),
            id.digest());
    StateDirectory.writeDurably(snapshot.resolve(NAME), text + checksumOf(text) + "\n");
  }

  private static String checksumOf(String text) {
    return HexFormat.of().toHexDigits(Hash64.hash(0, text.getBytes(StandardCharsets.ISO_8859_1)));
  }

  private static boolean isIntact(String text, String rest) {
    String checksum = checksumOf(text);
    return rest.length() != checksum.length() || rest.equals(checksum);
  }

  /** Reads the id. Null if the file is missing, damaged, or comes from a later version. */
  static @Nullable SnapshotId read(Path snapshot) {
    Path file = snapshot.resolve(NAME);
    try {
      return Files.isRegularFile(file)
          ? parse(Files.readString(file, StandardCharsets.ISO_8859_1))
          : null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable SnapshotId parse(String line) {
    Matcher matcher = LINE.matcher(line);
    return matcher.matches() && isIntact(line.substring(0, matcher.start(6)), matcher.group(6))
        ? new SnapshotId(
            new NodeId(Integer.parseInt(matcher.group(1))),
            Long.parseLong(matcher.group(2)),
            Long.parseLong(matcher.group(3)),
            Long.parseLong(matcher.group(4)),
            Long.parseUnsignedLong(matcher.group(5), 16))
        : null;
  }

  static void delete(Path snapshot) {
    Directories.delete(snapshot.resolve(NAME));
  }
}
