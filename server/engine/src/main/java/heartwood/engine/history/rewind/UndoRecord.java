package heartwood.engine.history.rewind;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Hash64;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What history knows about an undo. An undo runs in <i>pages</i>, one for each REWIND call. Each
 * page rewrites one row, whose versions are kept as long as those of the keys. Before cluster
 * version 7, only a page that changed a key did, and the row ended after a scope without patterns.
 * Immutable.
 *
 * <pre>
 *   01 │ 2A   →   revision 8 │ {@link UndoScope} │ first 8 │ database 4 │ hash of a named key 4 …
 * </pre>
 *
 * <p>From cluster version 9, the open keys stand before the database:
 *
 * <pre>
 *   -2 4 │ length 4 │ (hash of a key 8 │ start 8) …
 * </pre>
 *
 * <p>From cluster version 10, the record of a page has its {@link Progress} before the open keys:
 *
 * <pre>
 *   -3 4 │ has a loss 1 │ is complete 1
 * </pre>
 *
 * @param first the revision of the first in an unbroken series of equal records
 * @param keyHashes the sorted hashes of the keys that the command named; empty if patterns choose
 *     the keys
 * @param openKeys the keys that the page wrote and left with a conflict, each with its
 *     <i>start</i>: the revision to which its written parts went back. Null before cluster version
 *     9
 * @param progress null before cluster version 10, and if the undo names its keys
 * @param isPlanned whether patches say what it has done. Such a record has -4 before its progress
 */
