package heartwood.tools.importing;

import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Compares running servers with the cluster, in both directions. Confined to one thread. */
final class ServerComparison {
  private final List<RetryingClient> servers;
  private final List<ChangedKeys> changes;
  private final RetryingClient cluster;
  private final Comparison comparison;

  /**
   * @param changes for each server what it has changed since the copy; empty if that is not known
   */
  ServerComparison(
      List<RetryingClient> servers,
      List<ChangedKeys> changes,
      RetryingClient cluster,
      Settings settings) {
    this.servers = servers;
    this.changes = changes;
    this.cluster = cluster;
    comparison = new Comparison(cluster, settings);
  }

  /**
   * Fails if a key differs.
   *
   * @param wasEmpty whether each key of the cluster must be one of the source
   */
  void run(boolean wasEmpty) {
    long total = servers.stream().mapToLong(RemoteValues::keyCount).sum();
    try (Progress progress = Progress.beginKeys("comparing", total)) {
      for (int i = 0; i < servers.size(); i++) {
        RemoteValues values = new RemoteValues(servers.get(i));
        comparison.beginServer(
            values.hasExactExpiries(), changes.isEmpty() ? List.of() : List.of(changes.get(i)));
        values.readAll(comparison, progress::add);
      }
      comparison.beginServer(true, changes);
    }
    if (wasEmpty && RemoteValues.keyCount(cluster) != comparison.equalCount()) {
      findExtraKeys();
    }
    comparison.report();
  }

  private void findExtraKeys() {
    try (Progress progress =
        Progress.beginKeys("looking for extra keys", RemoteValues.keyCount(cluster))) {
      for (int database : RemoteValues.keyCounts(cluster).keySet()) {
        long cursor = 0;
        do {
          List<byte[]> keys = new ArrayList<>();
          cursor = RemoteValues.scan(cluster, database, cursor, keys);
          progress.add(keys.size());
          for (RetryingClient server : servers) {
            keys = absentAt(server, database, keys);
          }
          for (byte[] key : keys) {
            comparison.key(database, key, ValueVisitor.NO_EXPIRY); // It expects no value.
          }
        } while (cursor != 0);
      }
      comparison.flush();
    }
  }

  /** A shard answers MOVED for the keys of other shards. */
  private static List<byte[]> absentAt(RetryingClient server, int database, List<byte[]> keys) {
    List<Reply> replies =
        server.callAll(database, keys.stream().map(key -> Words.of("EXISTS", key)).toList());
    return IntStream.range(0, keys.size())
        .filter(i -> !replies.get(i).equals(new Reply.IntegerReply(1)))
        .mapToObj(keys::get)
        .toList();
  }
}
