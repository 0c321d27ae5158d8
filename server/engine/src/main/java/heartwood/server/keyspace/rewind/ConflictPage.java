package heartwood.server.keyspace.rewind;

import static java.util.Objects.requireNonNull;

import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.ValueComparison;
import heartwood.server.keyspace.collection.Unit;
import heartwood.server.keyspace.collection.UnitType;
import heartwood.server.keyspace.history.TreeType;
import heartwood.server.keyspace.limit.LargeChangeException;
import heartwood.server.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the conflicts of one key in pages, as a rewind would find them now. It only reads. Confined
 * to the thread of its keyspace, for one page.
 *
 * <p>A cursor is empty at both ends. Otherwise it is the code of the key's type and a unit's id, or
 * for a {@link TreeType} the number of conflicts on earlier pages.
 */
public final class ConflictPage {
  /** Names and contents are cut to these limits, so that a reply is bounded. */
  private static final int MAX_BYTES = 4096;

  private static final int MAX_PARTS = 100;

  private static final int WINDOW_UNITS = 1024;

  /** A page ends after so many windows, even without a conflict. */
  private static final int MAX_WINDOWS = 64;

  /** A read announces its work in slices of this many rows. */
  private static final int SLICE_ROWS = 1024;

  /**
   * The value of a key or a unit.
   *
   * @param size the elements of a key, or the bytes of a string, a tree or a unit
   * @param revision at which the key has this value
   */
  public record Value(KeyType type, long size, long expiry, long revision, List<byte[]> content) {}

  /** A unit that was damaged and then written again. A null value means that it is absent. */
  public record Conflict(
      String kind,
      byte @Nullable [] name,
      @Nullable Value before,
      @Nullable Value after,
      @Nullable Value now) {}

  private final DamagedKey past;
  private final long top;
  private final List<Conflict> found = new ArrayList<>();
  private long readBytes;

  public ConflictPage(Keyspace keyspace, Damage damage, Damage.Operations operations, byte[] key) {
    this.past = new DamagedKey(keyspace, damage, operations, key);
    this.top = keyspace.lastRevision();
  }

  /** Whether a cursor can come from {@link #page}. */
  public boolean accepts(byte[] cursor) {
    KeyType merged = cursor.length < 2 ? null : past.mergedType(cursor[0]);
    return cursor.length == 0
        || (merged instanceof TreeType && cursor.length == 1 + Integer.BYTES && cursor[1] >= 0)
        || (merged instanceof UnitType type
            && cursor.length <= KeyLayout.MAX_WHOLE_BYTES + 2 * KeyLayout.MEMBER_HEAD
            && cursor[1] >= type.firstUnitKind()
            && cursor[1] <= type.lastUnitKind());
  }

  /** What {@link #page} has found. */
  public List<Conflict> found() {
    return found;
  }

  /** Finds at most {@code count} conflicts, and returns the next cursor. */
  public byte[] page(byte[] cursor, long count) {
    past.at(past.damage.toRevision()); // Throws if the history was purged.
    // Later pages also need what the trace tells the traces of units.
    WholeTrace traced = cursor.length > 0 && past.damage.hasLegacyRules() ? null : trace();
    try {
      if (cursor.length > 0) {
        KeyType type = requireNonNull(past.mergedType(cursor[0]));
        return addUnits(type, Arrays.copyOfRange(cursor, 1, cursor.length), count);
      }
      WholeTrace trace = requireNonNull(traced);
      KeyType type = trace.mergedType();
      if (type != null) {
        if (trace.doubts.exist()) {
          addWhole("doubt", trace.key);
        }
        addExpiry(trace.expiry);
        return addUnits(type, Units.FIRST, count);
      }
      addKey(trace);
    } catch (NotMergeableException e) {
      found.clear();
      addKey(past.damage.hasLegacyRules() ? trace() : requireNonNull(traced));
    }
    return Units.FIRST;
  }

  private WholeTrace trace() {
    WholeTrace trace = new WholeTrace(past, new KnownMoves());
    complete(trace::advance);
    return trace;
  }

  /**
   * Repeats a step until it returns true. A long read moves to another thread meanwhile. Inside a
   * write it cannot, so there the command budget limits it.
   */
  private void complete(Predicate<Slice> step) {
    Keyspace keyspace = past.keyspace;
    for (Slice slice = Slice.ofRows(SLICE_ROWS);
        !step.test(slice);
        slice = Slice.ofRows(SLICE_ROWS)) {
      keyspace.budget().willVisit(SLICE_ROWS);
      readBytes += slice.takenBytes();
      if (keyspace.budget().isWrite() && readBytes > keyspace.meter().budgetBytes()) {
        throw LargeChangeException.overBudget(keyspace.meter().budgetBytes());
      }
    }
  }

  private void addKey(WholeTrace trace) {
    if (!trace.key.exists() || !trace.key.isWrittenLater()) {
      return;
    }
    DamagedKey.Version before = past.before(trace.key);
    if (!past.keyspace.clock().isDue(before.entry().goneAt())
        && Verdict.byHistory(trace.key, revision -> isSame(past.at(revision), before))
            == Verdict.CONFLICT
        && !(past.damage.hasLegacyRules() && isSame(now(), before))) {
      addWhole(past.keepsMoves ? "move" : "key", trace.key);
    }
  }

  private DamagedKey.Version now() {
    return past.at(top, past.keyspace.context().stampMillis());
  }

  private void addWhole(String kind, WriteRun run) {
    found.add(
        new Conflict(
            kind, null, valueOf(past.before(run)), valueOf(past.at(run.after())), valueOf(now())));
  }

