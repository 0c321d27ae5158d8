package heartwood.tests.compat;

import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * An nginx or HAProxy that runs a recipe of {@code deploy/proxy} in front of three nodes. The
 * recipe's addresses are replaced by loopback, and TLS is removed.
 */
record ReverseProxy(Process process, int port) implements AutoCloseable {

  /** One process that writes nothing outside its directory. */
  private static final String NGINX =
      """
      daemon off; master_process off; pid nginx.pid; error_log stderr;
      events {}
      http {
        access_log off;
        client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi;
        uwsgi_temp_path uwsgi; scgi_temp_path scgi;
        include recipe.conf;
      }
      """;

  static ReverseProxy nginx(LocalCluster cluster, Path directory) throws IOException {
    Installed.require("nginx");
    int port = FreePorts.find(1).get(0);
    Files.writeString(
        directory.resolve("recipe.conf"),
        recipe("nginx.conf", cluster)
            .replace("443 ssl http2", "127.0.0.1:" + port)
            .replace("https://", "http://")
            .replaceAll("(ssl_certificate|proxy_ssl_).*", ""));
    Path config = Files.writeString(directory.resolve("nginx.conf"), NGINX);
    return start(port, directory, "nginx", "-e", "stderr", "-p", "" + directory, "-c", "" + config);
  }

  static ReverseProxy haproxy(LocalCluster cluster, Path directory) throws IOException {
    Installed.require("haproxy");
    int port = FreePorts.find(1).get(0);
    String recipe =
        recipe("haproxy.cfg", cluster)
            .replace("10.0.0.10:6379", "127.0.0.1:" + port)
            .replace("default-server check-ssl ca-file ca.crt", "")
            .replace("inter 1s", "inter 1m") // A busy machine must not fail the checks.
            .replace("timeout connect 1s", "timeout connect 1m");
    Path config =
        Files.writeString(directory.resolve("haproxy.cfg"), "global\nmaxconn 100\n" + recipe);
    return start(port, directory, "haproxy", "-db", "-f", config.toString());
  }

  private static String recipe(String name, LocalCluster cluster) throws IOException {
    String text = Files.readString(Path.of("..", "deploy", "proxy", name));
    for (int node = 1; node <= 3; node++) {
      MemberAddress member = cluster.address(node);
      text =
          text.replace("10.0.0." + node + ":6382", "127.0.0.1:" + member.adminPort())
              .replace(
                  "10.0.0." + node + ":6379 check port 6382",
                  "127.0.0.1:" + member.proxyPort() + " check port " + member.adminPort());
    }
    return text;
  }

  private static ReverseProxy start(int port, Path directory, String... command)
      throws IOException {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(List.of(command))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    ReverseProxy proxy = new ReverseProxy(process, port);
    try {
      Await.until(command[0] + " listens", () -> !process.isAlive() || proxy.listens());
      if (!process.isAlive()) {
        throw new AssertionError(command[0] + " has ended: " + Files.readString(output));
      }
      return proxy;
    } catch (RuntimeException | Error e) {
      proxy.close();
      throw e;
    }
  }

  private boolean listens() {
    try {
      RawConnection.open(port).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
