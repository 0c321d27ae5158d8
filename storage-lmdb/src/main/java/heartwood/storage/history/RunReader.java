package heartwood.storage.history;

import heartwood.storage.Row;
import heartwood.storage.TablesView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the runs that one transaction sees. Close it before the transaction is renewed or closed.
 * Confined to its thread.
 */
public final class RunReader implements AutoCloseable {
  private final RunTables tables;
  private final TablesView view;

  /** Sorted by deaths, the oldest first. */
  private final List<Run> runs;

  private final List<KeyFilter> filters;

  /** A cursor for each run, opened when it is first needed. */
  private final @Nullable RunCursor[] cursors;

  RunReader(RunTables tables, TablesView view, List<Run> runs) {
    this.tables = tables;
    this.view = view;
    this.runs = runs;
    this.filters = runs.stream().map(run -> tables.filter(run, view)).toList();
    this.cursors = new RunCursor[runs.size()];
  }

  /**
   * The version of a row at a revision; null if the row did not exist then. The present version
   * must be newer than that revision. The returned value is a copy.
   */
  public @Nullable Row find(byte[] key, long keyHash, long revision) {
    for (int i = firstAfter(revision); i < runs.size(); i++) {
      if (!mayHold(i, keyHash)) {
        continue;
      }
      RunCursor cursor = cursor(i);
      if (cursor.seekVersionOf(key, revision)) {
        BlockReader version = cursor.version();
        return version.born() <= revision ? new Row(version.born(), copy(version.value())) : null;
      }
    }
    return null;
  }

  private static ByteBuffer copy(ByteBuffer value) {
    byte[] bytes = new byte[value.remaining()];
    value.get(bytes);
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** What the runs with deaths after a revision take in the tables. */
  public long bytesAfter(long revision) {
    return runs.subList(firstAfter(revision), runs.size()).stream().mapToLong(this::bytesOf).sum();
  }

  /** What each run takes in the tables, by the revision of its last death. */
  public Map<Long, Long> bytesByLastDeath() {
    return runs.stream().collect(Collectors.toMap(Run::toRevision, this::bytesOf, Long::sum));
  }

  private long bytesOf(Run run) {
    return view.byteCount(tables.slot(run.slot())).orElse(run.byteCount());
  }

  /** The first run with deaths after a revision. */
  private int firstAfter(long revision) {
    int from = 0;
    int to = runs.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (runs.get(middle).toRevision() > revision) {
        to = middle;
      } else {
        from = middle + 1;
      }
    }
    return from;
  }

  private boolean mayHold(int run, long keyHash) {
    return filters.get(run).mayHold(keyHash);
  }

  private RunCursor cursor(int run) {
    RunCursor cursor = cursors[run];
    if (cursor == null) {
      cursor = openCursor(run);
      cursors[run] = cursor;
    }
    return cursor;
  }

  /** Opens a new cursor. A walk needs its own, because others use this reader between its moves. */
  RunCursor openCursor(int run) {
    return new RunCursor(view.cursor(tables.slot(runs.get(run).slot())));
  }

  /** Opens one walk for each run that may contain rows visible at a revision. */
  public List<RunWalk> walks(long revision) {
    List<RunWalk> walks = new ArrayList<>();
    for (int run = firstAfter(revision); run < runs.size(); run++) {
      walks.add(new RunWalk(openCursor(run), revision));
    }
    return walks;
  }

  /**
   * Iterates over the versions of a row, the newest first: from the one visible at {@code to}, or
   * the last one before it, down to the one visible at {@code from}.
   */
  public VersionWalk versions(byte[] key, long keyHash, long from, long to) {
    return new VersionWalk(this, key, keyHash, from, to);
  }

  /** The run with the oldest deaths, or null. */
  public @Nullable Run oldest() {
    return runs.isEmpty() ? null : runs.get(0);
  }

  /** The number of the youngest run, or -1. */
  int youngest() {
    return runs.size() - 1;
  }

  /**
   * The newest run older than {@code below} that may have a death of the key after a revision, or
   * -1.
   */
  int olderWith(int below, long keyHash, long revision) {
    for (int i = below - 1; i >= 0 && runs.get(i).toRevision() > revision; i--) {
      if (mayHold(i, keyHash)) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public void close() {
    for (int i = 0; i < cursors.length; i++) {
      RunCursor cursor = cursors[i];
      if (cursor != null) {
        cursor.close();
        cursors[i] = null;
      }
    }
  }
}
