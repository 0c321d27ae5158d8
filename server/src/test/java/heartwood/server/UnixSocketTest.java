package heartwood.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class UnixSocketTest {
  private final Path data;
  private final Path socket;

  UnixSocketTest(@TempDir Path directory) {
    data = directory.resolve("data");
    socket = directory.resolve("s");
  }

  @Test
  void nodeServesPlainClientsOnASocketThatACrashHasLeft() throws Exception {
    listenOn(socket).close();

    try (ServerNode node = start(socket, "--unixsocketperm", "660")) {
      assertThat(Files.getPosixFilePermissions(socket))
          .isEqualTo(PosixFilePermissions.fromString("rw-rw----"));
      assertThat(send("MSET a 1 b 2", "GET b", "CLIENT INFO", "INFO", "CONFIG GET unixsocketperm"))
          .startsWith("+OK\r\n$1\r\n2\r\n")
          .contains(" addr=" + socket + ":0 laddr=" + socket + ":0 ", " flags=U ")
          .contains("redis_mode:standalone", "tcp_port:" + node.port(), "$3\r\n660\r\n");
    }

    assertThat(socket).doesNotExist();
  }

  @Test
  void fileThatIsNoSocketIsKept() throws Exception {
    Files.writeString(socket, "notes");

    assertRefused(socket, "the file exists and is not a socket");
    assertThat(socket).hasContent("notes");
  }

  @Test
  void socketInUseIsKept() throws Exception {
    try (ServerSocketChannel other = listenOn(socket)) {
      assertRefused(socket, "another process listens on it");
      assertThat(((UnixDomainSocketAddress) other.getLocalAddress()).getPath()).exists();
    }
  }

  @Test
  void unusablePathIsRefused() {
    assertRefused(socket.resolve("s"), "is not a directory that this user can write to");
    assertRefused(socket.resolveSibling("s".repeat(108)), "the path is longer than 103 bytes");
  }

  @Test
  void permissionsAreOctal() {
    assertThatThrownBy(() -> start(socket, "--unixsocketperm", "778"))
        .isInstanceOf(ConfigException.class);
  }

  private void assertRefused(Path path, String reason) {
    assertThatThrownBy(() -> start(path).close())
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith("unixsocket " + path + " cannot be bound")
        .hasMessageContaining(reason);
    assertThat(data).doesNotExist();
  }

  private ServerNode start(Path path, String... moreFlags) throws ConfigException {
    List<String> flags = new ArrayList<>(List.of(moreFlags));
    flags.addAll(SingleNode.flags(data, "--unixsocket", "" + path));
    return ServerNode.start(ConfigReader.read(flags), null);
  }

  private static ServerSocketChannel listenOn(Path path) throws IOException {
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(path));
  }

  private String send(String... commands) throws IOException {
    return EveryPort.sendLines(UnixDomainSocketAddress.of(socket), commands);
  }
}
