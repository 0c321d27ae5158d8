package heartwood.server.disk.directory;

import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code PASSWORD} in a node's directory, with the last change of the password. Only its
 * owner may read it. Confined to one thread at a time.
 *
 * <pre>
 *   number millis node
 *   requirepass of that change: sha256:… or an empty line
 *   requirepass of the configuration when this was written, in the same form
 *   generation CRC-32C        counts the writes; older releases ignore this line, and omit it
 * </pre>
 *
 * <p>{@code PASSWORD.copy} is written second, and stands in for a damaged, outdated or missing
 * file. Otherwise the node would be open until it hears from a peer, or would spread a wrong hash.
 */
public final class PasswordFile {
  /**
   * @param configured the configuration's password at that time. If it is different now, the
   *     configuration was edited since
   */
  public record Content(PasswordChange change, String configured) {}

  /**
   * @param generation how often the file was written; 0 if an older release wrote it
   */
  private record Stored(Content content, long generation) {}

  private static final String HASH = "(sha256:[0-9a-f]{64}|)\n";
  private static final Pattern FORMAT =
      Pattern.compile("(\\d+) (-?\\d+) (\\d+)\n" + HASH + HASH + "(?:(\\d+) [0-9a-f]+\n)?");

  private final Path directory;
  private long generation;
  private boolean isIncomplete;
  private @Nullable Path damaged;

  public PasswordFile(Path directory) {
    this.directory = directory;
  }

  /** Reads the last change. Returns null if there is no file. */
  public @Nullable Content read() {
    Stored first = read(file());
    Stored second = read(copy());
    Stored newest = first == null || (second != null && isNewer(second, first)) ? second : first;
    if (newest == null) {
      if (!Files.notExists(file()) || !Files.notExists(copy())) {
        // A damaged file must not open the node to clients without a password.
        throw new UnusableDirectoryException(
            file()
                + " is damaged or unreadable. If that lasts, first make sure that the configuration has a requirepass, or the node may start WITHOUT A PASSWORD. Then remove the file and its copy. The node uses that requirepass until the other nodes send the password of the cluster");
      }
      return null;
    }
    generation = Math.max(newest.generation(), second == null ? 0 : second.generation());
    isIncomplete = !Objects.equals(first, second);
    if (!newest.equals(first)) {
      damaged = file();
    } else if (second == null && Files.exists(copy())) {
      damaged = copy();
    }
    return newest.content();
  }

  private static boolean isNewer(Stored second, Stored first) {
    return first.generation() == 0
        ? second.content().change().number() > first.content().change().number()
        : second.generation() > first.generation();
  }

  /** Returns null if the file is missing or damaged. */
  private static @Nullable Stored read(Path file) {
    try {
      String text = Files.readString(file);
      Matcher parts = FORMAT.matcher(text);
      if (!parts.matches()) {
        return null;
      }
      PasswordChange change =
          new PasswordChange(
              Long.parseLong(parts.group(1)),
              Long.parseLong(parts.group(2)),
              Integer.parseInt(parts.group(3)),
              parts.group(4));
      Content content = new Content(change, parts.group(5));
      if (parts.group(6) == null) {
        return new Stored(content, 0);
      }
      Stored stored = new Stored(content, Long.parseLong(parts.group(6)));
      return text.lines().toList().equals(lines(stored)) ? stored : null;
    } catch (AccessDeniedException e) {
      throw new UncheckedIOException(e);
    } catch (IOException | NumberFormatException e) {
      return null;
    }
  }

  /** Whether {@link #read} found that the two files differ, so that they must be written again. */
  public boolean isIncomplete() {
    return isIncomplete;
  }

  /** The file that {@link #read} found in a state that no crash explains, or null. */
  public @Nullable Path damaged() {
    return damaged;
  }

  /** Writes both files. They are durable on return. */
  public void write(Content content) throws IOException {
    List<String> lines = lines(new Stored(content, ++generation));
    for (Path each : List.of(file(), copy())) {
      ConfigFile.replace(each, lines);
      Directories.sync(directory);
    }
  }

  private static List<String> lines(Stored stored) {
    PasswordChange change = stored.content().change();
    String text =
        String.join(
            "\n",
            change.number() + " " + change.millis() + " " + change.node(),
            change.requirepass(),
            stored.content().configured(),
            stored.generation() + " ");
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return (text + Long.toHexString(crc.getValue())).lines().toList();
  }

  /**
   * Gives a restored node the last change of {@code requirepass} in the cluster that was backed up.
   * Without it, a password of ACL SETUSER that this change had replaced would be valid again. A
   * password in the configuration wins: if it differs, the node's start takes it for an edit.
   */
  public static void restore(Path directory, PasswordChange change, ServerConfig config) {
    String configured = PasswordHash.hashed(config.get(Directives.REQUIREPASS));
    try {
      new PasswordFile(directory)
          .write(new Content(change, configured.isEmpty() ? configured : change.requirepass()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the last change has set a password. A file that cannot be read may have one. */
  public static boolean hasChangedPassword(Path directory) {
    try {
      Content content = new PasswordFile(directory).read();
      return content != null
          && content.change().number() > 0
          && !content.change().requirepass().isEmpty();
    } catch (UnusableDirectoryException damaged) {
      return true; // The start explains the damage.
    }
  }

  private Path copy() {
    return directory.resolve("PASSWORD.copy");
  }

  private Path file() {
    return directory.resolve("PASSWORD");
  }
}
