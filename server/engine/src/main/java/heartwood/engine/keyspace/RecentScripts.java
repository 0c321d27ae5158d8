package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.MemoryBounds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One node's LRU cache of scripts with a use that the state has not recorded: by a read, or in a
 * discarded revision. The state may lack such a script, or evict it too early. The cache differs
 * between nodes, so no logged command may consult it. Thread-safe.
 */
public final class RecentScripts {
  /** The cache's capacity. It exceeds Redis', as followers also send scripts that Redis evicts. */
  public static final int MAX_COUNT = 2 * ScriptPlaces.COUNT;

  /**
   * @param isRenewed whether the state has recorded a later use. The entry stays for readers whose
   *     snapshot is older
   */
  private record Entry(ScriptText script, boolean isRenewed) {}

  /** By SHA-1, the least recently used first. */
  private final Map<ByteBuffer, Entry> entries = new LinkedHashMap<>();

  /** Scripts that forwarded reads have named, and whose text is missing here. */
  private final Set<ByteBuffer> wanted = new LinkedHashSet<>();

  /** The wanted scripts that have not been looked up in the state yet. */
  private final List<byte[]> lookups = new ArrayList<>();

  private final LongAdder evictions;
  private long textBytes;

  /** That of the applied state. Invariant: no entry has a lower one. */
  private long flushCount;

  /**
   * @param evictions counts the scripts that this cache or the state has evicted
   */
  public RecentScripts(LongAdder evictions) {
    this.evictions = evictions;
  }

  public synchronized long flushCount() {
    return flushCount;
  }

  synchronized byte @Nullable [] find(byte[] sha1) {
    Entry entry = entries.get(ByteBuffer.wrap(sha1));
    return entry == null ? null : entry.script.text();
  }

  /** The script, if a command that names it must bring its text to the leader and into the log. */
  public synchronized @Nullable ScriptText findUnrenewed(byte[] sha1) {
    Entry entry = entries.get(ByteBuffer.wrap(sha1));
    return entry == null || entry.isRenewed ? null : entry.script;
  }

  /** Records a use that the state has not recorded. */
  public void add(ScriptText script) {
    add(script, false);
  }

  synchronized void add(ScriptText script, boolean isRenewed) {
    if (script.flushCount() < flushCount) {
      return;
    }
    ByteBuffer key = ByteBuffer.wrap(script.sha1());
    remove(key);
    wanted.remove(key);
    entries.put(key, new Entry(script, isRenewed));
    textBytes += script.text().length;
    while (entries.size() > MAX_COUNT || textBytes > MemoryBounds.MAX_RECENT_SCRIPTS_BYTES) {
      Entry oldest = entries.values().iterator().next();
      remove(oldest.script.sha1());
      evictions.add(oldest.isRenewed ? 0 : 1);
    }
  }

  synchronized void remove(byte[] sha1) {
    remove(ByteBuffer.wrap(sha1));
  }

  private void remove(ByteBuffer key) {
    Entry entry = entries.remove(key);
    textBytes -= entry == null ? 0 : entry.script.text().length;
  }

  /**
   * Records a use by a read that the leader will run.
   *
   * @return whether the caller must have the apply thread call {@link #takeLookups}
   */
  public synchronized boolean onForwardedRead(byte[] sha1) {
    ByteBuffer key = ByteBuffer.wrap(sha1);
    Entry entry = entries.get(key);
    if (entry != null) {
      add(entry.script);
      return false;
    }
    if (lookups.size() >= MAX_COUNT || !wanted.add(key)) {
      return false;
    }
    if (wanted.size() > MAX_COUNT) {
      wanted.remove(wanted.iterator().next());
    }
    lookups.add(sha1);
    return lookups.size() == 1;
  }

  /** The scripts to {@link #add} if the state has them. */
  public synchronized List<byte[]> takeLookups() {
    List<byte[]> taken = List.copyOf(lookups);
    lookups.clear();
    return taken;
  }

  /** Moves the uses of a revision that has ended from this cache to that of the node. */
  synchronized void moveTo(RecentScripts node, boolean isCommitted) {
    for (Iterator<Entry> each = entries.values().iterator(); each.hasNext(); each.remove()) {
      Entry entry = each.next();
      ScriptText script = entry.script;
      if (isCommitted && entry.isRenewed) {
        node.onRenewed(script);
      } else { // A discarded flush does not count.
        node.add(new ScriptText(script.sha1(), node.flushCount(), script.text()));
      }
    }
    textBytes = 0;
  }

  private synchronized void onRenewed(ScriptText script) {
    if (!wanted.isEmpty() && wanted.contains(ByteBuffer.wrap(script.sha1()))) {
      add(script); // This follower was behind when it forwarded the read.
    } else {
      markRenewed(script.sha1());
    }
  }

  synchronized void markRenewed(byte[] sha1) {
    if (!entries.isEmpty()) {
      entries.computeIfPresent(
          ByteBuffer.wrap(sha1), (key, entry) -> new Entry(entry.script, true));
    }
  }

  /** Drops what was flushed. Also called for a snapshot, which may have a wanted script. */
  synchronized void dropBefore(long newFlushCount) {
    flushCount = newFlushCount;
    wanted.clear();
    entries.values().removeIf(entry -> entry.script.flushCount() < newFlushCount);
    textBytes = entries.values().stream().mapToLong(entry -> entry.script.text().length).sum();
  }

  LongAdder evictions() {
    return evictions;
  }
}
