package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Wildcard addresses open the address families that they open in Redis. The nodes run in a network
 * namespace of their own, which has only loopback. So no other machine can reach them, and all
 * ports are free.
 */
@Tag("slow")
@Tag("long")
class WildcardBindTest {
  private static final String UP = "ip link set lo up";

  private final Path directory;

  WildcardBindTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void eachWildcardOpensItsOwnFamily() {
    assertThat(probe(true, "* -::*", "0.0.0.0 ::", "0.0.0.0", "::*"))
        .contains(
            "bind * -::*: port [IPv4, IPv6] admin [IPv4, IPv6]",
            "bind 0.0.0.0 ::: port [IPv4, IPv6] admin [IPv4, IPv6]",
            "bind 0.0.0.0: port [IPv4] admin [IPv4]",
            "bind ::*: port [IPv6] admin [IPv6]");
  }

  @Test
  void withoutEpollBothWildcardsShareOneSocket() {
    assertThat(probe(false, "* -::*", "0.0.0.0"))
        .contains(
            "bind * -::*: port [IPv4, IPv6] admin [IPv4, IPv6]",
            "bind 0.0.0.0: port [IPv4] admin [IPv4]");
  }

  private String probe(boolean hasEpoll, String... binds) {
    assumeTrue(System.getProperty("os.name").equals("Linux"), "only Linux has network namespaces");
    Installed.require("ip");
    RedisTool unshare = RedisTool.require("unshare");
    assumeTrue(
        unshare.tryRun("-rn", "sh", "-c", UP + " && ip address").contains("inet6 ::1"),
        "this user cannot make a network namespace with IPv6");
    List<Object> words = new ArrayList<>(List.of("-rn", "sh", "-c", UP + " && exec \"$@\"", "sh"));
    words.add(Path.of(System.getProperty("java.home"), "bin", "java"));
    words.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    words.add("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
    words.addAll(List.of("-XX:TieredStopAtLevel=1", "-Dio.netty.transport.noNative=" + !hasEpoll));
    words.addAll(List.of("-cp", System.getProperty("java.class.path"), Probe.class.getName()));
    words.add(directory);
    words.addAll(List.of(binds));
    return unshare.run(words.toArray());
  }

  /** Runs inside the namespace. Its arguments are a data directory and values of bind. */
  static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) throws ConfigException {
      for (String bind : List.of(arguments).subList(1, arguments.length)) {
        String flags = "--admin-port 8080 --admin-token t --bind " + bind + " --admin-bind " + bind;
        List<String> words = new ArrayList<>(List.of(flags.split(" ", -1)));
        words.addAll(List.of("--dir", arguments[0]));
        try (ServerNode node = ServerNode.start(ConfigReader.read(words), null)) {
          System.out.printf(
              "bind %s: port %s admin %s%n",
              bind, families(node.port()), families(node.adminPort()));
        }
      }
    }

    private static List<String> families(int port) {
      return List.of("IPv4", "IPv6").stream()
          .filter(family -> accepts(family.equals("IPv4") ? "127.0.0.1" : "::1", port))
          .toList();
    }

    private static boolean accepts(String host, int port) {
      try (Socket socket = new Socket(host, port)) {
        return socket.isConnected();
      } catch (IOException refused) {
        return false;
      }
    }
  }
}
