package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The function libraries of running servers. Each shard of a Redis Cluster has its own, and the
 * cluster gets all of them. Stateless.
 */
final class Libraries {

  private Libraries() {}

  static boolean areDenied(RetryingClient server) {
    return ServerError.of(server.call("FUNCTION", "LIST")).is("NOPERM");
  }

  /** The code of each library. */
  static List<byte[]> of(RetryingClient server) {
    return codes(byName(server));
  }

  private static List<byte[]> codes(Map<String, String> libraries) {
    return libraries.values().stream().map(code -> code.getBytes(ISO_8859_1)).toList();
  }

  /** The code has one char for each byte. */
  private static Map<String, String> byName(RetryingClient server) {
    Map<String, String> libraries = new TreeMap<>();
    Reply reply = server.call("FUNCTION", "LIST", "WITHCODE");
    if (ServerError.of(reply).is("NOPERM")) {
      throw Failure.failed(
          "cannot read the function libraries of %s. Give the user +function|list: %s"
              .formatted(server, Words.error(reply)));
    } else if (!ServerError.of(reply).isUnknownCommand()) {
      for (Reply library : Words.list(reply)) {
        libraries.put(
            Words.text(Words.field(library, "library_name")),
            new String(Words.bytes(Words.field(library, "library_code")), ISO_8859_1));
      }
    }
    return libraries;
  }

  /**
   * Gives the cluster the libraries that the servers have now, and compares them. No command of the
   * source may be applied afterwards.
   */
  static void settle(
      List<RetryingClient> servers, RetryingClient cluster, BatchWriter writer, Settings settings) {
    if (servers.size() == 1 && !canCompare(List.of(servers.get(0), cluster), settings)) {
      return; // The commands of a single server were applied.
    }
    Map<String, String> wanted = ofAll(servers);
    Map<String, String> found = byName(cluster);
    found.forEach(
        (name, code) -> {
          boolean isImported = writer.confirmed().wasEmpty() || wanted.containsKey(name);
          if (isImported && !code.equals(wanted.get(name))) {
            writer.add(0, Words.of("FUNCTION", "DELETE", name));
          }
        });
    wanted.forEach(
        (name, code) -> {
          if (!code.equals(found.get(name))) {
            writer.add(0, Words.of("FUNCTION", "LOAD", code.getBytes(ISO_8859_1)));
            writer.boundary();
          }
        });
    writer.flush();
    requireLoaded(codes(wanted), cluster, settings);
  }

  private static boolean canCompare(List<RetryingClient> sides, Settings settings) {
    if (!settings.compares()) {
      return false;
    }
    for (RetryingClient side : sides) {
      String error = Words.error(side.call("FUNCTION", "LIST"));
      if (error != null && !ServerError.of(error).isUnknownCommand()) {
        settings.report("Could not compare the function libraries. %s answers: %s", side, error);
        return false;
      }
    }
    return true;
  }

  private static Map<String, String> ofAll(List<RetryingClient> servers) {
    Map<String, String> all = new TreeMap<>();
    Map<String, RetryingClient> owners = new HashMap<>();
    for (RetryingClient server : servers) {
      byName(server)
          .forEach(
              (name, code) -> {
                owners.putIfAbsent(name, server);
                if (!all.computeIfAbsent(name, absent -> code).equals(code)) {
                  throw Failure.failed(
                      String.format(
                          "the function library %s differs between %s and %s. Load the same code"
                              + " on both.",
                          name, owners.get(name), server));
                }
              });
    }
    return all;
  }

  /** Fails unless the cluster has a library with each code. */
  static void requireLoaded(List<byte[]> codes, RetryingClient cluster, Settings settings) {
    if (codes.isEmpty()) {
      return;
    }
    Set<String> loaded = Set.copyOf(byName(cluster).values());
    if (!codes.stream().allMatch(code -> loaded.contains(new String(code, ISO_8859_1)))) {
      throw Failure.failed(
          "the function libraries differ from the source. Use --restart to copy everything again.");
    }
    settings.report(
        "Compared %s: the code is equal.",
        RdbLoad.count(codes.size(), "function library", "function libraries"));
  }
}