  private boolean isSame(DamagedKey.Version is, DamagedKey.Version was) {
    KeyType type = was.entry().type();
    past.keyspace.budget().willVisit(type == null ? 0 : type.rowsOf(was.entry().size()));
    return ValueComparison.isSame(is.keyspace(), is.entry(), was.keyspace(), was.entry());
  }

  private void addExpiry(WriteRun run) {
    DamagedKey.Version now = past.at(top);
    if (Verdict.ofExpiry(past, run, now.entry()) == Verdict.CONFLICT) {
      found.add(
          new Conflict(
              "expiry",
              null,
              valueOf(past.at(run.before())),
              valueOf(past.at(run.after())),
              valueOf(now)));
    }
  }

  private byte[] addUnits(KeyType type, byte[] from, long count) {
    return type instanceof TreeType trees
        ? addMembers(trees, from.length == 0 ? 0 : ByteBuffer.wrap(from).getInt(), count)
        : addRows((UnitType) type, from, count);
  }

  private byte[] addMembers(TreeType type, int skipped, long count) {
    long end = skipped + Math.max(0, count - found.size());
    TreeMerge merge = new TreeMerge(past, type);
    merge.listen(
        (path, run) -> {
          if (merge.conflicts() > skipped && merge.conflicts() <= end) {
            found.add(
                new Conflict(
                    "member",
                    cut(List.of(ByteBuffer.wrap(type.pathOf(path)))).get(0),
                    valueOf(type, merge, path, run.before()),
                    valueOf(type, merge, path, run.after()),
                    valueOf(type, merge, path, top)));
          }
        });
    complete(merge::advance);
    return merge.conflicts() <= end
        ? Units.FIRST
        : cursorAt(type, ByteBuffer.allocate(Integer.BYTES).putInt((int) end).array());
  }

  private static @Nullable Value valueOf(
      TreeType type, TreeMerge merge, List<byte[]> path, long revision) {
    TreeType.Tree tree = merge.at(revision);
    if (tree.shape(path) == TreeType.Shape.ABSENT) {
      return null;
    }
    byte[] shown = tree.shown(path);
    return new Value(
        type, shown.length, KeyEntry.NO_EXPIRY, revision, cut(List.of(ByteBuffer.wrap(shown))));
  }

  private byte[] addRows(UnitType type, byte[] from, long count) {
    UnitTrace next = UnitTrace.ofAll(past, top, WINDOW_UNITS, from);
    for (int i = 0; next != null && i < MAX_WINDOWS; i++) {
      UnitTrace window = next;
      complete(slice -> window.advance(past, type, slice));
      past.keyspace.budget().willVisit(window.runs.size());
      for (Map.Entry<byte[], WriteRun> each : window.runs.entrySet()) {
        if (found.size() >= count) {
          return cursorAt(type, each.getKey());
        }
        if (each.getValue().exists()) {
          addUnit(type, each.getKey(), each.getValue());
        }
      }
      next = window.next(past);
    }
    return next == null ? Units.FIRST : cursorAt(type, next.from());
  }

  private static byte[] cursorAt(KeyType type, byte[] id) {
    return ByteBuffer.allocate(1 + id.length).put((byte) type.code()).put(id).array();
  }

  private void addUnit(UnitType type, byte[] id, WriteRun run) {
    Slice slice = Slice.unlimited();
    Unit before = past.unitsAt(run.before(), type).get(id, slice);
    Unit after = past.unitsAt(run.after(), type).get(id, slice);
    Unit now = past.unitsAt(top, type).get(id, slice);
    if (Verdict.ofUnit(past, type, id, run, before, now, slice) == Verdict.CONFLICT) {
      Unit any = now;
      for (long revision : run.knownRevisions()) {
        any = any != null ? any : past.unitsAt(revision, type).get(id, 0, slice);
      }
      found.add(
          new Conflict(
              any == null ? "doubt" : any.kind(),
              any == null ? null : cut(List.of(ByteBuffer.wrap(any.name()))).get(0),
              valueOf(type, before, run.before()),
              valueOf(type, after, run.after()),
              valueOf(type, now, top)));
    }
  }

  private static @Nullable Value valueOf(UnitType type, @Nullable Unit unit, long revision) {
    if (unit == null) {
      return null;
    }
    List<ByteBuffer> content = type.shownContent(unit);
    long bytes = content.stream().mapToLong(ByteBuffer::remaining).sum();
    return new Value(type, bytes, unit.expiry(), revision, cut(content));
  }

  private static @Nullable Value valueOf(DamagedKey.Version version) {
    KeyEntry entry = version.entry();
    KeyType type = entry.type();
    if (type == null) {
      return null;
    }
    List<byte[]> content =
        type instanceof TreeType trees
            ? List.of(trees.bytesOf(version.keyspace(), entry))
            : type.excerpt(version.keyspace(), entry, MAX_PARTS, MAX_BYTES);
    return new Value(
        type,
        type instanceof TreeType ? content.get(0).length : entry.size(),
        entry.expiry(),
        version.keyspace().context().revision(),
        cut(content.stream().map(ByteBuffer::wrap).toList()));
  }

  private static List<byte[]> cut(List<ByteBuffer> parts) {
    List<byte[]> kept = new ArrayList<>();
    int freeBytes = MAX_BYTES;
    for (int i = 0; i < Math.min(parts.size(), MAX_PARTS) && freeBytes > 0; i++) {
      int length = Math.min(freeBytes, parts.get(i).remaining());
      kept.add(KeyLayout.bytes(parts.get(i).slice().limit(length)));
      freeBytes -= length;
    }
    return kept;
  }
}
