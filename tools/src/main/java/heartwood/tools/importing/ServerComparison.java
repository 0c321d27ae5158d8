package heartwood.tools.importing;

import heartwood.rdb.FileVisitor;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares running servers with the cluster, in both directions. Confined to one thread.
 *
 * <p>The result of a few replicated commands depends on how the source has laid out a value, as
 * with XTRIM ACKED. Others change a key without being replicated, as XDELEX DELREF may. So a key
 * that differs after the commands is copied again.
 */
final class ServerComparison {
  private static final int KEYS_AT_ONCE = 1000;

  private final List<RetryingClient> servers;
  private final List<ChangedKeys> changes;
  private final RetryingClient cluster;
  private final Settings settings;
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
    this.settings = settings;
    comparison = new Comparison(cluster, settings);
  }

  /** Fails if a key differs. The writer must have nothing in flight. */
  void run(BatchWriter writer) {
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
    if (writer.confirmed().wasEmpty()
        && RemoteValues.keyCount(cluster) != comparison.equalCount()) {
      findExtraKeys();
    }
    if (!changes.isEmpty() && !comparison.repairableKeys().isEmpty()) {
      copyAgain(comparison.repairableKeys(), writer);
    }
    comparison.report();
  }

  private void copyAgain(Map<Integer, List<byte[]>> keys, BatchWriter writer) {
    read(
        keys,
        new FileVisitor() {
          @Override
          public ValueVisitor key(int database, byte[] key, long expiry) {
            return new ValueCommands(
                key, expiry, new ImportedValue(writer, database, key, writer::boundary));
          }

          @Override
          public void unsupported(String what, byte @Nullable [] key, long offset) {}
        });
    writer.flush();
    Comparison second = new Comparison(cluster, settings);
    second.beginServer(new RemoteValues(servers.get(0)).hasExactExpiries(), List.of());
    read(keys, second);
    second.flush();
    // The copy of a key that has changed meanwhile is ahead of the commands that are still to come.
    changes.forEach(ChangedKeys::catchUp);
    if (keys.values().stream()
        .flatMap(List::stream)
        .noneMatch(key -> changes.stream().anyMatch(each -> each.mayContain(key)))) {
      comparison.onCopiedAgain(second);
    }
  }

  private void read(Map<Integer, List<byte[]>> keys, FileVisitor visitor) {
    for (RetryingClient server : servers) {
      RemoteValues values = new RemoteValues(server);
      keys.forEach(
          (database, all) -> {
            for (int i = 0; i < all.size(); i += KEYS_AT_ONCE) {
              List<byte[]> page = all.subList(i, Math.min(all.size(), i + KEYS_AT_ONCE));
              values.read(database, select(server, database, page, true), visitor);
            }
          });
    }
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
          keys.removeIf(Unsupported::isReserved);
          for (RetryingClient server : servers) {
            keys = select(server, database, keys, false);
          }
          for (byte[] key : keys) {
            comparison.key(database, key, ValueVisitor.NO_EXPIRY); // It expects no value.
          }
        } while (cursor != 0);
      }
      comparison.flush();
    }
  }

  /**
   * The keys that a server has with a supported type, or the others. A shard answers MOVED for the
   * keys of other shards.
   */
  private static List<byte[]> select(
      RetryingClient server, int database, List<byte[]> keys, boolean arePresent) {
    List<Reply> types =
        server.callAll(database, keys.stream().map(key -> Words.of("TYPE", key)).toList());
    return IntStream.range(0, keys.size())
        .filter(i -> arePresent == isSupported(types.get(i)))
        .mapToObj(keys::get)
        .toList();
  }

  private static boolean isSupported(Reply type) {
    return Words.error(type) == null && ValuePages.typeNamed(Words.text(type)) != null;
  }
}
