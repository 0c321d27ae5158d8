package heartwood.server.net.socket;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The file of a Unix socket. Immutable. Its methods block. */
public final class UnixSocketFile {
  /** The limit of macOS. Linux allows four bytes more. */
  private static final int MAX_PATH_BYTES = 103;

  /** S_IFMT and S_IFSOCK of stat(2). */
  private static final int TYPE_BITS = 0xF000;

  private static final int SOCKET_TYPE = 0xC000;

  private final Path path;

  public UnixSocketFile(String path) {
    this.path = Path.of(path);
  }

  public Path path() {
    return path;
  }

  /**
   * Checks that a node may listen here, and changes nothing. A socket that a crashed process has
   * left is no obstacle. Unlike Redis, a node never replaces another file, or a socket in use.
   *
   * @param dataDirectory may hold the socket, although it does not exist yet
   */
  public void requireFree(Path dataDirectory) throws IOException {
    if (path.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
      throw new IOException("the path is longer than " + MAX_PATH_BYTES + " bytes");
    }
    Path parent = path.toAbsolutePath().normalize().getParent();
    if (parent != null
        && !parent.equals(dataDirectory.toAbsolutePath().normalize())
        && !(Files.isDirectory(parent) && Files.isWritable(parent))) {
      throw new IOException(parent + " is not a directory that this user can write to");
    }
    requireAbsentOrStale();
  }

  private void requireAbsentOrStale() throws IOException {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    if ((mode & TYPE_BITS) != SOCKET_TYPE) {
      throw new IOException("the file exists and is not a socket");
    }
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.configureBlocking(false); // A listener whose backlog is full would block the start.
      probe.connect(UnixDomainSocketAddress.of(path));
    } catch (ConnectException refused) {
      return;
    }
    throw new IOException("another process listens on it");
  }

  /** Deletes the socket that a crashed process has left, if there is one. */
  public void deleteIfStale() throws IOException {
    requireAbsentOrStale();
    Files.deleteIfExists(path);
  }

  /**
   * @param group a name or a number; empty leaves the group as it is
   */
  public void setGroup(String group) throws IOException {
    if (!group.isEmpty()) {
      try {
        Files.setAttribute(
            path,
            "posix:group",
            path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group));
      } catch (IOException e) {
        throw new IOException("unixsocketgroup " + group + " is not a group of this user", e);
      }
    }
  }

  /**
   * @param mode as for chmod; 0 leaves the permissions as they are
   */
  public void setPermissions(int mode) throws IOException {
    if (mode != 0) {
      Files.setAttribute(path, "unix:mode", mode);
    }
  }
}
