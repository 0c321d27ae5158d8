package heartwood.server.recovery;

import heartwood.raft.log.LogException;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LogSalvage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The log that a recovery reads. A damaged one is salvaged in a temporary copy, so the original
 * stays as it is. Confined to one thread.
 *
 * @param damage why the original cannot be opened, or null
 */
record SurvivingLog(LmdbLogStore store, Path copy, @Nullable String damage)
    implements AutoCloseable {
  /**
   * @throws LogException.Corrupt if the log is damaged, and may not or cannot be salvaged
   */
  static SurvivingLog open(Path log, LmdbOptions options, boolean maySalvage) {
    Path copy = log.resolveSibling("log.salvaged");
    try {
      return new SurvivingLog(LmdbLogStore.open(log, options), copy, null);
    } catch (LogException.Corrupt damage) {
      if (!maySalvage) {
        throw damage;
      }
      copy(log, copy);
      LogSalvage salvage = LogSalvage.of(copy, options);
      if (salvage == null) {
        Directories.delete(copy);
        throw damage;
      }
      return new SurvivingLog(salvage.open(), copy, damage.getMessage());
    }
  }

  private static void copy(Path from, Path to) {
    DirectoryLock.acquire(from).close(); // The node must not be running.
    Directories.delete(to);
    Directories.create(to);
    try {
      for (Path file : Directories.list(from)) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    } catch (IOException e) {
      Directories.delete(to);
      throw new UncheckedIOException(e);
    }
  }

  /** The last index up to which all entries after a given one can be read. */
  long lastIntactIndex(long afterIndex) {
    long index = afterIndex;
    try {
      while (index < store.lastIndex()) {
        index += store.read(index + 1, Long.MAX_VALUE, 4 << 20).size();
      }
      return index;
    } catch (LogException.Corrupt e) {
      return Math.max(index, e.index() - 1);
    }
  }

  /** Why the entries up to an index may be fewer than the node has acknowledged, or null. */
  @Nullable String loss(long intactIndex) {
    if (intactIndex < store.lastIndex()) {
      return "entry " + (intactIndex + 1) + " cannot be read";
    }
    return damage == null && store.suspectTerm() > 0 ? "its repair is not finished" : damage;
  }

  @Override
  public void close() {
    store.close();
    Directories.delete(copy);
  }
}
