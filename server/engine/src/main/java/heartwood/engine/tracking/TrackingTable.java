package heartwood.engine.tracking;

import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.keyspace.limit.KeptMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which clients of this node have read which keys. When a key changes, the node tells
 * each of its readers that the copy is stale, and forgets them until they read it again.
 * Thread-safe.
 *
 * <p>When the table is full, it evicts keys and sends invalidations to their readers. As in Redis,
 * keys are tracked by name, regardless of their database.
 */
public final class TrackingTable implements KeyspaceChanges.Listener {
  /** Each lookup of a prefix hashes the key again. Beyond this many, a scan is cheaper. */
  private static final int MAX_LOOKUPS = 256;

  /** The table may use the heap size divided by this number, regardless of the key limit. */
  private static final int SHARE = 16;

  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / SHARE;

  /** The approximate memory overhead of a key. */
  private static final int KEY_BYTES = 160;

  private static final int READER_BYTES = 56;

  /** How much later than the leader this node may apply a change, apart from failures. */
  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The most keys that one read evicts while the table is over its limit. */
  private static final int MAX_FORGOTTEN = 100;

  /**
   * Once a key has this many readers, those that have stopped tracking are removed each time the
   * count doubles.
   */
  private static final int MANY_READERS = 8;

  /** The approximate memory overhead of a client's prefix. */
  private static final int PREFIX_BYTES = 320;

  /** More prefixes never fit into their memory limit. */
  public static final long MAX_PREFIXES = MAX_BYTES / PREFIX_BYTES;

  private final LongSupplier maxKeys;
  private final LongSupplier clockNanos;

  /** The clients that have tracking on, by their {@link Tracking#author}. */
  private final ConcurrentHashMap<Long, Tracking> clients = new ConcurrentHashMap<>();

  /**
   * The clients that have read a key.
   *
   * @param clients in the order of their reads, so that a simulation repeats. Changes only inside
   *     of {@code compute}
   * @param newerUntilNanos until this time, the clients' copies may be newer than a change that
   *     this node applies, because the leader served the reads. The clients are then notified of
   *     the next change too. 0 if this cannot happen
   */
  private record Readers(Set<Tracking> clients, long newerUntilNanos) {
    boolean mayBeNewer(LongSupplier clockNanos) {
      return newerUntilNanos != 0 && clockNanos.getAsLong() - newerUntilNanos < 0;
    }
  }

  private final ConcurrentHashMap<ByteBuffer, Readers> readers = new ConcurrentHashMap<>();

  private final ConcurrentHashMap<ByteBuffer, Listening> prefixes = new ConcurrentHashMap<>();

  /**
   * For each length, how many clients have such a prefix. A changed key needs one lookup for each.
   */
  private final ConcurrentSkipListMap<Integer, Integer> prefixLengths =
      new ConcurrentSkipListMap<>();

  private final KeptMemory prefixMemory;
  private final AtomicLong keyBytes = new AtomicLong();
  private final AtomicLong readerCount = new AtomicLong();

  /** Cycles through the keys to find the next one to evict. */
  private Iterator<ByteBuffer> next = Collections.emptyIterator();

  /**
   * @param maxKeys the most keys in the table, or 0 if only the memory limit applies
   * @param kept counts all that this node's clients keep. Prefixes get a share of it
   */
  public TrackingTable(LongSupplier maxKeys, LongSupplier clockNanos, KeptMemory kept) {
    this.clockNanos = clockNanos;
    this.maxKeys = maxKeys;
    this.prefixMemory = kept.share(MAX_BYTES);
  }

  // ---- Clients, on their event loops ----

  /** Whether the prefixes that these options add to a client fit into their memory limit. */
  public boolean hasRoom(Tracking client, TrackingOptions options) {
    long added = bytesOf(options) - bytesOf(client.options());
    return added <= 0 || prefixMemory.hasRoom(added);
  }

  private static long bytesOf(@Nullable TrackingOptions options) {
    return options == null
        ? 0
        : options.prefixes().stream().mapToLong(each -> PREFIX_BYTES + each.remaining()).sum();
  }

