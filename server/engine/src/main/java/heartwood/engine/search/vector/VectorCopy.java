package heartwood.engine.search.vector;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.Keyspace;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The segments of all vector fields of a node, within a limit of memory. Thread-safe. */
public final class VectorCopy {
  /*
   * Snapshots. Each change of a document's vectors raises the version before it commits, and each
   * snapshot notes the version. The last changes are kept. They bring a segment that was built from
   * a snapshot up to date, and show an older snapshot where a newer segment differs. If they do not
   * reach back far enough, the search reads rows. A discarded write only costs the read of a row.
   *
   * A new document is no change: numbers only rise, and no segment or search goes beyond the last
   * number of its snapshot.
   *
   * Memory. The other limits of a node share out its whole heap. So segments are softly reachable,
   * and the collector takes them before an allocation fails.
   */
  private static final int KEPT_CHANGES = 8192;

  /** When memory is short, a field gives way if none of so many last searches has read it. */
  private static final int IDLE_SEARCHES = 1000;

  /** A vector field of an index. */
  public record FieldId(long index, int position) {}

  /**
   * The memory of the copy.
   *
   * @param missingBytes about how much more the searched fields need
   */
  public record Usage(long bytes, long maxBytes, long missingBytes) {}

  private record Change(FieldId field, long number, long version) {}

  private record Held(
      long from, long to, long bytes, boolean isSmall, SoftReference<Segment> soft) {}

  private static final class FieldCopy {
    /** By their first numbers. Invariant: no two overlap. */
    final NavigableMap<Long, Held> segments = new TreeMap<>();

    long lastSearch;
    long missingBytes;

    /** The limit at which those were missing. */
    long fullAtBytes;

    @Nullable Held covering(long number) {
      Map.Entry<Long, Held> floor = segments.floorEntry(number);
      return floor != null && number < floor.getValue().to ? floor.getValue() : null;
    }

    Collection<Held> overlapping(long from, long to) {
      Held first = covering(from);
      return segments.subMap(first == null ? from : first.from, to).values();
    }
  }

  private final Map<FieldId, FieldCopy> fields = new HashMap<>();

  /** Invariant: has all changes after {@link #oldestVersion}, in their order. */
  private final Deque<Change> changes = new ArrayDeque<>();

  private volatile LongSupplier maxBytes = () -> 0;
  private long oldestVersion;
  private long version;
  private long searchCount;
  private long bytes;

  /** Sets the limit. With 0, searches read only rows. */
  public void limitTo(LongSupplier limitBytes) {
    maxBytes = limitBytes;
  }

  /** Called before a write of an existing document's vectors commits. */
  public synchronized void onChange(FieldId field, long number) {
    changes.add(new Change(field, number, ++version));
    if (changes.size() > KEPT_CHANGES) {
      oldestVersion = changes.remove().version;
    }
    Segment segment = segmentAt(field, number);
    if (segment != null) {
      segment.onChange(number, version);
    }
  }

  /** Drops the segments of an index. Running searches cannot bring them back. */
  public void drop(long index) {
    dropFields(field -> field.index == index);
  }

  /** The same for all indexes. */
  public void clear() {
    dropFields(field -> true);
  }

  private synchronized void dropFields(Predicate<FieldId> isDropped) {
    fields.keySet().removeIf(isDropped);
    changes.clear();
    oldestVersion = ++version;
    recount();
  }

  /** Also frees what exceeds a lowered limit. */
  public synchronized Usage usage() {
    recount();
    long limit = maxBytes.getAsLong();
    long missing =
        fields.values().stream()
            .mapToLong(field -> limit > field.fullAtBytes ? 0 : field.missingBytes)
            .sum();
    return new Usage(bytes, limit, limit == 0 ? 0 : missing);
  }

  /** Forgets the segments that the collector has taken, and those beyond the limit. */
  private void recount() {
    bytes = 0;
    for (FieldCopy field : fields.values()) {
      long limit = maxBytes.getAsLong();
      for (Iterator<Held> all = field.segments.values().iterator(); all.hasNext(); ) {
        Held held = all.next();
        if (held.soft.refersTo(null) || bytes + held.bytes > limit) {
          all.remove();
        } else {
          bytes += held.bytes;
        }
      }
    }
  }

  private @Nullable Segment segmentAt(FieldId id, long number) {
    FieldCopy field = fields.get(id);
    Held held = field == null ? null : field.covering(number);
    if (field == null || held == null) {
      return null;
    }
    Segment segment = held.soft.get();
    if (segment == null || segment.isWorn()) {
      field.segments.remove(held.from);
      bytes -= held.bytes;
      field.missingBytes = 0; // The field may have shrunk. The next search reports again.
      return null;
    }
    return segment;
  }

  /** The copy for a snapshot. Called on the apply thread, between two revisions. */
  public synchronized Snapshot snapshot(KeyIndexes rewinds) {
    return new Snapshot(this, version, rewinds);
  }

  /**
   * What the keyspace of a snapshot has in place of an indexer. Immutable.
   *
   * @param rewinds answers what the plan of a REWIND asks
   */
  public record Snapshot(VectorCopy copy, long version, KeyIndexes rewinds) implements KeyIndexes {
    public boolean isOn() {
      return copy.maxBytes.getAsLong() > 0;
    }

