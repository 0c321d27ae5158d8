package heartwood.embedded;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.HeapShare;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.socket.LoopbackPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the configurations of an embedded cluster's nodes. Immutable.
 *
 * @param given the user's directives, each with its words
 * @param heapBytes the part of the heap for which each node is sized
 */
record NodeConfigs(Map<String, List<String>> given, long heapBytes) {
  private static final String SENTINEL_PORT = "sentinel-port";

  /**
   * Test machines are often overloaded, so no pause of a few seconds may cause an election or an
   * error. {@link Heartwood} starts the elections that it needs.
   */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "election-timeout-ms", "10000",
          "leader-wait-ms", "30000",
          "disk-stall-max-ms", "60000",
          "replication-hold-bytes", "0",
          "disk-min-free", "0",
          "log-max-bytes", "16mb",
          "scrub-interval", "0",
          "busy-poll-us", "0",
          "io-threads", "1");

  /**
   * @throws IllegalArgumentException if a given directive is wrong, or is one of the cluster's own
   */
  ServerConfig of(MemberAddress self, List<MemberAddress> members, Path directory) {
    Map<String, List<String>> directives = new LinkedHashMap<>();
    DEFAULTS.forEach((name, value) -> directives.put(name, List.of(value)));
    directives.put(SENTINEL_PORT, List.of(String.valueOf(LoopbackPorts.reserve())));
    directives.putAll(given);
    for (String port : List.of(SENTINEL_PORT, "sentinel-replica-port")) {
      if (members.size() > 1 && given.containsKey(port) && !given.get(port).equals(List.of("0"))) {
        throw new IllegalArgumentException(
            port + ": several nodes cannot share a port, so each has its own; see sentinelUris()");
      }
    }
    for (Map.Entry<String, List<String>> own : own(self, members, directory).entrySet()) {
      if (directives.put(own.getKey(), own.getValue()) != null) {
        throw new IllegalArgumentException(own.getKey() + ": an embedded cluster sets it itself");
      }
    }
    List<String> flags = new ArrayList<>();
    directives.forEach(
        (name, words) -> {
          flags.add("--" + name);
          flags.addAll(words);
        });
    try {
      return HeapShare.within(ConfigReader.read(flags), heapBytes);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
  }

  private static Map<String, List<String>> own(
      MemberAddress self, List<MemberAddress> members, Path directory) {
    return Map.of(
        "cluster-id", List.of(String.valueOf(directory.getFileName())),
        "cluster-members", members.stream().map(MemberAddress::toString).toList(),
        "cluster-bootstrap", List.of("yes"),
        "node-id", List.of(String.valueOf(self.id())),
        "bind", List.of(self.host()),
        "port", List.of(String.valueOf(self.redirectPort())),
        "proxy-port", List.of(String.valueOf(self.proxyPort())),
        "dir", List.of(directory.resolve("node-" + self.id()).toString()));
  }
}
