package heartwood.tools.backup;

import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Finds the files that have disappeared from a folder of an archive or are damaged, and deletes
 * those that are too old. It lists the folder each time, because people and lifecycle rules delete
 * files too.
 *
 * @param retention how far back every moment must stay restorable
 * @param events receives a line for each event
 */
record ArchiveUpkeep(
    Storage storage, DamagedFiles damaged, Duration retention, Consumer<String> events) {
  /** A day has 17,280 segments, and each check or deletion costs a round trip. */
  private static final int BATCH_FILES = 16;

  private interface FileAction {
    void on(ArchiveFile file) throws IOException;
  }

  /**
   * Warns of damaged files, and of the files that a kept moment needs and that are gone.
   *
   * @param known what the archiver has saved or seen there
   * @return whether all known files exist
   */
  boolean isComplete(String folder, Catalog known, long nowMillis) throws IOException {
    List<ArchiveFile> expected = known.files(); // A file that is saved later may not be listed.
    Catalog listed = list(folder);
    HashSet<String> names = new HashSet<>();
    listed.files().forEach(file -> names.add(file.name()));
    damaged.keepOnly(names);
    check(listed.newestFirst());
    List<ArchiveFile> missing = new ArrayList<>(expected);
    missing.removeIf(file -> names.contains(file.name()));
    if (missing.isEmpty()) {
      return true;
    }
    // Another archiver may have deleted old files, for a base of its own.
    missing.forEach(listed::add);
    long keptMillis = listed.before(nowMillis, retention.toMillis());
    missing.removeAll(new HashSet<>(listed.neededOnlyBefore(keptMillis, base -> true)));
    if (!missing.isEmpty()) {
      events.accept(
          "warning: "
              + storage.describe(missing.get(0).name())
              + (missing.size() == 1 ? " has" : " and " + (missing.size() - 1) + " more files have")
              + " disappeared");
    }
    return false;
  }

  /** Checks the files that are new to this process, or whose size has changed. */
  private void check(List<ArchiveFile> listed) {
    List<String> failures = Collections.synchronizedList(new ArrayList<>());
    inBatches(
        listed.stream().filter(file -> !damaged.isChecked(file)).toList(),
        damaged::check,
        failures);
    warnOf("cannot check all files, will retry", failures);
  }

  /**
   * Deletes the files that no kept moment needs. A file that cannot be deleted holds up no other.
   * If a whole batch fails, the storage is at fault, and the rest waits.
   *
   * @param known loses the files too
   * @return whether all were deleted
   */
  boolean prune(String folder, Catalog known, long nowMillis) {
    int deleted = 0;
    List<String> failures = Collections.synchronizedList(new ArrayList<>());
    try {
      Catalog listed = list(folder);
      check(listed.newestFirst().stream().filter(ArchiveFile::isBase).toList());
      long keptMillis = listed.before(nowMillis, retention.toMillis());
      List<ArchiveFile> unneeded = listed.neededOnlyBefore(keptMillis, damaged::isIntact);
      List<ArchiveFile> ifReadable =
          listed.neededOnlyBefore(
              keptMillis, base -> !damaged.isChecked(base) || damaged.isIntact(base));
      if (ifReadable.size() > unneeded.size()) {
        failures.add("the base backup that replaces them cannot be read");
      }
      FileAction delete =
          file -> {
            storage.delete(file.name());
            known.remove(file);
          };
      // A batch has no order, so the bases get batches of their own.
      deleted +=
          inBatches(unneeded.stream().filter(ArchiveFile::isBase).toList(), delete, failures);
      deleted +=
          inBatches(unneeded.stream().filter(file -> !file.isBase()).toList(), delete, failures);
    } catch (IOException e) {
      failures.add(FileFault.describe(e));
    }
    if (deleted > 0) {
      events.accept("deleted " + deleted + " old files");
    }
    warnOf("cannot delete old files, will retry after the next base backup", failures);
    return failures.isEmpty();
  }

  private void warnOf(String what, List<String> failures) {
    if (!failures.isEmpty()) {
      String more = failures.size() == 1 ? "" : ", and " + (failures.size() - 1) + " more";
      events.accept("warning: " + what + ": " + failures.get(0) + more);
    }
  }

  /** Returns for how many files the action has succeeded. Stops when a whole batch fails. */
  private static int inBatches(List<ArchiveFile> files, FileAction action, List<String> failures) {
    int done = 0;
    ExecutorService threads = Executors.newFixedThreadPool(BATCH_FILES, Daemons.named("upkeep"));
    try {
      for (int from = 0, count = 1; from < files.size() && count > 0; from += BATCH_FILES) {
        List<CompletableFuture<Boolean>> batch =
            files.subList(from, Math.min(files.size(), from + BATCH_FILES)).stream()
                .map(
                    file ->
                        CompletableFuture.supplyAsync(() -> tryOn(file, action, failures), threads))
                .toList();
        count = (int) batch.stream().filter(CompletableFuture::join).count();
        done += count;
      }
    } finally {
      threads.shutdown();
    }
    return done;
  }

  private static boolean tryOn(ArchiveFile file, FileAction action, List<String> failures) {
    try {
      action.on(file);
      return true;
    } catch (IOException e) {
      failures.add(FileFault.describe(e));
      return false;
    }
  }

  private Catalog list(String folder) throws IOException {
    return Catalog.of(storage).getOrDefault(folder, new Catalog());
  }
}
