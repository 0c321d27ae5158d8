package heartwood.server.config;

import heartwood.server.config.ConfigReader.Given;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The configuration of a Redis or Valkey server that a new cluster replaces. It sorts the
 * directives into those that the nodes take over and those that are left out. Immutable.
 */
public final class RedisConfig {
  /**
   * The directives that the nodes take over. They mean the same in Redis, and name no address or
   * file of its machine.
   */
  private static final Set<String> PORTABLE =
      Set.of(
          """
          acllog-max-len client-output-buffer-limit client-query-buffer-limit
          latency-monitor-threshold loglevel maxclients notify-keyspace-events proto-max-bulk-len
          slowlog-log-slower-than slowlog-max-len tcp-backlog tcp-keepalive timeout tls-protocols
          stream-node-max-entries tracking-table-max-keys"""
              .split("\\s+", -1));

  /** The caller makes users of these. */
  private static final Set<String> ABOUT_USERS =
      Set.of("user", "aclfile", "requirepass", "rename-command", "acl-pubsub-default");

  private final List<Given> lines;
  private final Map<String, String> leftOut = new LinkedHashMap<>();
  private final ServerConfig taken;

  /**
   * Reads a file, and those that it includes.
   *
   * @param peers the nodes of the new cluster
   * @param onRemark receives each warning about a line, as a sentence
   */
  public RedisConfig(Path file, List<PeerAddress> peers, Consumer<String> onRemark)
      throws ConfigException {
    lines = ConfigReader.scan(file, onRemark);
    if (lines.stream().noneMatch(line -> LiveConfig.knows(line.name()))) {
      throw new ConfigException(file + " has no directive of Redis");
    }
    ServerConfig config = ServerConfig.defaults().with(Directives.CLUSTER_PEERS, peers);
    for (Given line : lines) {
      String name = line.name();
      String mistake = RedisDirectives.knows(name) ? RedisValues.mistakeIn(line) : null;
      if (mistake != null) {
        throw new ConfigException(mistake);
      }
      if (PORTABLE.contains(name)) {
        Directive<?> directive = Objects.requireNonNull(Directives.named(name));
        List<String> words = line.words();
        try {
          // Redis also takes several words in one pair of quotes.
          boolean isQuoted = words.size() == 1 && words.get(0).contains(" ");
          config =
              isQuoted ? config.replaced(directive, words.get(0)) : config.plus(directive, words);
        } catch (ConfigException e) {
          leftOut.put(name, e.reason());
        }
      } else if (!ABOUT_USERS.contains(name)) {
        leftOut.put(name, whyLeftOut(line, config));
      }
    }
    taken = config;
  }

  private String whyLeftOut(Given line, ServerConfig config) {
    if (!RedisDirectives.knows(line.name())) {
      return Directives.named(line.name()) == null
          ? "unknown here"
          : "the nodes have their own addresses, TLS, files and threads";
    }
    List<String> maxmemory = List.of(last("maxmemory", "0"));
    String refusal = RedisDirectives.refusal(line.name(), line.words(), maxmemory, config);
    return refusal != null ? refusal : RedisDirectives.whyIgnored(line.name(), line.words());
  }

  /** The lines for a node's file. Values that are Heartwood's defaults need none. */
  public List<String> settings() {
    List<String> settings = new ArrayList<>();
    for (Directive<?> directive : Directives.all()) {
      if (PORTABLE.contains(directive.name())
          && !taken.text(directive).equals(directive.defaultText())) {
        settings.add(ConfigRewriter.line(taken, directive));
      }
    }
    return settings;
  }

  /** The reason for each directive that is left out. */
  public Map<String, String> leftOut() {
    return new LinkedHashMap<>(leftOut);
  }

  /** Whether every client over TCP needs a certificate. */
  public boolean needsClientCertificates() {
    return last("port", "6379").equals("0")
        && !last("tls-port", "0").equals("0")
        && last("tls-auth-clients", "yes").equalsIgnoreCase("yes");
  }

  /** The words of each line with this directive. */
  public List<List<String>> all(String name) {
    return lines.stream().filter(line -> line.name().equals(name)).map(Given::words).toList();
  }

  /** The value of the last line with this directive. */
  public String last(String name, String otherwise) {
    List<List<String>> all = all(name);
    return all.isEmpty() ? otherwise : String.join(" ", all.get(all.size() - 1));
  }
}
