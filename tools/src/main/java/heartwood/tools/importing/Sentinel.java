package heartwood.tools.importing;

import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.List;
import java.util.Map;

/** A Redis Sentinel, and the master that it names for an import. Confined to one thread. */
final class Sentinel {
  private final RetryingClient server;
  private final String masterName;
  private final List<String> masterAddress;

  /**
   * @param givenName empty for the only master
   */
  Sentinel(RetryingClient server, String givenName) {
    this.server = server;
    masterName = givenName.isEmpty() ? onlyMaster() : givenName;
    masterAddress = readAddress();
  }

  /** False for a server that refuses INFO: the next use of it reports that. */
  static boolean isSentinel(RetryingClient server) {
    Reply reply = server.call("INFO", "server");
    Map<String, String> info = Words.error(reply) == null ? Words.infoFields(reply) : Map.of();
    return "sentinel".equals(info.getOrDefault("redis_mode", info.get("server_mode")));
  }

  private String onlyMaster() {
    List<String> names =
        Words.list(server.call("SENTINEL", "MASTERS")).stream()
            .map(master -> Words.text(Words.field(master, "name")))
            .sorted()
            .toList();
    if (names.size() == 1) {
      return names.get(0);
    }
    throw Failure.failed(
        "the Sentinel "
            + server
            + " monitors "
            + (names.isEmpty()
                ? "no master."
                : String.join(", ", names) + ". Choose one with --source-master."));
  }

  private List<String> readAddress() {
    Reply reply = server.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", masterName);
    if (reply instanceof Reply.Null) {
      throw Failure.failed("the Sentinel " + server + " monitors no master " + masterName + ".");
    }
    return Words.list(reply).stream().map(Words::text).toList();
  }

  String masterName() {
    return masterName;
  }

  /** Uses the login and the TLS of the given options. */
  RetryingClient connectToMaster(ClientOptions options) {
    try {
      return SourceServer.connect(
          options.at(masterAddress.get(0), Integer.parseInt(masterAddress.get(1))));
    } catch (Failure e) {
      throw Failure.failed(
          e.getMessage()
              + "\nThat is the master that the Sentinel names. The URL's login is for the master,"
              + " and --sentinel-pass gives the Sentinel another.");
    }
  }

  /**
   * Fails after a failover: the old master may still run, but clients have left it. A Sentinel that
   * is cut off from the others does not hear of a failover.
   */
  void requireSameMaster() {
    String error = Words.error(server.call("SENTINEL", "CKQUORUM", masterName));
    if (error != null && error.startsWith("NOQUORUM")) {
      throw Failure.failed(
          "the Sentinel %s reaches too few other Sentinels, which may have replaced the master %s."
                  .formatted(server, masterName)
              + " Name another Sentinel, or the master itself.");
    }
    if (!readAddress().equals(masterAddress)) {
      throw Failure.failed(masterName + " has another master now.");
    }
  }
}
