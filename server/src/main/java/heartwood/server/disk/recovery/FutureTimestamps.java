package heartwood.server.disk.recovery;

import heartwood.engine.command.Timeline;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import heartwood.engine.types.stream.StreamValue;
import heartwood.storage.version.VersionedStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the times in the data that stay ahead after a {@link TimeReset}. They are not changed: a
 * deadline does not say whether it was counted from the wrong date, and clients have seen the ids.
 * Confined to one thread.
 */
final class FutureTimestamps {
  private final Keyspace keyspace;
  private final KeyList expiring = new KeyList();
  private final KeyList streams = new KeyList();
  private final long nowMillis;

  /** The state must still have the old time. */
  FutureTimestamps(VersionedStore store, long nowMillis) {
    this.keyspace = RestoredState.keyspaceAt(store, store.applied().stamp());
    this.nowMillis = nowMillis;
  }

  /** Reads all keys. Returns lines for the user. */
  List<String> find() {
    for (int database = 0; database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      keyspace.scan().all((key, type) -> check(keyspace.find(key)));
    }
    List<String> lines = new ArrayList<>();
    lines.addAll(
        expiring.lines(
            "keys, or fields of them, expire only after "
                + Timeline.iso(keyspace.context().stampMillis())
                + ". Set their TTLs again:"));
    lines.addAll(streams.lines("streams have ids or delivery times in the future:"));
    return lines;
  }

  private void check(KeyEntry entry) {
    int database = keyspace.databases().selected();
    if (entry.expiry() != KeyEntry.NO_EXPIRY || entry.expiringElements() > 0) {
      expiring.add(database, entry.key);
    }
    if (ValueOperations.of(entry).open(keyspace, entry) instanceof StreamValue stream
        && isAhead(stream)) {
      streams.add(database, entry.key);
    }
  }

  private boolean isAhead(StreamValue stream) {
    return stream.lastId().millis() > nowMillis
        || stream.groups().stream()
            .flatMap(group -> group.consumers().stream())
            .anyMatch(
                consumer -> consumer.pendingCount() > 0 && consumer.activeMillis() > nowMillis);
  }
}
