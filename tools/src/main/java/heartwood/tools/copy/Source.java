package heartwood.tools.copy;

import heartwood.engine.command.Moment;
import heartwood.resp.Reply;
import heartwood.server.disk.recovery.RestorePins;
import heartwood.server.disk.recovery.SandboxState;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.importing.RemoteValues;
import heartwood.tools.importing.Shards;
import heartwood.tools.importing.SourceOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One database of the servers that a copy reads. Confined to one thread. */
final class Source implements AutoCloseable {
  private final Shards shards;
  private final int database;
  private final boolean isHeartwood;
  private final List<RemoteValues> values;

  /** Empty for a Redis, whose id changes with each restart. */
  private final String clusterId;

  /** The last connection that is known to lead to that cluster. */
  private @Nullable RespConnection checked;

  private boolean isFrozen;

  private Source(Shards shards, int database) {
    this.shards = shards;
    this.database = database;
    isHeartwood = server(0).info("server").containsKey("heartwood_version");
    values = shards.servers().stream().map(RemoteValues::new).toList();
    clusterId = readClusterId();
  }

  static Source connect(String url, SourceOptions options, int database) {
    Shards shards = Shards.connect(url, options);
    try {
      return new Source(shards, database);
    } catch (Failure e) {
      shards.close();
      throw e;
    }
  }

  String name() {
    return shards.name();
  }

  /**
   * Names the data behind the address, for the journal and the user. Each start of a sandbox has a
   * new cluster id, so its moment stands for it.
   */
  String origin() {
    if (!isHeartwood) {
      return "a Redis";
    }
    return resolve(SandboxState.PIN) instanceof Reply.Array
            && resolve(RestorePins.OF_MOMENT) instanceof Reply.Array moment
        ? "a sandbox of @%d (%s)"
            .formatted(Words.number(moment.elements().get(0)), Words.text(moment.elements().get(2)))
        : "the cluster " + clusterId;
  }

  private Reply resolve(String pin) {
    return server(0).call("TIMELINE", "RESOLVE", "#" + pin);
  }

  /** To be called between a read and its write, because the client reconnects by itself. */
  void requireSameCluster() {
    if (server(0).lastConnection() != checked && !readClusterId().equals(clusterId)) {
      throw Failure.failed(
          "another cluster or sandbox now answers at " + name() + ". Repeat this command.");
    }
    checked = server(0).lastConnection();
  }

  private String readClusterId() {
    return isHeartwood ? server(0).info("replication").getOrDefault("master_replid", "") : "";
  }

  int database() {
    return database;
  }

  /** More than one for a Redis Cluster. */
  int shardCount() {
    return values.size();
  }

  RetryingClient server(int shard) {
    return shards.servers().get(shard);
  }

  RemoteValues values(int shard) {
    return values.get(shard);
  }

  boolean isHeartwood() {
    return isHeartwood;
  }

  /** Whether all reads see one moment, so that no key can change between two of them. */
  boolean isFrozen() {
    return isFrozen;
  }

  /** Returns the moment's revision and time, for the user. */
  String freezeAt(String moment) {
    if (!isHeartwood) {
      throw Failure.usage("--at needs a source with history, but " + name() + " is no Heartwood");
    }
    Reply reply = server(0).call("TIMELINE", "RESOLVE", moment);
    ServerError error = ServerError.of(reply);
    if (!error.message().isEmpty()) {
      String advice =
          error.is("COMPACTED")
              ? "\nFor an older moment, copy from heartwood sandbox ARCHIVE --at MOMENT."
              : "";
      throw Failure.failed("--at: " + error.message() + advice);
    }
    String revision = "@" + Words.number(Words.list(reply).get(0));
    // A time also hides the keys that had expired by then, which its revision would show.
    boolean isFixed = Moment.parse(moment) instanceof Moment.Time;
    shards.servers().forEach(server -> server.freezeAt(isFixed ? moment : revision));
    isFrozen = true;
    return revision + ", written at " + Words.text(Words.list(reply).get(2));
  }

  /**
   * A SCAN of the past skips the keys whose old values are unknown, so they cannot be named.
   * Returns a warning if the source may have such keys.
   */
  Optional<String> warningOfLackingHistory() {
    String warning = "WARNING: a moment lacks the keys that have no history";
    List<String> settings = new ArrayList<>();
    for (String name :
        List.of(
            "history-exclude-pattern",
            "history-max-versions-per-key",
            "cache-keys",
            "cache-databases")) {
      if (!(server(0).call("CONFIG", "GET", name) instanceof Reply.Array setting)) {
        return Optional.of(warning + ".");
      }
      String value = Words.textOrEmpty(Words.field(setting, name));
      if (!value.isEmpty() && !(name.endsWith("per-key") && value.equals("0"))) {
        settings.add(name + " " + value);
      }
    }
    return settings.isEmpty()
        ? Optional.empty()
        : Optional.of(
            warning
                + ": "
                + String.join("; ", settings)
                + ". A sandbox of an archive with --at has them.");
  }

  /** A key that moves to another shard during a SCAN may be missed. */
  void requireSameShards() {
    shards.requireSameSlots("repeat this command");
  }

  List<Integer> otherDatabases() {
    return RemoteValues.keyCounts(server(0)).entrySet().stream()
        .filter(each -> each.getKey() != database && each.getValue() > 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  @Override
  public void close() {
    shards.close();
  }
}
