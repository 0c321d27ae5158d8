package heartwood.server.disk.directory;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a node loads its state into the page cache. */
class StatePreloadTest {
  private static final int MANY_PAGES = 4096;

  @AutoClose private final LmdbTables tables;
  private final Deque<Runnable> loads = new ArrayDeque<>();
  private final StatePreload preload;
  private long cacheBytes = Long.MAX_VALUE;
  private long nowNanos;
  private long nanosOfALoad;

  StatePreloadTest(@TempDir Path directory) {
    tables = LmdbTables.open(directory, LmdbOptions.forState());
    preload = new StatePreload(this::file, () -> cacheBytes, loads::add, () -> nowNanos);
    preload.refresh();
  }

  private LmdbTables file() {
    nowNanos += nanosOfALoad;
    return tables;
  }

  @Test
  void oneLoadBeginsWhenManyPagesWereCold() {
    preload.onDiskReads(MANY_PAGES - 1);
    assertThat(loads).isEmpty();

    preload.onDiskReads(1);
    preload.onDiskReads(MANY_PAGES);

    assertThat(loads).hasSize(1);
  }

  @Test
  void aFileThatDoesNotFitIsNotLoaded() {
    cacheBytes = tables.usedBytes() - 1;
    preload.refresh();

    preload.onDiskReads(MANY_PAGES);

    assertThat(preload.isPossible()).isFalse();
    assertThat(loads).isEmpty();
  }

  @Test
  void loadsTakeAtMostATenthOfTheTime() {
    nanosOfALoad = SECONDS.toNanos(1);
    preload.onDiskReads(MANY_PAGES);
    loads.remove().run();

    nowNanos += SECONDS.toNanos(8);
    preload.onDiskReads(MANY_PAGES);
    assertThat(loads).isEmpty();

    nowNanos += SECONDS.toNanos(1);
    preload.onDiskReads(1);
    assertThat(loads).hasSize(1);
  }
}
