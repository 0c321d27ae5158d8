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
 * Finds the files that have disappeared from a folder of an archive, and deletes those that are too
 * old. It lists the folder each time, because people and lifecycle rules delete files too.
 *
 * @param retention how far back every moment must stay restorable
 * @param events receives a line for each event
 */
record ArchiveUpkeep(Storage storage, Duration retention, Consumer<String> events) {
  /** A day has 17,280 segments, and each deletion costs a round trip. */
  private static final int PARALLEL_DELETES = 16;

  /**
   * Warns of the files that a kept moment needs and that are gone.
   *
   * @param known what the archiver has saved or seen there
   * @return whether all known files exist
   */
  boolean isComplete(String folder, Catalog known, long nowMillis) throws IOException {
    List<ArchiveFile> expected = known.files(); // A file that is saved later may not be listed.
    Catalog listed = list(folder);
    HashSet<String> names = new HashSet<>();
    listed.files().forEach(file -> names.add(file.name()));
    List<ArchiveFile> missing = new ArrayList<>(expected);
    missing.removeIf(file -> names.contains(file.name()));
    if (missing.isEmpty()) {
      return true;
    }
    // Another archiver may have deleted old files, for a base of its own.
    missing.forEach(listed::add);
    missing.removeAll(new HashSet<>(listed.neededOnlyBefore(nowMillis - retention.toMillis())));
    if (!missing.isEmpty()) {
      events.accept(
          "warning: "
              + storage.describe(missing.get(0).name())
              + (missing.size() == 1 ? " has" : " and " + (missing.size() - 1) + " more files have")
              + " disappeared");
    }
    return false;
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
    ExecutorService threads =
        Executors.newFixedThreadPool(PARALLEL_DELETES, Daemons.named("prune"));
    try {
      List<ArchiveFile> unneeded = list(folder).neededOnlyBefore(nowMillis - retention.toMillis());
      // A batch has no order, so the bases get batches of their own.
      deleted +=
          delete(unneeded.stream().filter(ArchiveFile::isBase).toList(), known, failures, threads);
      deleted +=
          delete(
              unneeded.stream().filter(file -> !file.isBase()).toList(), known, failures, threads);
    } catch (IOException e) {
      failures.add(FileFault.describe(e));
    } finally {
      threads.shutdown();
    }
    if (deleted > 0) {
      events.accept("deleted " + deleted + " old files");
    }
    if (!failures.isEmpty()) {
      events.accept(
          "warning: cannot delete old files, will retry after the next base backup: "
              + failures.get(0)
              + (failures.size() == 1 ? "" : ", and " + (failures.size() - 1) + " more"));
    }
    return failures.isEmpty();
  }

  /** Returns how many files it has deleted. Stops when a whole batch fails. */
  private int delete(
      List<ArchiveFile> files, Catalog known, List<String> failures, ExecutorService threads) {
    int deleted = 0;
    for (int from = 0, count = 1; from < files.size() && count > 0; from += PARALLEL_DELETES) {
      List<CompletableFuture<Boolean>> batch =
          files.subList(from, Math.min(files.size(), from + PARALLEL_DELETES)).stream()
              .map(
                  file ->
                      CompletableFuture.supplyAsync(
                          () -> tryDelete(file, known, failures), threads))
              .toList();
      count = (int) batch.stream().filter(CompletableFuture::join).count();
      deleted += count;
    }
    return deleted;
  }

  private boolean tryDelete(ArchiveFile file, Catalog known, List<String> failures) {
    try {
      storage.delete(file.name());
      known.remove(file);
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
