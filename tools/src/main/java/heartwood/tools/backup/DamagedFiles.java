package heartwood.tools.backup;

import heartwood.tools.console.Failure;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Finds the files of an archive that were truncated or have grown. A file that this process has not
 * saved is checked once, and any file again when its listed size changes. Thread-safe.
 */
final class DamagedFiles {
  /** Of a larger file only the end is read, unless there is a reason to doubt it. */
  private static final long MAX_WHOLE_BYTES = 64 << 10;

  /** The result for a file of that size. */
  private record Verdict(long bytes, boolean isIntact) {}

  private final Storage storage;
  private final Consumer<String> events;
  private final Map<String, Verdict> byName = new ConcurrentHashMap<>();
  private final Map<String, ArchiveFile> damaged = new ConcurrentHashMap<>();

  DamagedFiles(Storage storage, Consumer<String> events) {
    this.storage = storage;
    this.events = events;
  }

  void onSaved(ArchiveFile file) {
    byName.put(file.name(), new Verdict(file.bytes(), true));
  }

  /** Forgets the files that a listing lacks. */
  void keepOnly(Set<String> names) {
    byName.keySet().retainAll(names);
    damaged.keySet().retainAll(names);
  }

  boolean isChecked(ArchiveFile listed) {
    Verdict verdict = byName.get(listed.name());
    return verdict != null && verdict.bytes == listed.bytes();
  }

  /** False for a file that is not checked. */
  boolean isIntact(ArchiveFile listed) {
    return new Verdict(listed.bytes(), true).equals(byName.get(listed.name()));
  }

  /** Whether a restore of the newest data from this base would meet a damaged file. */
  boolean spoils(ArchiveFile base) {
    return damaged.containsKey(base.name())
        || damaged.values().stream()
            .anyMatch(
                file ->
                    file.folder().equals(base.folder())
                        && ArchiveFile.ORDER.compare(file, base) > 0);
  }

  /** Reads a file, and warns if it is damaged. */
  void check(ArchiveFile listed) throws IOException {
    String name = listed.name();
    boolean isIntact = true;
    try {
      if (byName.containsKey(name) || listed.bytes() <= MAX_WHOLE_BYTES || !hasEnd(listed)) {
        readWhole(listed);
      }
      damaged.remove(name);
    } catch (Failure e) {
      isIntact = false;
      damaged.put(name, listed);
      events.accept(
          "warning: " + e.getMessage() + " Replace it with a copy, or move it out of the archive");
    }
    byName.put(name, new Verdict(listed.bytes(), isIntact));
  }

  private boolean hasEnd(ArchiveFile file) throws IOException {
    long offset = file.bytes() - BackupFormat.BLOCK_HEADER_BYTES;
    try (InputStream in = storage.open(file.name(), offset)) {
      return BackupFormat.looksLikeEnd(in.readNBytes(BackupFormat.BLOCK_HEADER_BYTES));
    }
  }

  private void readWhole(ArchiveFile file) throws IOException {
    // An empty download from S3 can look like one that broke off.
    try (InputStream in =
        file.bytes() == 0
            ? InputStream.nullInputStream()
            : new BufferedInputStream(storage.open(file.name()))) {
      BackupReader reader = Restorer.reader(storage, file, in);
      while (reader.next() != null) {
        // The reader checks each block.
      }
    }
  }
}
