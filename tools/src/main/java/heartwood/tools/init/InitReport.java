package heartwood.tools.init;

import static java.util.stream.Collectors.joining;

import heartwood.server.config.Directives;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.RedisConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What {@code heartwood init} prints when it has succeeded. Confined to the main thread. */
final class InitReport {
  private static final int COLUMNS = 96;

  private static final String START =
      """
      Copy each folder to its machine, and start the node there:
        heartwood server FOLDER/heartwood.conf
      Or, as the Debian service, whose user must own the keys:
        sudo install -b -o heartwood -g heartwood -m 600 FOLDER/* /etc/heartwood/
        sudo sed -i 's|^dir .*|dir /var/lib/heartwood|' /etc/heartwood/heartwood.conf
        sudo systemctl enable heartwood && sudo systemctl restart heartwood

      """;

  private final StringBuilder text = new StringBuilder();

  void warning(String sentence) {
    text.append("Warning: ").append(sentence).append("\n\n");
  }

  void takenOver(RedisConfig redis, RedisUsers users) {
    text.append("Taken over from Redis' files, without changes that were never saved:\n");
    List<String> settings = redis.settings();
    item("Settings that differ from the defaults: " + listed(settings));
    item("Users, without access to history: " + listed(List.copyOf(users.lines().keySet())));
    users.notes().forEach(this::item);
    if (redis.needsClientCertificates()) {
      item(
          "Clients need a certificate, as in Redis, but from the new CA: heartwood certs --out DIR"
              + " --client NAME");
    }
    Map<String, List<String>> namesByReason = new LinkedHashMap<>();
    redis
        .leftOut()
        .forEach(
            (name, reason) ->
                namesByReason.computeIfAbsent(reason, first -> new ArrayList<>()).add(name));
    text.append(namesByReason.isEmpty() ? "" : "Left out:\n");
    namesByReason.entrySet().stream()
        .sorted(Map.Entry.comparingByValue((a, b) -> a.size() - b.size()))
        .forEach(each -> item(String.join(", ", each.getValue()) + ": " + each.getKey()));
    text.append('\n');
  }

  private static String listed(List<String> names) {
    return names.isEmpty() ? "none." : String.join(", ", names) + ".";
  }

  private void item(String sentence) {
    String wrapped = sentence.replaceAll("(.{1," + COLUMNS + "})(?: |$)", "$1\n");
    text.append(wrapped.lines().collect(joining("\n    ", "  - ", "\n")));
  }

  /**
   * @param hosts the names of the new folders
   */
  void nextSteps(Path directory, List<String> hosts, Instant until, boolean areAdded) {
    Path first = directory.resolve(hosts.get(0));
    ServerConfig config = NodeFolder.config(first);
    List<PeerAddress> peers = config.get(Directives.CLUSTER_PEERS);
    if (peers.size() == 1) {
      warning("one node survives no failure. Three survive one.");
    } else if (peers.size() % 2 == 0) {
      warning(peers.size() + " nodes survive no more failures than " + (peers.size() - 1) + ".");
    }
    text.append("Wrote a folder for each machine:\n");
    hosts.forEach(host -> text.append("  ").append(directory.resolve(host)).append('\n'));
    text.append('\n').append(START);
    if (areAdded) {
      text.append("A new node joins by itself. Put this line into the files of the earlier nodes,")
          .append(" so that each\ncan join again after it has lost its disk:\n  cluster-peers ")
          .append(NodeFolder.text(peers))
          .append("\n\n");
    } else {
      firstUse(directory, config);
    }
    text.append(
        """
        The certificates expire on %s. To renew one, run this, and copy node.crt and node.key again:
          heartwood certs --ca %s --out %s %s
        """
            .formatted(
                LocalDate.ofInstant(until, ZoneOffset.UTC),
                quoted(directory),
                quoted(first),
                Hosts.canonical(hosts.get(0))));
  }

  private void firstUse(Path directory, ServerConfig config) {
    List<PeerAddress> peers = config.get(Directives.CLUSTER_PEERS);
    String options = "--user admin --cacert " + quoted(directory.resolve("ca.crt"));
    if (config.get(TlsDirectives.AUTH_CLIENTS).equals("yes")) {
      options += " --cert " + quoted(directory.resolve(InitCommand.CLIENT + ".crt"));
      options += " --key " + quoted(directory.resolve(InitCommand.CLIENT + ".key"));
    }
    int port = config.get(Directives.PROXY_PORT);
    String addresses =
        peers.stream().map(peer -> new PeerAddress(peer.host(), port) + "").collect(joining(","));
    text.append(
        """
        When all nodes have started:
          export REDISCLI_AUTH="$(cat %1$s)"
          heartwood status %2$s
          heartwood import redis://USER:PASSWORD@HOST:PORT %2$s
          heartwood archive --to archive %2$s

        Clients use TLS: plain ones on port %3$s, Redis Cluster clients on %4$s. The nodes meet on %5$s.
        The dashboard is at https://%6$s, and its token is in %7$s.
        Copy %8$s to no node, and keep it safe: it gives access to all data.
        """
            .formatted(
                quoted(directory.resolve(InitCommand.PASSWORD_FILE)),
                options + " -p " + quoted(addresses),
                port,
                config.get(Directives.PORT),
                peers.get(0).port(),
                new PeerAddress(peers.get(0).host(), config.get(Directives.ADMIN_PORT)),
                directory.resolve(InitCommand.TOKEN_FILE),
                directory.resolve("ca.key")));
  }

  /** One word for a shell. */
  private static String quoted(Object value) {
    String word = value.toString();
    return word.matches("[\\w@%+:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
