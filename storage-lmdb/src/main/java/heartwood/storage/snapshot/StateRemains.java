package heartwood.storage.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.Hole;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.TableProof;
import heartwood.storage.history.RunTables;
import heartwood.storage.lmdb.FileRemains;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.StampReset;
import heartwood.storage.version.VersionedStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one commit of a damaged state still holds. Its constructor reads all of it. Confined to one
 * thread.
 */
public final class StateRemains {
  private static final String META = "meta";
  private static final String RUNS = "runs";
  private static final String CURRENT = VersionedStore.CURRENT_TABLE;
  private static final String CHANGES = "changes";
  private static final String UNDO = "undo";
  private static final int PAGE_BYTES = 4096;
  private static final int ROWS_PER_REPORT = 1_000_000;

  private final FileRemains.Commit commit;
  private final Consumer<String> progress;
  private final Map<String, ByteBuffer> meta;
  private final Map<String, Survey> tables = new TreeMap<>();
  private final Applied applied;

  /** The table with the run of an interrupted checkpoint, or null. */
  private @Nullable String unfinishedRun;

  private boolean leavesOutHistory;
  private Predicate<byte[]> isGarbage = key -> false;
  private long garbageBytes;

  /**
   * @throws StorageException.Corrupt if the commit does not say which entries it includes
   */
  public StateRemains(FileRemains.Commit commit, Consumer<String> progress) {
    this.commit = commit;
    this.progress = progress;
    meta = metaOf(commit);
    applied = appliedOf(meta);
    ByteBuffer sums = meta.get(TableProof.SUMS);
    for (String name : sums == null ? commit.names() : TableProof.tablesIn(sums)) {
      Survey walked = new Survey(name, false);
      Survey searched =
          !walked.holes.isEmpty() && walked.proof.hasSum() && !walked.proof.holds()
              ? new Survey(name, true)
              : walked;
      tables.put(name, searched.proof.holds() ? searched : walked);
    }
    tables.computeIfAbsent(CURRENT, name -> new Survey(name, false));
  }

  /**
   * How far the log was applied in a commit. Reads only a few pages.
   *
   * @throws StorageException.Corrupt if the commit does not say that
   */
  public static Applied appliedOf(FileRemains.Commit commit) {
    return appliedOf(metaOf(commit));
  }

  private static Applied appliedOf(Map<String, ByteBuffer> meta) {
    try (Tables scratch = new MemoryTables()) {
      copyMeta(meta, scratch, false);
      return VersionedStore.appliedOf(scratch);
    }
  }

  private static Map<String, ByteBuffer> metaOf(FileRemains.Commit commit) {
    Map<String, ByteBuffer> meta = new TreeMap<>();
    // These rows have a second checksum, which confirms a correction.
    commit.walk(META, (Rows) (key, row, wasCorrected) -> meta.put(new String(key, UTF_8), row));
    return meta;
  }

  /** The folder with the state's file, also if the pointer to it is lost. */
  public static Path folderIn(Path directory) {
    StateDirectory.requireNotCondemned(directory);
    List<Path> folders =
        Directories.list(directory).stream()
            .filter(child -> String.valueOf(child.getFileName()).startsWith("state-"))
            .toList();
    return folders.size() == 1
        ? folders.get(0)
        : folders.isEmpty() ? directory : directory.resolve(StateDirectory.readPointer(directory));
  }

  /**
   * The value of a row that hardly ever changes, from any page of the file. Null if none has it.
   */
  public static byte @Nullable [] anyVersion(FileRemains file, byte[] wanted) {
    TreeMap<Long, byte[]> byRevision = new TreeMap<>();
    file.scanAll(
        (Rows)
            (key, row, wasCorrected) -> {
              if (Arrays.equals(key, wanted) && row.limit() > Long.BYTES + Integer.BYTES) {
                byte[] value = new byte[row.limit() - Long.BYTES - Integer.BYTES];
                row.get(Long.BYTES, value);
                byRevision.put(row.getLong(0), value);
              }
            });
    return byRevision.isEmpty() ? null : byRevision.lastEntry().getValue();
  }

  public Applied applied() {
    return applied;
  }

  /** Whether no row of any table is lost. */
  public boolean isComplete() {
    return (commit.hasAllNames() || meta.containsKey(TableProof.SUMS))
        && tables.values().stream().allMatch(Survey::isComplete);
  }

  private Survey current() {
    return requireNonNull(tables.get(CURRENT));
  }

