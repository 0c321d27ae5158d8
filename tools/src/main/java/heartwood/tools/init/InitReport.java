package heartwood.tools.init;

import static java.util.stream.Collectors.joining;

import heartwood.server.config.Directives;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.RedisConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.start.PortGuide;
import heartwood.tools.client.PlainAddresses;
import heartwood.tools.console.ShellWord;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What {@code heartwood init} prints when it has succeeded. Confined to the main thread. */
final class InitReport {
  private static final int COLUMNS = 96;

  private final StringBuilder text = new StringBuilder();
  private final Path directory;

  InitReport(Path directory) {
    this.directory = directory;
  }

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
      item("Clients need a certificate, as in Redis, but from the new CA. For one named app:");
      text.append("      heartwood certs --out " + ShellWord.of(directory) + " --client app\n");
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
  void written(List<String> hosts) {
    text.append("Wrote a folder for each machine. Copy it there, and start the node:\n");
    for (String host : hosts) {
      text.append("  heartwood server ")
          .append(ShellWord.of(directory.resolve(host).resolve(NodeFolder.CONFIG)))
          .append('\n');
    }
    text.append(
        """
        Or, for the Debian service, run this in the copied folder:
          sudo install -b -o heartwood -g heartwood -m 600 * /etc/heartwood/
          sudo sed -i 's|^dir .*|dir /var/lib/heartwood|' /etc/heartwood/heartwood.conf
          sudo systemctl enable heartwood && sudo systemctl restart heartwood

        """);
  }

  void voterCount(int count) {
    if (count == 1) {
      warning("one node survives no failure. Three survive one.");
    } else if (count % 2 == 0) {
      warning(count + " nodes survive no more failures than " + (count - 1) + ".");
    }
  }

  /**
   * @param files those that init has not changed
   */
  void newPeers(List<PeerAddress> peers, String files) {
    voterCount(peers.size());
    text.append(
        """
        Put this line into %s.
        They need no restart: a node uses it to join again after it has lost its disk.
          cluster-peers %s

        """
            .formatted(files, NodeFolder.text(peers)));
  }

  void learnerAdded() {
    text.append("The learner is a member now. The status reports it as down until it starts.\n");
  }

  void removed(String host, List<String> members) {
    text.append(
        members.isEmpty()
            ? host + " was not a member of the running cluster.\n"
            : "Removed " + String.join(" and ", members) + " at " + host + " from the cluster.\n");
  }

  void retired(Path folder) {
    text.append("Its folder is now ")
        .append(folder)
        .append(". Stop the node if it still runs.\n")
        .append(
            "Its key stays valid. If others may get that, change the CA: see docs/operate/certificates.md.\n\n");
  }

  void rotated(String file) {
    text.append(
        """
        %s has the new secret. The old one still works.
        When all its clients have the new one:
          heartwood init --cluster-dir %s --drop-old %s
        """
            .formatted(directory.resolve(file), ShellWord.of(directory), ShellWord.of(file)));
  }

  void oldTokenDropped() {
    text.append("The nodes accept only the new token, and have saved it.\n");
  }

  void oldPasswordsDropped(String user) {
    text.append(
        """
        The user %s has only the new password. Clients that are logged in stay.
        Copy each folder's users.acl to its machine, or ACL LOAD would bring the old one back.
        """
            .formatted(user));
  }

  void archiver() {
    text.append(
        """
        Keep an archive running, with a user that can change no data:
          heartwood archive --to archive --cluster-dir %s --user archive
        For a systemd service, install %s as docs/reference/installation.md describes.

        """
            .formatted(ShellWord.of(directory), directory.resolve(ArchiverFolder.NAME)));
  }

  void firstUse(ServerConfig config, LocalDate lastDay) {
    PeerAddress first = config.get(Directives.CLUSTER_PEERS).get(0);
    List<String> urls =
        config.get(Directives.CLUSTER_PEERS).stream()
            .map(peer -> PortGuide.url(peer.host(), config.get(Directives.PROXY_PORT), true))
            .toList();
    text.append(
        """
        Start all nodes before %2$s. After that, they found no empty cluster.
        When all nodes have started:
          heartwood status --cluster-dir %1$s
          heartwood cli --cluster-dir %1$s PING
        With the same option, heartwood import copies the data of a Redis.

        """
            .formatted(ShellWord.of(directory), config.get(Directives.CLUSTER_FOUND_BEFORE)));
    archiver();
    new PlainAddresses(urls, List.of(), "").lines().forEach(line -> text.append(line).append('\n'));
    text.append(
        """
        Give applications these Sentinels, so that they go on when a node dies:
          %s
        The master's name is %s. The Sentinels need TLS and the application's login too.
        All clients need TLS and %s. Without Sentinel they use port %s, or %s in cluster mode.
        The nodes reach each other on port %s.
        The dashboard is at https://%s. The password of the user admin is in %s.
        Copy %s to no node, and keep it safe: it gives access to all data.

        The certificates expire on %s. Renew them before that:
          heartwood certs --renew --cluster-dir %s
        """
            .formatted(
                config.get(Directives.CLUSTER_PEERS).stream()
                    .map(
                        peer ->
                            new PeerAddress(peer.host(), config.get(Directives.SENTINEL_PORT))
                                .toString())
                    .collect(joining(",")),
                config.get(Directives.SENTINEL_MASTER_NAME),
                directory.resolve(NodeFolder.BUNDLE),
                config.get(Directives.PROXY_PORT),
                config.get(Directives.PORT),
                first.port(),
                new PeerAddress(first.host(), config.get(Directives.ADMIN_PORT)),
                directory.resolve(InitCommand.PASSWORD_FILE),
                directory.resolve("ca.key"),
                lastDay,
                ShellWord.of(directory)));
  }

  @Override
  public String toString() {
    return text.toString().stripTrailing() + "\n";
  }
}