  /** Turns tracking on for a client, or changes its options. It keeps its former prefixes. */
  public void start(Tracking client, TrackingOptions options) {
    prefixMemory.add(bytesOf(options) - bytesOf(client.options()));
    countLengths(options, 1);
    countLengths(client.options(), -1);
    client.options(options);
    clients.put(client.author(), client);
    Listening alone = new Listening(List.of(client));
    options.prefixes().forEach(prefix -> prefixes.merge(prefix, alone, Listening::with));
  }

  private void countLengths(@Nullable TrackingOptions options, int change) {
    if (options != null) {
      options.prefixes().stream()
          .map(ByteBuffer::remaining)
          .distinct()
          .forEach(
              length ->
                  prefixLengths.merge(
                      length, change, (count, more) -> count + more == 0 ? null : count + more));
    }
  }

  /** Turns tracking off for a client, if it is on. */
  public void stop(Tracking client) {
    TrackingOptions options = client.options();
    if (options == null) {
      return;
    }
    prefixMemory.add(-bytesOf(options));
    countLengths(options, -1);
    client.options(null);
    clients.remove(client.author());
    for (ByteBuffer prefix : options.prefixes()) {
      prefixes.computeIfPresent(prefix, (same, listening) -> listening.without(client));
    }
  }

  /**
   * A client is about to read a key. To be called before the read begins, so that no change is
   * missed.
   *
   * @param isElsewhere whether another node serves the read; that node may have applied later
   *     changes
   */
  public void remember(Tracking client, byte[] key, boolean isElsewhere) {
    add(client, ByteBuffer.wrap(key), isElsewhere ? clockNanos.getAsLong() + MAX_LAG_NANOS : 0);
    evict(MAX_FORGOTTEN);
  }

  /** Evicts up to this many keys while the table is over its limit, and notifies their readers. */
  public void evict(int maxCount) {
    for (int i = 0; i < maxCount && isOverfull(); i++) {
      ByteBuffer forgotten = nextKey();
      if (forgotten != null) {
        tellReaders(forgotten, KeyspaceChanges.NO_AUTHOR, true);
      }
    }
  }

  private void add(Tracking client, ByteBuffer key, long newerUntilNanos) {
    readers.compute(
        key,
        (same, present) ->
            new Readers(
                with(client, same, present == null ? null : present.clients()),
                newerUntilNanos == 0 && present != null
                    ? present.newerUntilNanos()
                    : newerUntilNanos));
  }

  private Set<Tracking> with(Tracking client, ByteBuffer key, @Nullable Set<Tracking> present) {
    if (present != null && present.contains(client)) {
      return present;
    }
    readerCount.incrementAndGet();
    if (present == null) {
      keyBytes.addAndGet(KEY_BYTES + key.remaining());
      return Set.of(client); // Most keys have one reader.
    }
    int size = present.size();
    Set<Tracking> more = size == 1 ? new LinkedHashSet<>(present) : present;
    if (size >= MANY_READERS && Integer.bitCount(size) == 1) {
      more.removeIf(reader -> !reader.isOn());
      readerCount.addAndGet(more.size() - size);
    }
    more.add(client);
    return more;
  }

  public boolean isOverfull() {
    long most = maxKeys.getAsLong();
    return (most > 0 && readers.mappingCount() > most)
        || keyBytes.get() + READER_BYTES * readerCount.get() > MAX_BYTES;
  }

  private synchronized @Nullable ByteBuffer nextKey() {
    if (!next.hasNext()) {
      next = readers.keySet().iterator();
    }
    return next.hasNext() ? next.next() : null;
  }

  // ---- Changes, on the apply thread ----

  @Override
  public boolean isWanted() {
    return !clients.isEmpty();
  }

  /** Any thread. */
  @Override
  public void onScriptRead(long author, byte[] key, boolean isOfSnapshot) {
    Tracking client = clients.get(author);
    if (client == null) {
      return; // The client is connected to another node, or has left.
    }
    if (isOfSnapshot) {
      client.receiver().push(new Invalidation(List.of(ByteBuffer.wrap(key))));
    } else {
      remember(client, key, false);
    }
  }

