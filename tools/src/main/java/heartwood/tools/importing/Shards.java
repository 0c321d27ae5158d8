package heartwood.tools.importing;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a source: one, the master that a Sentinel names, or the masters of a Redis
 * Cluster. Confined to one thread.
 */
public final class Shards implements AutoCloseable {
  private static final int FIRST_SLOT_WORD = 8;
  private static final int SLOT_COUNT = 16_384;

  /** The server of the URL. */
  private final RetryingClient first;

  private final List<RetryingClient> servers = new ArrayList<>();

  /** The slots of each master, by its address. Empty if the source is no cluster. */
  private final Map<String, String> slots = new TreeMap<>();

  /** The host names that masters announce, by their address. */
  private final Map<String, String> hostNames = new TreeMap<>();

  private @Nullable Sentinel sentinel;

  private Shards(RetryingClient first) {
    this.first = first;
  }

  public static Shards connect(String url, SourceOptions given) {
    ClientOptions options = SourceUrl.parse(url, given.tls());
    Shards shards = new Shards(connectFirst(given.withSentinelLogin(options)));
    try {
      shards.connectToMasters(options, given);
      return shards;
    } catch (Failure e) {
      shards.close();
      throw e;
    }
  }

  /** A Sentinel without a password refuses the login that its master needs. */
  private static RetryingClient connectFirst(ClientOptions options) {
    SourceServer.requireAnswer(options);
    try {
      return RetryingClient.connectToSource(options);
    } catch (Failure refusal) {
      RetryingClient guest = RetryingClient.connectToSource(options.withLogin("", ""));
      if (Sentinel.isSentinel(guest)) {
        return guest;
      }
      guest.close();
      throw refusal;
    }
  }

  private void connectToMasters(ClientOptions options, SourceOptions given) {
    if (Sentinel.isSentinel(first)) {
      sentinel = new Sentinel(first, given.masterName());
      servers.add(sentinel.connectToMaster(options));
    } else if (!given.masterName().isEmpty() || given.hasSentinelLogin()) {
      throw Failure.usage(
          "--source-master and --sentinel-pass need a Sentinel, but " + first + " is none");
    } else if ("1".equals(first.info("cluster").get("cluster_enabled"))) {
      slots.putAll(readSlots());
      requireAllSlots();
      slots.keySet().forEach(address -> servers.add(connectToShard(address)));
    } else {
      servers.add(first);
    }
  }

  /** A certificate may name the announced host, or the IP address. */
  private RetryingClient connectToShard(String address) {
    int colon = address.lastIndexOf(':');
    int port = Integer.parseInt(address.substring(colon + 1));
    ClientOptions options =
        first.options().at(colon == 0 ? first.options().host() : address.substring(0, colon), port);
    String hostName = hostNames.getOrDefault(address, "");
    if (options.tls() == null || hostName.isEmpty()) {
      return SourceServer.connect(options);
    }
    try {
      return SourceServer.connect(options.at(hostName, port));
    } catch (Failure byName) {
      try {
        return SourceServer.connect(options);
      } catch (Failure byAddress) {
        throw Failure.failed(byName.getMessage() + "\n" + byAddress.getMessage());
      }
    }
  }

  /** The second word of a line is {@code ip:port@bus-port[,host-name[,…]]}. */
  private Map<String, String> readSlots() {
    Map<String, String> found = new TreeMap<>();
    for (String line : Words.text(first.call("CLUSTER", "NODES")).lines().toList()) {
      List<String> words = List.of(line.split(" ", -1));
      if (words.size() > FIRST_SLOT_WORD) {
        String[] names = words.get(1).split(",", -1);
        String address = names[0].replaceFirst("@.*", "");
        found.put(address, String.join(" ", words.subList(FIRST_SLOT_WORD, words.size())));
        hostNames.put(address, names.length > 1 ? names[1] : "");
      }
    }
    return found;
  }

  /** The keys of a slot without a known master may be on a server that this node has not met. */
  private void requireAllSlots() {
    int count = 0;
    for (String range : String.join(" ", slots.values()).split(" ", -1)) {
      if (range.matches("\\d+(-\\d+)?")) {
        String[] ends = range.split("-", -1);
        count += Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1;
      }
    }
    if (count < SLOT_COUNT) {
      throw Failure.failed(
          "%s knows the masters of %d of the %d slots. Name another node, or assign the slots."
              .formatted(first, count, SLOT_COUNT));
    }
  }

  /** Names the source. That of a Redis Cluster changes if slots move. */
  public String name() {
    String scheme = first.options().tls() == null ? "redis://" : "rediss://";
    String url = (first.options().isUnixSocket() ? "unix://" : scheme) + first;
    if (sentinel != null) {
      return url + " (master " + sentinel.masterName() + ")";
    }
    return slots.isEmpty()
        ? url
        : String.format("%s (%d shards, layout %08x)", url, slots.size(), slots.hashCode());
  }

  /** Names the spool of a shard. Under a Sentinel, it stays the same through a failover. */
  String spoolName(int shard) {
    return sentinel == null ? servers.get(shard).toString() : first + "-" + sentinel.masterName();
  }

  public List<RetryingClient> servers() {
    return servers;
  }

  /**
   * Fails if a master changes, or if slots move: the streams of two shards have no common order.
   */
  void requireSameSlots() {
    requireSameSlots("use --restart");
  }

  /**
   * @param remedy what to do once the slots stay where they are
   */
  public void requireSameSlots(String remedy) {
    if (sentinel != null) {
      sentinel.requireSameMaster();
    }
    if (slots.isEmpty()) {
      return;
    }
    boolean isMoving = false;
    for (RetryingClient each : servers) { // A node reports only its own migrations.
      isMoving |= Words.text(each.call("CLUSTER", "NODES")).matches("(?s).* \\[\\d+-[<>]-.*");
    }
    if (isMoving || !readSlots().equals(slots)) {
      throw Failure.failed(
          "slots of the Redis Cluster are moving, or have another master. When it is stable, "
              + remedy
              + ".");
    }
  }

  @Override
  public void close() {
    first.close();
    servers.forEach(RetryingClient::close);
  }
}
