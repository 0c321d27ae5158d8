package heartwood.raft.node;

import heartwood.raft.core.CoreOptions;

/**
 * The settings of a node. Immutable. To change some of them, begin with {@link #DEFAULT}: {@code
 * DEFAULT.toBuilder().maxLogBytes(1 << 20).build()}.
 *
 * @param cacheBytes how many bytes of recent entries to keep in memory for peers and for applying
 * @param maxLogBytes above this size the log is compacted up to the durable state
 * @param unknownAfterTicks how long a node that lost the leadership waits for the outcome of its
 *     proposals
 * @param snapshotChunkBytes how many bytes of a snapshot one message carries; it must fit into one
 *     frame
 * @param snapshotBytesPerTick how many bytes of snapshots to send per tick to all peers together; 0
 *     for no limit
 * @param digestIntervalTicks how often a leader sends the digest of its state
 * @param maxWriteTicks a write to the log that takes this long means that the disk is stalled
 */
public record NodeOptions(
    CoreOptions core,
    long cacheBytes,
    long maxLogBytes,
    int unknownAfterTicks,
    int snapshotChunkBytes,
    long snapshotBytesPerTick,
    int digestIntervalTicks,
    int maxWriteTicks) {
  public static final NodeOptions DEFAULT =
      new NodeOptions(
          CoreOptions.DEFAULT, 16L << 20, 1L << 30, 150, (1 << 20) - 1024, 1 << 20, 100, 100);

  /** A builder that begins with these settings. */
  public Builder toBuilder() {
    return new Builder(this);
  }

  /** A copy with different core settings. */
  public NodeOptions withCore(CoreOptions core) {
    return toBuilder().core(core).build();
  }

  /** Changes some of the settings. The names are those of {@link NodeOptions}. Not thread-safe. */
  public static final class Builder {
    private CoreOptions core;
    private long cacheBytes;
    private long maxLogBytes;
    private int unknownAfterTicks;
    private int snapshotChunkBytes;
    private long snapshotBytesPerTick;
    private int digestIntervalTicks;
    private int maxWriteTicks;

    private Builder(NodeOptions options) {
      core = options.core;
      cacheBytes = options.cacheBytes;
      maxLogBytes = options.maxLogBytes;
      unknownAfterTicks = options.unknownAfterTicks;
      snapshotChunkBytes = options.snapshotChunkBytes;
      snapshotBytesPerTick = options.snapshotBytesPerTick;
      digestIntervalTicks = options.digestIntervalTicks;
      maxWriteTicks = options.maxWriteTicks;
    }

    public Builder core(CoreOptions value) {
      core = value;
      return this;
    }

    public Builder cacheBytes(long value) {
      cacheBytes = value;
      return this;
    }

    public Builder maxLogBytes(long value) {
      maxLogBytes = value;
      return this;
    }

    public Builder unknownAfterTicks(int value) {
      unknownAfterTicks = value;
      return this;
    }

    public Builder snapshotChunkBytes(int value) {
      snapshotChunkBytes = value;
      return this;
    }

    public Builder snapshotBytesPerTick(long value) {
      snapshotBytesPerTick = value;
      return this;
    }

    public Builder digestIntervalTicks(int value) {
      digestIntervalTicks = value;
      return this;
    }

    public Builder maxWriteTicks(int value) {
      maxWriteTicks = value;
      return this;
    }

    public NodeOptions build() {
      return new NodeOptions(
          core,
          cacheBytes,
          maxLogBytes,
          unknownAfterTicks,
          snapshotChunkBytes,
          snapshotBytesPerTick,
          digestIntervalTicks,
          maxWriteTicks);
    }
  }
}