  /** Where current rows may be lost. The holes do not overlap. */
  public List<Hole> holes() {
    return current().lost();
  }

  /** About how many current rows are lost. */
  public long lostRowCount() {
    return commit.names().contains(CURRENT)
        ? Math.max(
            holes().size(), current().isProven() ? 0 : commit.rowCount(CURRENT) - current().count)
        : Long.MAX_VALUE;
  }

  /** Whether any current row may be outdated or missing, also outside the holes. */
  public boolean mayBeStale() {
    Survey undo = tables.get(UNDO);
    return (undo != null && !undo.isComplete())
        || (!current().isProven() && (current().holes.isEmpty() || current().hasStalePage));
  }

  /**
   * Whether the sum, or in an old format the count, confirms the current rows outside the holes.
   */
  public boolean isProven() {
    return current().isProven();
  }

  /** Whether {@link #copyTo} writes the whole state. Otherwise {@link #dropHistory} must follow. */
  public boolean keepsHistory() {
    return isComplete() && !leavesOutHistory;
  }

  /** Makes {@link #copyTo} write no history, even if it is intact. */
  public void leaveOutHistory() {
    leavesOutHistory = true;
  }

  /** Visits the keys and values of the current rows, except those of an interrupted checkpoint. */
  public void forEachCurrent(BiConsumer<byte[], ByteBuffer> action) {
    current()
        .readKept(
            (key, row) -> {
              if (row.getLong(0) <= applied.revision()) {
                action.accept(key, row.slice(Long.BYTES, row.limit() - Long.BYTES - Integer.BYTES));
              }
            });
  }

  /** Whether an interrupted checkpoint has written a current row whose key passes a test. */
  public boolean hasLaterRow(Predicate<byte[]> keys) {
    AtomicBoolean isFound = new AtomicBoolean();
    current()
        .readKept(
            (key, row) ->
                isFound.compareAndSet(
                    false, row.getLong(0) > applied.revision() && keys.test(key)));
    return isFound.get();
  }

  /** Names the current rows that only history needs, such as those of deleted values. */
  public void markGarbage(Predicate<byte[]> keys) {
    isGarbage = keys;
    garbageBytes = 0;
    current().readKept((key, row) -> garbageBytes += keys.test(key) ? storedBytes(key, row) : 0);
  }

  /** Copies the intact current rows, and those other tables that are complete and needed. */
  public void copyTo(Tables target) {
    boolean isWhole = keepsHistory();
    for (Survey table : tables.values()) {
      if (isCopied(table)) {
        // The list of runs must not name those that are left out.
        Predicate<byte[]> isWanted =
            switch (table.name) {
              case RUNS -> StateRemains::namesUnfinishedRun;
              case CURRENT -> isGarbage.negate();
              default -> key -> true;
            };
        try (RowBatches batches = new RowBatches(target, table.name, true)) {
          table.readKept(
              (key, row) -> {
                if (isWhole || isWanted.test(key)) {
                  batches.write(key, row);
                  report("copied", table.name, batches.count());
                }
              });
        }
      }
    }
    tables.keySet().stream().filter(name -> isWhole).forEach(target::open);
    copyMeta(meta, target, isWhole); // Without sums, the next checkpoint begins new ones.
  }

  /** The list of changes is copied for a while even if the runs are not: it names lost keys. */
  private boolean isCopied(Survey table) {
    boolean isWanted =
        keepsHistory()
            || (table.name.equals(CHANGES) && !leavesOutHistory && !current().isComplete());
    return isEssential(table) || (isWanted && !table.name.equals(META) && table.isComplete());
  }

  /** Whether the table has the current rows, rolls a checkpoint back, or exposes outdated keys. */
  private boolean isEssential(Survey table) {
    return table.name.equals(CURRENT)
        || (table.isComplete()
            && (table.name.equals(UNDO)
                || table.name.equals(RUNS)
                || table.name.equals(unfinishedRun)
                || (table.name.equals(CHANGES) && mayBeStale())));
  }

  /** About the disk space of what {@link #copyTo} writes. */
  public long bytes() {
    return bytesOf(this::isCopied) - (keepsHistory() ? 0 : garbageBytes);
  }

  /** The part of {@link #bytes} that {@link #leaveOutHistory} would save. */
  public long historyBytes() {
    return bytes() - (bytesOf(this::isEssential) - garbageBytes);
  }