public record UndoRecord(
    long revision,
    UndoScope scope,
    long first,
    int database,
    int[] keyHashes,
    @Nullable ByteBuffer openKeys,
    @Nullable Progress progress,
    boolean isPlanned) {
  public static final byte[] ROW = KeyLayout.metaKey(KeyLayout.META_UNDO);

  /** The most records that one command reads. */
  public static final int MAX_COUNT = 10_000;

  private static final int ANY_DATABASE = -1;
  private static final int HAS_OPEN_KEYS = -2;
  private static final int HAS_PROGRESS = -3;
  private static final int IS_PLANNED = -4;

  /**
   * How far an undo has come in one database, over all its runs. Each page copies and updates it.
   *
   * @param hasLoss whether a page of the current run has left bad data in a key
   * @param isComplete whether any run has reached its last page without such a loss
   */
  public record Progress(boolean hasLoss, boolean isComplete) {
    /** The progress in the newest record of this undo. The records must be sorted newest first. */
    public static Progress in(List<UndoRecord> records, UndoScope scope, int database) {
      ByteBuffer encoded = scope.toBuffer();
      for (UndoRecord each : records) {
        if (each.progress != null
            && each.database == database
            && each.scope.toBuffer().equals(encoded)) {
          return each.progress;
        }
      }
      return new Progress(false, false);
    }

    public Progress afterPage(boolean pageHasLoss, boolean isLast) {
      boolean runHasLoss = hasLoss || pageHasLoss;
      return new Progress(runHasLoss && !isLast, isComplete || (isLast && !runHasLoss));
    }
  }

  /** Records a page of an undo, whose database is selected. */
  public static void write(
      Keyspace keyspace,
      UndoScope scope,
      List<byte[]> namedKeys,
      Map<Long, Long> openKeys,
      @Nullable Progress progress,
      boolean isPlanned) {
    long revision = keyspace.context().revision();
    StateWriter out = new StateWriter().number(revision);
    if (scope.rules().checksSequences()) {
      int database = keyspace.databases().selected();
      int[] hashes = namedKeys.stream().mapToInt(Arrays::hashCode).sorted().toArray();
      UndoRecord last = lastAt(keyspace, keyspace.history().lastRevision());
      long first =
          last != null
                  && last.isPlanned == isPlanned
                  && last.database == database
                  && last.scope.toBuffer().equals(scope.toBuffer())
                  && Arrays.equals(last.keyHashes, hashes)
              ? last.first
              : revision;
      out.rest(scope.toBuffer()).number(first);
      if (isPlanned) {
        out.count(IS_PLANNED);
      }
      if (progress != null) {
        out.count(HAS_PROGRESS).flag(progress.hasLoss).flag(progress.isComplete);
      }
      if (scope.rules().skipsFinishedUndos()) {
        out.count(HAS_OPEN_KEYS).count(openKeys.size() * 2 * Long.BYTES);
        openKeys.forEach((hash, start) -> out.number(hash).number(start));
      }
      out.count(database);
      Arrays.stream(hashes).forEach(out::count);
    } else {
      out.rest(scope.with(List.of()).toBuffer());
    }
    keyspace.writer().rows().putRow(ROW, KeyLayout.bytes(out.toBuffer()));
  }

  public static UndoRecord decode(ByteBuffer row) {
    ByteBuffer in = row.slice();
    long revision = in.getLong();
    UndoScope scope = UndoScope.decode(in, UndoRules.VERSION_6);
    long first = in.hasRemaining() ? in.getLong() : revision;
    int database = in.hasRemaining() ? in.getInt() : ANY_DATABASE;
    boolean isPlanned = database == IS_PLANNED;
    database = isPlanned ? in.getInt() : database;
    Progress progress = null;
    if (database == HAS_PROGRESS) {
      progress = new Progress(StateWriter.flagIn(in), StateWriter.flagIn(in));
      database = in.getInt();
    }
    ByteBuffer openKeys = null;
    if (database == HAS_OPEN_KEYS) {
      openKeys = ByteBuffer.wrap(StateWriter.bytesIn(in));
      database = in.getInt();
    }
    int[] hashes = new int[in.remaining() / Integer.BYTES];
    in.asIntBuffer().get(hashes);
    return new UndoRecord(revision, scope, first, database, hashes, openKeys, progress, isPlanned);
  }

  public static long hashOf(byte[] key) {
    return Hash64.hash(0, key);
  }

  /**
   * If this page wrote a key and left a conflict in it: the revision to which the written parts
   * went back. Otherwise null.
   */
  public @Nullable Long startOf(byte[] key) {
    if (openKeys == null || !openKeys.hasRemaining()) {
      return null;
    }
    long hash = hashOf(key);
    for (int offset = 0; offset < openKeys.limit(); offset += 2 * Long.BYTES) {
      if (openKeys.getLong(offset) == hash) {
        return openKeys.getLong(offset + Long.BYTES);
      }
    }
    return null;
  }

  public static @Nullable UndoRecord lastAt(Keyspace keyspace, long revision) {
    Row row = keyspace.history().past().at(revision).get(ROW);
    return row == null ? null : decode(row.value());
  }

  /**
   * The undos after the start of a scope, newest first. A list of {@link #MAX_COUNT} records may be
   * incomplete.
   */
  public static List<UndoRecord> since(Keyspace keyspace, UndoScope scope) {
    return scope.rules().checksSequences()
        ? since(keyspace, scope.toRevision())
        : new ArrayList<>();
  }

  static List<UndoRecord> since(Keyspace keyspace, long toRevision) {
    List<UndoRecord> records = new ArrayList<>();
    long revision = keyspace.history().lastRevision();
    while (revision > toRevision && records.size() < MAX_COUNT) {
      UndoRecord last = lastAt(keyspace, revision);
      if (last == null || last.revision <= toRevision) {
        break;
      }
      keyspace
          .budget()
          .willVisit(
              1
                  + (last.keyHashes.length
                          + last.scope.selector().valueCount()
                          + last.scope.keys().count()
                          + last.scope.parts().stepCount())
                      / 64);
      records.add(last);
      revision = last.first - 1;
    }
    return records;
  }

  /** The undos after a revision, newest first, for a read. At most {@link #MAX_COUNT}. */
  static List<UndoRecord> after(Keyspace keyspace, long revision) {
    List<UndoRecord> undos = new ArrayList<>();
    UndoRecord undo = lastAt(keyspace, keyspace.history().lastRevision());
    while (undo != null && undo.revision > revision && undos.size() < MAX_COUNT) {
      undos.add(undo);
      undo = lastAt(keyspace, Math.max(revision, undo.first - 1));
    }
    return undos;
  }

  /** Whether this undo may have included a key of the selected database. */
  public boolean covers(byte[] key, Keyspace keyspace) {
    return (database == ANY_DATABASE || database == keyspace.databases().selected())
        && (keyHashes.length == 0 || Arrays.binarySearch(keyHashes, Arrays.hashCode(key)) >= 0)
        && !scope.leavesOut(key, keyspace);
  }

  /**
   * Whether another undo takes this one back: it has no selector, and its interval includes all
   * pages of this one.
   */
  public boolean isIn(UndoScope other) {
    return other.selector().isAll()
        && other.toRevision() < first
        && revision <= other.untilRevision();
  }
}
