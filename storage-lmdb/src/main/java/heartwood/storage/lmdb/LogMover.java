package heartwood.storage.lmdb;

import heartwood.raft.log.HardState;
import heartwood.storage.journal.Journal;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/**
 * Moves the entries of a full journal file to LMDB, and deletes spare files, on a thread of its
 * own. A failure poisons the table, so the log's next write throws. Thread-safe.
 */
final class LogMover implements AutoCloseable {

  /**
   * What one file of the journal adds to the log.
   *
   * @param sequence the number of its last record
   */
  record FullFile(int number, List<JournaledEntry> entries, HardState hardState, long sequence) {}

  private interface Task {
    void run() throws IOException;
  }

  private final LogTable table;
  private final Journal journal;
  private final Object writers;
  private final ExecutorService thread;

  private volatile boolean isDiskLow;

  /** Whether a task runs. Then the journal must not switch files. Guarded by {@link #writers}. */
  private boolean isBusy;

  /** Whether journal files became free during that task. Guarded by {@link #writers}. */
  private boolean hasFreedFiles;

  /**
   * @param writers the monitor under which the journal is written. {@link #await} releases it
   */
  LogMover(LogTable table, Journal journal, Object writers) {
    this.table = table;
    this.journal = journal;
    this.writers = writers;
    this.thread =
        Executors.newSingleThreadExecutor(
            task -> {
              Thread mover = new Thread(task, table.identity().nodeId() + "-log-mover");
              mover.setDaemon(true);
              return mover;
            });
  }

  /**
   * Starts to move the file that the journal has just left. The mover must be idle.
   *
   * @param wantsToKeep says whether large payloads should stay in the file; mover's thread
   * @param onMoved runs when LMDB has the entries; mover's thread
   */
  void move(FullFile file, BooleanSupplier wantsToKeep, Runnable onMoved) {
    synchronized (writers) {
      int next = journal.number();
      start(
          () -> {
            write(file, wantsToKeep.getAsBoolean() && isTurnPrepared(file.number(), next));
            journal.deleteSpare(keptFilesAnd(next), isDiskLow);
            onMoved.run();
          });
    }
  }

  private void write(FullFile file, boolean isKept) {
    List<JournaledEntry> entries =
        isKept ? file.entries() : file.entries().stream().map(JournaledEntry::toCopy).toList();
    table.write(entries, file.hardState(), file.sequence());
  }

  /**
   * Prepares the next journal file. Returns false if the disk has no room for it; LMDB's file may
   * still have free space.
   */
  private boolean isTurnPrepared(int full, int next) {
    try {
      journal.prepareTurn(keptFilesAnd(full, next));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private Set<Integer> keptFilesAnd(Integer... others) {
    Set<Integer> inUse = new HashSet<>(table.files().numbers());
    inUse.addAll(List.of(others));
    return inUse;
  }

  void setDiskLow(boolean isLow) {
    isDiskLow = isLow;
    deleteSpareFiles();
  }

  /** Frees disk space without waiting for the next write, which a nearly full disk may prevent. */
  void deleteSpareFiles() {
    synchronized (writers) {
      hasFreedFiles = isBusy;
      if (!isBusy && !thread.isShutdown()) {
        int current = journal.number();
        start(() -> journal.deleteSpare(keptFilesAnd(current), isDiskLow));
      }
    }
  }

  private void start(Task task) {
    isBusy = true;
    thread.execute(
        () -> {
          try {
            // After a failed move, a file that recovery needs may look free.
            table.requireHealthy();
            task.run();
          } catch (IOException | RuntimeException | Error e) {
            table.poisoned(e);
          }
          onDone();
        });
  }

  private void onDone() {
    synchronized (writers) {
      isBusy = false;
      if (hasFreedFiles) {
        deleteSpareFiles();
      }
      writers.notifyAll();
    }
  }

  /** Waits until the mover is idle. It stays idle while the caller holds the writers' monitor. */
  void await() {
    boolean wasInterrupted = false;
    synchronized (writers) {
      while (isBusy) {
        try {
          writers.wait();
        } catch (InterruptedException e) {
          wasInterrupted = true; // Keep waiting for the disk; the interrupt is restored below.
        }
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for the running task. */
  @Override
  public void close() {
    synchronized (writers) {
      await();
      thread.shutdown();
    }
  }
}