  private long bytesOf(Predicate<Survey> chosen) {
    return tables.values().stream().filter(chosen).mapToLong(table -> table.bytes).sum();
  }

  /** A row's share of a full leaf. A value of more than half a page has pages of its own. */
  private static long storedBytes(byte[] key, ByteBuffer row) {
    int pageHeaderBytes = 16;
    long keyBytes = key.length + 10L; // With the node's header and pointer.
    long rowsAPage = (PAGE_BYTES - pageHeaderBytes) / (keyBytes + row.remaining());
    return rowsAPage >= 2
        ? PAGE_BYTES / rowsAPage
        : keyBytes + ((pageHeaderBytes - 1L + row.remaining()) / PAGE_BYTES + 1) * PAGE_BYTES;
  }

  private static boolean namesUnfinishedRun(byte[] key) {
    return new String(key, UTF_8).equals("unfinished");
  }

  private static void copyMeta(Map<String, ByteBuffer> meta, Tables target, boolean withSums) {
    try (RowBatches batches = new RowBatches(target, META, false)) {
      meta.forEach(
          (name, row) -> {
            if (withSums || !name.equals(TableProof.SUMS)) {
              batches.write(name.getBytes(UTF_8), row);
            }
          });
    }
  }

  /** Makes the history of a copy begin at its last revision. No store may have the tables open. */
  public void dropHistory(Tables copy) {
    List<Table> history =
        copy.names().stream()
            .filter(name -> !name.equals(META) && !name.equals(CURRENT))
            .map(copy::open)
            .toList();
    try (TablesWriter writer = copy.write()) {
      history.forEach(writer::clear);
      writer.commit();
    }
    StampReset.run(copy, applied.stamp());
  }

  private void report(String verb, String table, long rows) {
    if (rows % ROWS_PER_REPORT == 0) {
      progress.accept(
          "state: " + rows + " of " + commit.rowCount(table) + " rows of " + table + " " + verb);
    }
  }

  private interface Rows extends FileRemains.Visitor {
    @Override
    default boolean isIntact(byte[] key, ByteBuffer row) {
      return TableProof.isIntact(key, row);
    }

    @Override
    default boolean tryCorrect(byte[] key, ByteBuffer row) {
      return TableProof.tryCorrect(key, row);
    }
  }

  /**
   * One pass over a table. A corrected row is kept if the table's sum holds, which proves that the
   * correction had the right checksum to go by. Otherwise the correction only shows the row's key.
   */
  private final class Survey implements Rows {
    final String name;
    final boolean isSearched;
    final TableProof proof;
    final List<Hole> holes = new ArrayList<>();
    final List<Hole> corrected = new ArrayList<>();
    long count;
    long bytes;
    boolean hasStalePage;

    Survey(String name, boolean isSearched) {
      this.name = name;
      this.isSearched = isSearched;
      proof = new TableProof(name, meta.get(TableProof.SUMS));
      read(this);
    }

    void read(Rows rows) {
      if (isSearched) {
        commit.search(name, rows);
      } else {
        commit.walk(name, rows);
      }
    }

    void readKept(BiConsumer<byte[], ByteBuffer> action) {
      read(
          (key, row, wasCorrected) -> {
            if (!wasCorrected || proof.holds()) {
              action.accept(key, row);
            }
          });
    }

    boolean isProven() {
      return proof.hasSum()
          ? proof.holds()
          : holes.isEmpty() && !hasStalePage && count == commit.rowCount(name);
    }

    boolean isComplete() {
      return isProven() && (name.equals(META) ? count == meta.size() : lost().isEmpty());
    }

    List<Hole> lost() {
      if (proof.holds()) {
        return List.of();
      }
      return isProven() ? corrected : Stream.concat(holes.stream(), corrected.stream()).toList();
    }

    @Override
    public void onRow(byte[] key, ByteBuffer row, boolean wasCorrected) {
      proof.add(key, row);
      bytes += storedBytes(key, row);
      if (name.equals(RUNS) && namesUnfinishedRun(key)) {
        unfinishedRun = RunTables.nameOfUnfinished(row.slice(0, row.limit() - Integer.BYTES));
      }
      report("read", name, ++count);
      if (wasCorrected) {
        corrected.add(Hole.of(key));
      }
    }

    @Override
    public void onHole(Hole hole) {
      if (Arrays.compareUnsigned(hole.from(), hole.to()) < 0) {
        holes.add(hole);
      }
    }

    @Override
    public void onStalePage() {
      hasStalePage = true;
    }
  }
}
