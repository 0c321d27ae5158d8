package heartwood.storage.version;

import heartwood.storage.Cursor;
import heartwood.storage.Hash64;
import heartwood.storage.Row;
import heartwood.storage.Table;
import heartwood.storage.TablesReader;
import heartwood.storage.history.RunReader;
import heartwood.storage.history.RunTables;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The committed rows: the overlays from the newest down, the tables, and below them the runs of the
 * history. Confined to one thread; for the present layers it is the apply thread.
 */
final class Layers {
  private final Table current;
  private final Table meta;
  private final RunTables runTables;
  private final TablesReader reader;

  /** The revision that these layers show. Newer versions are invisible. */
  private final long revision;

  private Overlay active;
  private @Nullable Overlay sealed;
  private int openCursors;
  private long scanSteps;

  /**
   * The overlay of the last checkpoint, until it is cleared; otherwise null. Its newest versions
   * equal the rows in the tables, and are faster to find.
   */
  private @Nullable Overlay written;

  /** An empty overlay to be reused, or null. */
  private @Nullable Overlay spare;

  /** The log of the active overlay at the time of a snapshot; null if this is not a snapshot. */
  private final @Nullable OverlayLog frozenLog;

  private final @Nullable Runnable onVisit;
  private @Nullable IntConsumer onValue;

  /** The runs in the tables, as of the last renewal. */
  private RunReader runs;

  /** A cache of the tables' rows. Null in a snapshot, where it would cost more than it saves. */
  private @Nullable RepeatedRows repeated;

  /** The range of keys that the tables are known not to have. Null in a snapshot. */
  private @Nullable UnusedKeys unused;

  private long tablesRevision;

