package heartwood.engine.cache;

import heartwood.engine.keyspace.CacheHazards;
import heartwood.engine.keyspace.CacheListener;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.storage.ReadTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one node knows about the cache: its size, and the use of its keys. While the settings name
 * no key, the keyspace does not call it. Confined to the apply thread, except {@link #status} and
 * {@link #onUse}.
 */
public final class Cache implements CacheListener {
  /** An eviction frees the excess plus 1/100 of the limit, so that keys are evicted in batches. */
  private static final int BATCH_SHARE = 100;

  private static final int MAX_OVERSIZED = 16;

  /** The metadata keys of values that alone exceeded cache-max-bytes, since the last search. */
  private final List<byte[]> oversized = new ArrayList<>();

  private final CacheHazards hazards = new CacheHazards();

  private volatile CacheStatus status = CacheStatus.NONE;

  /** Null while the settings name no key. */
  private volatile @Nullable UseTable uses;

  private @Nullable Keyspace keyspace;
  private SpaceLimit space = SpaceLimit.NONE;

  /** Null while the settings name no key. */
  private @Nullable CacheSize size;

  /** The bytes that the current log entry has added to cache keys. */
  private long grownBytes;

  private final long heapBytes;

  public Cache() {
    this(Runtime.getRuntime().maxMemory());
  }

  /**
   * @param heapBytes limits how many sizes and positions of keys are remembered
   */
  Cache(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  /**
   * Switches to the keyspace of a store that was just opened or installed. The count begins again.
   */
  public void attachTo(Keyspace loaded) {
    keyspace = loaded;
    size = null;
    status = CacheStatus.NONE;
  }

  /** Called after each entry, and after {@link #attachTo}, once the keyspace is initialized. */
  @SuppressWarnings("ReferenceEquality") // Each change creates new settings.
  public void endEntry(long revision) {
    CacheSettings settings = keyspace().history().rules().cache();
    boolean hasChanged = settings != status.settings();
    if (hasChanged) {
      follow(settings);
    }
    if (size != null) {
      size.endEntry(keyspace().history().latest());
    }
    if (size != null || hasChanged) {
      publish(settings);
      fitUses(revision);
    }
    grownBytes = 0;
  }

  private void follow(CacheSettings settings) {
    if (size == null || !size.suits(settings)) {
      size =
          settings.namesKeys()
              ? new CacheSize(keyspace(), settings, heapBytes, this::onMeasured)
              : null;
      keyspace().participants().cache().listener(size == null ? null : this);
    }
  }

  /**
   * Creates, enlarges or drops the table of uses. Use is tracked without a limit too, or the first
   * eviction would not know the hot keys.
   */
  private void fitUses(long revision) {
    UseTable table = uses;
    if (size == null) {
      uses = null;
      return;
    }
    UseTable fitting =
        (table == null ? new UseTable(revision) : table)
            .fitFor(status.keys(), status.settings().maxBytes());
    if (fitting != table) {
      uses = fitting;
    }
  }

  private void publish(CacheSettings settings) {
    Amount total = size == null ? new Amount() : size.total();
    boolean isCounted = size == null || size.isCounted();
    status =
        new CacheStatus(settings, total.bytes, total.keys, total.evictableKeys, isCounted, space);
  }

  /** How often the size was found inconsistent, and was counted again. Only a bug causes that. */
  public long miscounts() {
    return size == null ? 0 : size.miscounts();
  }

  /**
   * Sets the limit that follows from a lack of space. It applies only if cache-max-bytes is set.
   */
  public void limitTo(SpaceLimit limit) {
    space = limit;
    publish(status.settings());
  }

  /** The status after the last entry. Any thread may call this. */
  public CacheStatus status() {
    return status;
  }

  /** Whether {@link #countPage} has keys or values left to measure. */
  public boolean isCounting() {
    return size != null && size.isCounting();
  }

  /** Counts some more keys, between two entries. */
  public void countPage(ReadTxn txn) {
    size().countPage(txn);
    publish(status.settings());
  }

  /** How many bytes an eviction should free now; 0 if the cache is within its limit. */
  public long excessBytes() {
    long maxBytes = status.limitBytes();
    return status.isOverLimit() ? status.bytes() - maxBytes + maxBytes / BATCH_SHARE : 0;
  }

  /**
   * Begins a search for keys to evict. There must be {@link #excessBytes}. The search is valid
   * until the next {@link #attachTo}.
   */
  public VictimSearch searchVictims(ReadTxn txn) {
    UseTable table = Objects.requireNonNull(uses);
    VictimSearch search =
        new VictimSearch(keyspace(), status.settings(), table, size(), excessBytes(), space, txn);
    oversized.forEach(each -> search.addIfOversized(each, txn));
    oversized.clear();
    return search;
  }

  @Override
  public void onUse(byte[] metadataKey) {
    UseTable table = uses;
    if (table != null) {
      table.touch(KeyLayout.hashOf(metadataKey));
    }
  }

  @Override
  public void onSave(byte[] metadataKey, boolean wasStored, byte @Nullable [] row, ReadTxn txn) {
    if (isFollowing()) {
      onGrowth(size().onSave(metadataKey, wasStored, row, txn));
    }
    if (row != null) {
      onUse(metadataKey);
    }
  }

  /**
   * False once the current entry has changed which keys are cache keys. Its further writes are
   * ignored, because the count begins again at its end.
   */
  private boolean isFollowing() {
    return size().suits(keyspace().history().rules().cache());
  }

  private void onMeasured(byte[] metadataKey, long bytes) {
    if (exceedsLimit(bytes)) {
      if (oversized.size() == MAX_OVERSIZED) {
        oversized.remove(0); // A follower never searches, so nothing else would bound this list.
      }
      oversized.add(metadataKey);
    }
  }

  private boolean exceedsLimit(long bytes) {
    long maxBytes = status.settings().maxBytes();
    return maxBytes > 0 && bytes > maxBytes;
  }

  @Override
  public void onElement(
      byte[] metadataKey, byte[] elementKey, byte @Nullable [] value, ReadTxn txn) {
    if (isFollowing()) {
      onGrowth(size().onElement(metadataKey, elementKey, value, txn));
    }
  }

  private void onGrowth(long bytes) {
    UseTable table = uses;
    if (table != null && bytes > 0 && !exceedsLimit(bytes)) {
      grownBytes += bytes;
      table.onInserted(bytes, status.bytes() + grownBytes, keyspace().context().revision());
    }
  }

  @Override
  public void onUnlink(byte[] metadataKey, byte[] from, byte[] to, ReadTxn txn) {
    if (isFollowing()) {
      size().onUnlink(metadataKey, from, to, txn);
    }
  }

  /** Any thread may call this. */
  @Override
  public CacheHazards hazards() {
    return hazards;
  }

  @Override
  public void keep() {
    size().keep();
  }

  @Override
  public void discard() {
    size().discard();
  }

  private Keyspace keyspace() {
    return Objects.requireNonNull(keyspace, "no keyspace is attached");
  }

  private CacheSize size() {
    return Objects.requireNonNull(size, "the settings name no key");
  }
}