    /** Begins a search. */
    public Reader open(FieldId field, Points points) {
      return copy.open(field, version, points);
    }

    @Override
    public long bytesToRewind(Keyspace present, Keyspace then, KeyEntry was) {
      return rewinds.bytesToRewind(present, then, was);
    }

    @Override
    public List<byte[]> lost(Keyspace present, Keyspace then, Keyspace until) {
      return rewinds.lost(present, then, until);
    }
  }

  private synchronized Reader open(FieldId id, long readerVersion, Points points) {
    FieldCopy field = fields.getOrDefault(id, new FieldCopy());
    if (readerVersion >= oldestVersion) {
      fields.put(id, field);
    }
    field.lastSearch = ++searchCount;
    return new Reader(id, field, readerVersion, points);
  }

  /** One field as one search sees it. Ranges exclude their ends. Confined to one thread. */
  public final class Reader {
    private final FieldId id;
    private final FieldCopy field;
    private final long readerVersion;
    private final Points points;

    private Reader(FieldId id, FieldCopy field, long readerVersion, Points points) {
      this.id = id;
      this.field = field;
      this.readerVersion = readerVersion;
      this.points = points;
    }

    /** The segment that covers a document, or null. */
    public @Nullable Segment find(long number) {
      synchronized (VectorCopy.this) {
        return segmentAt(id, number);
      }
    }

    /** Where the next segment after a document begins, but at most at the end. */
    public long nextSegment(long number, long end) {
      synchronized (VectorCopy.this) {
        Long next = field.segments.higherKey(number);
        return next == null ? end : Math.min(next, end);
      }
    }

    /** How far a new block may reach. It replaces small segments, and stops at any other. */
    public long freeUntil(long from, long end) {
      synchronized (VectorCopy.this) {
        for (Held held : field.overlapping(from, end)) {
          if (!held.isSmall) {
            return Math.max(from, held.from);
          }
        }
        return end;
      }
    }

    /** Whether the snapshot is recent enough to add a block. */
    public boolean mayAdd() {
      synchronized (VectorCopy.this) {
        return readerVersion >= oldestVersion && field.equals(fields.get(id));
      }
    }

    /** Whether so many more bytes fit, perhaps in the place of idle fields. */
    public boolean tryFree(long neededBytes) {
      synchronized (VectorCopy.this) {
        if (bytes + neededBytes > maxBytes.getAsLong()) {
          fields.values().removeIf(each -> searchCount - each.lastSearch > IDLE_SEARCHES);
          recount();
        }
        return bytes + neededBytes <= maxBytes.getAsLong();
      }
    }

    /** Offers a block with all vectors that the snapshot has in a range. */
    public void offer(long from, long to, VectorBlock block) {
      block.trim();
      synchronized (VectorCopy.this) {
        if (!tryFree(block.bytes()) || !mayAdd() || freeUntil(from, to) < to) {
          return;
        }
        Segment segment = new Segment(to, block, readerVersion);
        laterChanges(from, to).forEach(change -> segment.onChange(change.number, change.version));
        Collection<Held> replaced = field.overlapping(from, to);
        bytes += block.bytes() - replaced.stream().mapToLong(Held::bytes).sum();
        replaced.clear();
        field.segments.put(
            from, new Held(from, to, block.bytes(), block.isSmall(), new SoftReference<>(segment)));
      }
    }

    /**
     * The bounds at some positions of a segment, for the documents from a number on. Null if the
     * snapshot is too old for the segment.
     */
    public Segment.@Nullable Bounds bounds(
        Segment segment, long from, double[] target, int[] positions) {
      Segment.Bounds bounds = segment.bounds(target, positions);
      if (bounds.version() <= readerVersion) {
        return bounds;
      }
      LongStream later;
      synchronized (VectorCopy.this) {
        if (readerVersion < oldestVersion) {
          return null;
        }
        later = laterChanges(from, segment.to()).stream().mapToLong(Change::number);
      }
      LongStream all = LongStream.concat(later, Arrays.stream(bounds.outdated()));
      return new Segment.Bounds(
          bounds.distances(), all.sorted().distinct().toArray(), readerVersion);
    }

    private List<Change> laterChanges(long from, long to) {
      List<Change> later = new ArrayList<>();
      for (Iterator<Change> newest = changes.descendingIterator(); newest.hasNext(); ) {
        Change change = newest.next();
        if (change.version <= readerVersion) {
          break;
        } else if (change.number >= from && change.number < to && change.field.equals(id)) {
          later.add(change);
        }
      }
      return later;
    }

    /** Offers the snapshot's row of an outdated document. */
    public void refresh(Segment segment, long number, @Nullable ByteBuffer row) {
      segment.refresh(number, row, readerVersion, points);
    }

    /** Reports about how much of the field did not fit. */
    public void reportMissing(long missingBytes) {
      synchronized (VectorCopy.this) {
        field.missingBytes = missingBytes;
        field.fullAtBytes = maxBytes.getAsLong();
      }
    }
  }
}
