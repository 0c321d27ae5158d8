package heartwood.tools.importing;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The servers of a source: one, or the masters of a Redis Cluster. Confined to one thread. */
final class Shards implements AutoCloseable {
  private static final int FIRST_SLOT_WORD = 8;

  private final String url;
  private final RetryingClient first;
  private final List<RetryingClient> servers = new ArrayList<>();

  /** The slots of each master, by its address. Empty if the source is no cluster. */
  private final Map<String, String> slots;

  private Shards(String url, RetryingClient first, Map<String, String> slots) {
    this.url = url;
    this.first = first;
    this.slots = slots;
  }

  static Shards connect(ClientOptions options) {
    RetryingClient first = RetryingClient.connect(List.of(options));
    String url = (options.tls() == null ? "redis://" : "rediss://") + options.address();
    Shards shards = new Shards(url, first, new TreeMap<>());
    try {
      shards.connectToMasters();
      return shards;
    } catch (Failure e) {
      shards.close();
      throw e;
    }
  }

  private void connectToMasters() {
    if (!"1".equals(first.info("cluster").get("cluster_enabled"))) {
      servers.add(first);
      return;
    }
    slots.putAll(readSlots());
    for (String address : slots.keySet()) {
      int colon = address.lastIndexOf(':');
      int port = Integer.parseInt(address.substring(colon + 1));
      String host = colon == 0 ? first.options().host() : address.substring(0, colon);
      servers.add(RetryingClient.connect(List.of(first.options().at(host, port))));
    }
  }

  private Map<String, String> readSlots() {
    Map<String, String> found = new TreeMap<>();
    for (String line : Words.text(first.call("CLUSTER", "NODES")).lines().toList()) {
      List<String> words = List.of(line.split(" ", -1));
      if (words.size() > FIRST_SLOT_WORD) {
        String ranges = String.join(" ", words.subList(FIRST_SLOT_WORD, words.size()));
        found.put(words.get(1).replaceFirst("@.*", ""), ranges);
      }
    }
    return found;
  }

  /** Names the source. That of a Redis Cluster changes if slots move. */
  String name() {
    return slots.isEmpty()
        ? url
        : String.format("%s (%d shards, layout %08x)", url, slots.size(), slots.hashCode());
  }

  List<RetryingClient> servers() {
    return servers;
  }

  /** Fails if slots move, because the streams of two shards have no common order. */
  void requireSameSlots() {
    if (slots.isEmpty()) {
      return;
    }
    boolean isMoving = false;
    for (RetryingClient each : servers) { // A node reports only its own migrations.
      isMoving |= Words.text(each.call("CLUSTER", "NODES")).matches("(?s).* \\[\\d+-[<>]-.*");
    }
    if (isMoving || !readSlots().equals(slots)) {
      throw Failure.failed(
          "slots of the Redis Cluster are moving, or have another master. When it is stable,"
              + " use --restart.");
    }
  }

  @Override
  public void close() {
    first.close();
    servers.forEach(RetryingClient::close);
  }
}