  @Override
  public void onChanged(Set<ByteBuffer> keys, long author) {
    keys.forEach(key -> tellReaders(key, author, false));
    if (!prefixLengths.isEmpty()) {
      byPrefix(keys).forEach((prefix, matching) -> tellListening(prefix, matching, author));
    }
  }

  /** The keys that begin with each tracked prefix, if any do. */
  private Map<ByteBuffer, List<ByteBuffer>> byPrefix(Set<ByteBuffer> keys) {
    Map<ByteBuffer, List<ByteBuffer>> matching = new TreeMap<>(KeyOrder.BY_BYTES);
    for (ByteBuffer key : keys) {
      for (ByteBuffer prefix : prefixesOf(key)) {
        matching.computeIfAbsent(prefix, absent -> new ArrayList<>()).add(key);
      }
    }
    return matching;
  }

  private List<ByteBuffer> prefixesOf(ByteBuffer key) {
    Set<Integer> lengths = prefixLengths.headMap(key.remaining(), true).keySet();
    if (key.remaining() > MAX_LOOKUPS && lengths.size() > MAX_LOOKUPS) {
      return prefixes.keySet().stream()
          .filter(prefix -> key.equals(prefix) || key.mismatch(prefix) == prefix.remaining())
          .toList();
    }
    List<ByteBuffer> found = new ArrayList<>();
    for (int length : lengths) {
      ByteBuffer prefix = key.slice(0, length);
      if (prefixes.containsKey(prefix)) {
        found.add(prefix);
      }
    }
    return found;
  }

  /**
   * @param isForGood whether there is no room to remember the key any longer
   */
  private void tellReaders(ByteBuffer key, long author, boolean isForGood) {
    Readers told = forget(key);
    if (told == null) {
      return;
    }
    List<Tracking> notified = new ArrayList<>(told.clients().size());
    boolean mayBeNewer = !isForGood && told.mayBeNewer(clockNanos);
    for (Tracking client : told.clients()) {
      boolean isIgnored = client.ignores(author);
      if (isIgnored || mayBeNewer) {
        // The client may already have the new value, so it must be notified of the next change.
        add(client, key, told.newerUntilNanos());
      }
      if (!isIgnored && client.hearsOfReads()) {
        notified.add(client);
      }
    }
    new Listening(notified).send(new Invalidation(List.of(key)), null);
  }

  private @Nullable Readers forget(ByteBuffer key) {
    Readers removed = readers.remove(key);
    if (removed != null) {
      keyBytes.addAndGet(-KEY_BYTES - key.remaining());
      readerCount.addAndGet(-removed.clients().size());
    }
    return removed;
  }

  /** One message for all keys of a revision, in order, as Redis sends it. */
  private void tellListening(ByteBuffer prefix, List<ByteBuffer> matching, long author) {
    matching.sort(KeyOrder.BY_BYTES);
    Listening listening = prefixes.get(prefix);
    Tracking writer = clients.get(author);
    if (listening != null) {
      listening.send(
          new Invalidation(List.copyOf(matching)),
          writer != null && writer.ignores(author) ? writer : null);
    }
  }

  /** Forgets all keys, and tells all clients that their copies may be stale. Any thread. */
  @Override
  public void onAllChanged() {
    readers.keySet().forEach(this::forget);
    onOutOfTouch();
  }

  /**
   * Tells all clients that their copies may be stale, because this node receives no changes for
   * now. Their keys stay tracked, since Lettuce ignores this message. Any thread.
   */
  public void onOutOfTouch() {
    new Listening(clients.values()).send(Invalidation.ALL, null);
  }

  // ---- Counts, on any thread ----

  public int clientCount() {
    return clients.size();
  }

  public long keyCount() {
    return readers.mappingCount();
  }

  public long readerCount() {
    return readerCount.get();
  }

  public int prefixCount() {
    return prefixes.size();
  }
}
