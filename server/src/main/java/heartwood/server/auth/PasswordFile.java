package heartwood.server.auth;

import heartwood.server.config.ConfigFile;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.users.PasswordChange;
import heartwood.server.users.PasswordHash;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code PASSWORD} in a node's directory, with the last change of the password. Only its
 * owner may read it. Confined to one thread at a time.
 *
 * <pre>
 *   number millis node
 *   requirepass of that change: sha256:… or an empty line
 *   requirepass of the configuration when this was written, in the same form
 * </pre>
 */
public final class PasswordFile {
  /**
   * @param configured the configuration's password at that time. If it is different now, the
   *     configuration was edited since
   */
  record Content(PasswordChange change, String configured) {}

  private final Path directory;

  PasswordFile(Path directory) {
    this.directory = directory;
  }

  /** Reads the last change. Returns null if there is no file. */
  @Nullable Content read() {
    Path file = file();
    if (!Files.exists(file)) {
      return null;
    }
    try {
      List<String> lines = Files.readAllLines(file);
      String[] head = lines.get(0).split(" ", -1);
      return new Content(
          new PasswordChange(
              Long.parseLong(head[0]),
              Long.parseLong(head[1]),
              Integer.parseInt(head[2]),
              lines.get(1)),
          lines.get(2));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      // A damaged file must not open the node to clients without a password.
      throw new UnusableDirectoryException(
          file
              + " is damaged: remove it, and the node starts with the requirepass of its configuration"
              + " until the other nodes tell it the cluster's",
          e);
    }
  }

  /** Writes the file. It is durable on return. */
  void write(Content content) throws IOException {
    PasswordChange change = content.change();
    ConfigFile.replace(
        file(),
        List.of(
            change.number() + " " + change.millis() + " " + change.node(),
            change.requirepass(),
            content.configured()));
    Directories.sync(directory);
  }

  /**
   * Gives a restored node the last change of the cluster that was backed up. Without it, a password
   * of ACL SETUSER that this change had replaced would be valid again. A password in the
   * configuration wins: if it differs, the node's start takes it for an edit.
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

  private Path file() {
    return directory.resolve("PASSWORD");
  }
}
