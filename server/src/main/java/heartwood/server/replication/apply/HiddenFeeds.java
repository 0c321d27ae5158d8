package heartwood.server.replication.apply;

import heartwood.engine.command.RedisText;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.statistics.KeyspaceSizes;
import heartwood.server.replication.CurrentState;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notices an ordinary key that hides a feed. Keys are not stored in the order of their names, so it
 * looks only at the feeds of all keys, and at the last feed that a reader has missed. Confined to
 * the apply thread.
 */
public final class HiddenFeeds {
  private final CurrentState state;
  private final List<byte[]> names =
      FeedName.PREFIXES.stream().map(prefix -> RedisText.ascii(prefix + "*")).toList();
  private byte @Nullable [] lastMissed;
  private volatile boolean isAny;

  HiddenFeeds(CurrentState state) {
    this.state = state;
  }

  void onMissed(byte[] name) {
    lastMissed = name;
  }

  /** To be called regularly. */
  public void sample() {
    isAny =
        state.isInitialized()
            && Stream.concat(names.stream(), Stream.ofNullable(lastMissed)).anyMatch(this::exists);
  }

  private boolean exists(byte[] name) {
    Keyspace keyspace = state.reading();
    return KeyspaceSizes.of(keyspace, List.of()).stream()
        .anyMatch(each -> keyspace.find(each.database(), name).exists());
  }

  /** Whether the last {@link #sample} found an ordinary key with the name of a feed. Any thread. */
  public boolean isAny() {
    return isAny;
  }
}