  /**
   * @param reader owned by this object, even if the constructor throws
   * @param frozenLog for a snapshot: the log of the active overlay at this moment
   * @param onVisit called for each row, version or change that is read; may be null
   */
  Layers(
      Table current,
      Table meta,
      RunTables runTables,
      TablesReader reader,
      long revision,
      Overlay active,
      @Nullable Overlay sealed,
      @Nullable OverlayLog frozenLog,
      @Nullable Runnable onVisit) {
    this.frozenLog = frozenLog;
    this.onVisit = onVisit;
    this.current = current;
    this.meta = meta;
    this.runTables = runTables;
    this.reader = reader;
    this.revision = revision;
    this.active = active;
    this.sealed = sealed;
    this.repeated = frozenLog == null ? new RepeatedRows(this::currentRow) : null;
    try {
      this.runs = runTables.reader(reader);
      this.tablesRevision = MetaRows.applied(reader, meta).revision();
    } catch (RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  /** Reports that a row, a version or a change is being read. */
  void visit() {
    Runnable counts = onVisit;
    if (counts != null) {
      counts.run();
    }
  }

  /** From now on, does not search the tables after the last row that begins with this byte. */
  void trackLastRowOf(byte kind) {
    unused = new UnusedKeys(kind, () -> reader.cursor(current));
  }

  void stopCachingRows() {
    repeated = null;
    unused = null;
  }

  /** From now on, reports the size of each value before it is returned. */
  void reportValuesTo(IntConsumer listener) {
    onValue = listener;
  }

  /** See {@link VersionedStore#reportWorkTo}. */
  void reportWorkTo(@Nullable IntConsumer listener) {
    onValue = listener;
    reader.reportChecksTo(listener);
  }

  /** Reports a tombstone like an empty value. */
  private void onTombstone() {
    IntConsumer listener = onValue;
    if (listener != null) {
      listener.accept(0);
    }
  }

  /** Reports that a value is being read, and returns it. */
  ByteBuffer reported(ByteBuffer value) {
    IntConsumer listener = onValue;
    if (listener != null) {
      listener.accept(value.remaining());
    }
    return value;
  }

  static long hashOf(byte[] key) {
    return Hash64.hash(0, key);
  }

  @Nullable Row get(byte[] key) {
    return getHashed(key, hashOf(key));
  }

  @Nullable Row getHashed(byte[] key, long hash) {
    visit();
    int version = active.find(key, hash, revision);
    if (version != Overlay.NONE) {
      return rowOf(active, version);
    }
    Overlay below = sealed != null ? sealed : written;
    if (below != null) {
      version = below.find(key, hash, revision);
      if (version != Overlay.NONE) {
        return rowOf(below, version);
      }
    }
    if (unused != null && unused.contains(key)) {
      return null;
    }
    ByteBuffer row = repeated != null ? repeated.get(key, hash) : currentRow(key);
    return row == null ? null : new Row(CurrentRow.born(row), reported(CurrentRow.value(row)));
  }

  /** Hints that these rows will be read soon. Only those that no overlay has need the tables. */
  void readAhead(List<byte[]> keys) {
    reader.readAhead(current, keys.stream().filter(key -> !isInOverlay(key)).toList());
  }

  private boolean isInOverlay(byte[] key) {
    long hash = hashOf(key);
    Overlay below = sealed != null ? sealed : written;
    return active.find(key, hash, revision) != Overlay.NONE
        || (below != null && below.find(key, hash, revision) != Overlay.NONE);
  }

  /** The version of a row at a revision, which must not be higher than that of these layers. */
  @Nullable Row get(byte[] key, long at) {
    visit();
    long hash = hashOf(key);
    int version = active.find(key, hash, at);
    if (version != Overlay.NONE) {
      return rowOf(active, version);
    }
    Overlay below = sealed;
    if (below != null) {
      version = below.find(key, hash, at);
      if (version != Overlay.NONE) {
        return rowOf(below, version);
      }
    }
    ByteBuffer row = currentRow(key);
    if (row != null && CurrentRow.born(row) <= at) {
      return new Row(CurrentRow.born(row), reported(CurrentRow.value(row)));
    }
    Row former = runs.find(key, hash, at);
    return former == null ? null : new Row(former.born(), reported(former.value()));
  }

  private @Nullable Row rowOf(Overlay overlay, int version) {
    return overlay.isDeletion(version)
        ? null
        : new Row(overlay.born(version), reported(overlay.value(version)));
  }

  /**
   * Scans these layers.
   *
   * @param uppermost a layer above all others, or null
   */
  Cursor scan(byte[] from, byte[] to, boolean isForward, @Nullable RowSource uppermost) {
    List<RowSource> sources = new ArrayList<>(4);
    if (uppermost != null) {
      sources.add(uppermost);
    }
    addOverlays(sources, overlay -> overlay.cursor(revision));
    if (unused == null || !unused.containsRange(from, to)) {
      sources.add(new TableSource(reader.cursor(current), Long.MAX_VALUE));
    }
    return merge(sources, from, to, isForward);
  }

  /**
   * Scans the rows as they were at a revision, which must not be higher than that of these layers.
   */
  Cursor scan(byte[] from, byte[] to, boolean isForward, long at) {
    List<RowSource> sources = new ArrayList<>();
    addOverlays(sources, overlay -> overlay.historyCursor(at));
    // These sources agree on a row, because the lifetimes of its versions do not overlap. Between
    // two slices of a checkpoint, two of them may have the same version.
    sources.add(new TableSource(reader.cursor(current), at));
    runs.walks(at).forEach(walk -> sources.add(new RunSource(walk)));
    return merge(sources, from, to, isForward);
  }

  /**
   * Scans the keys of all rows that were visible at a revision or later, and some more. A key may
   * come twice. The cursor has no values.
   */
  Cursor scanKeys(byte[] from, byte[] to, long since) {
    return scanKeys(from, to, since, true);
  }

  Cursor scanKeys(byte[] from, byte[] to, long since, boolean withCurrentTable) {
    List<RowSource> sources = new ArrayList<>();
    addOverlays(sources, overlay -> overlay.historyCursor(revision));
    if (withCurrentTable) {
      sources.add(new TableSource(reader.cursor(current), revision));
    }
    runs.walks(since).forEach(walk -> sources.add(new RunSource(walk)));
    sources.replaceAll(KeySource::new);
    return merge(sources, from, to, true);
  }

  private void addOverlays(List<RowSource> sources, Function<Overlay, RowSource> cursorOf) {
    if (!active.isEmpty()) {
      sources.add(cursorOf.apply(active));
    }
    if (sealed != null && !sealed.isEmpty()) {
      sources.add(cursorOf.apply(sealed));
    }
  }

  private Cursor merge(List<RowSource> sources, byte[] from, byte[] to, boolean isForward) {
    openCursors++;
    Cursor merged =
        new MergeCursor(sources, from, to, isForward, this::onTombstone, this::onScanClosed);
    return onVisit == null && onValue == null ? merged : new CountedCursor(merged, this);
  }

  private void onScanClosed(long steps) {
    openCursors--;
    scanSteps += steps;
  }

  /** How often the finished scans have moved a layer, by one row or by a seek. */
  long scanSteps() {
    return scanSteps;
  }

  /** The newest revision that is visible. */
  long revision() {
    return revision;
  }

  Overlay active() {
    return active;
  }

  /** The changes and stamps of one of these overlays, in order of time. */
  OverlayLog log(Overlay overlay) {
    OverlayLog frozen = frozenLog;
    return frozen != null && overlay == active ? frozen : overlay.log();
  }

  @Nullable Overlay sealed() {
    return sealed;
  }

  /** Lets a new snapshot find rows in the written overlay too. Returns that overlay, or null. */
  @Nullable Overlay shareWrittenWith(Layers snapshot) {
    snapshot.written = written;
    return written;
  }

  TablesReader reader() {
    return reader;
  }

  RunReader runs() {
    return runs;
  }

  /** The present version of a row in the tables, or null. */
  @Nullable ByteBuffer currentRow(byte[] key) {
    return reader.get(current, ByteBuffer.wrap(key));
  }

  /**
   * The last revision in the tables. Revisions up to it are in the tables even if an overlay has
   * them, too.
   */
  long tablesRevision() {
    return tablesRevision;
  }

  /** Seals the active overlay and replaces it with an empty one. */
  void seal() {
    clearWritten();
    sealed = active;
    active = spare != null ? spare : new Overlay(active.rowCount());
    spare = null;
  }

  /**
   * Renews the view of the tables, which contain the sealed overlay now.
   *
   * @param maxKeptBytes a larger overlay is not reused, because it would keep all its memory
   */
  void adoptCheckpoint(long maxKeptBytes) {
    renew();
    if (repeated != null) {
      repeated.clear(); // Until now, the sealed overlay has hidden each row that has changed.
    }
    written = sealed != null && sealed.bytes() <= maxKeptBytes ? sealed : null;
    sealed = null;
    if (written != null && written.hasOversizedValue()) {
      clearWritten(); // Keeping its rows would cost extra memory.
    }
  }

  /** Lets the cache of rows use what the second overlay leaves of its memory. */
  void limitCache(long overlayBytes) {
    Overlay second = sealed != null ? sealed : written != null ? written : spare;
    if (repeated != null) {
      repeated.limit(overlayBytes - (second == null ? 0 : second.heldBytes()));
    }
  }

  /** Drops the overlays that are kept for lookups and reuse. */
  void releaseKept() {
    written = null;
    spare = null;
  }

  /** Also replaces the active overlay, which must be unused, with a small one. */
  void releaseMemory() {
    releaseKept();
    active = new Overlay(0);
  }

  /** The memory of all overlays, including what they keep for reuse. */
  long heldBytes() {
    return Stream.of(active, sealed, written, spare)
        .filter(Objects::nonNull)
        .mapToLong(Overlay::heldBytes)
        .sum();
  }

  private void clearWritten() {
    if (written != null && written.clear()) {
      spare = written;
    }
    written = null;
  }

  /** Moves to the last commit of the tables. */
  void renew() {
    requireNoCursor();
    runs.close();
    reader.renew();
    if (unused != null) {
      unused.forget();
    }
    runs = runTables.reader(reader);
    tablesRevision = MetaRows.applied(reader, meta).revision();
  }

  void requireNoCursor() {
    if (openCursors != 0) {
      throw new IllegalStateException(openCursors + " cursors are open (expected: none)");
    }
  }

  /** Counts a walk over versions or changes, which uses the tables as a cursor does. */
  void cursorOpened() {
    openCursors++;
  }

  void cursorClosed() {
    openCursors--;
  }

  void close() {
    runs.close();
    reader.close();
  }
}
