package heartwood.storage.history;

import heartwood.storage.Directories;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures a merge and a drop of eight runs, with and without read-ahead, by turns. It needs GNU
 * {@code dd} to take the runs out of the page cache.
 *
 * <pre>
 *   ReadAheadBenchmark DIR
 * </pre>
 */
final class ReadAheadBenchmark {
  private static final int ROUNDS = 5;
  private static final int KEYS = 30_000;
  private static final int VALUE_BYTES = 980;

  private ReadAheadBenchmark() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Path parent = Path.of(args[0]);
    for (boolean isCold : List.of(true, false)) {
      for (boolean isMerge : List.of(true, false)) {
        long[] with = new long[ROUNDS];
        long[] without = new long[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
          with[round] = millis(parent, isCold, isMerge, true);
          without[round] = millis(parent, isCold, isMerge, false);
        }
        Arrays.sort(with);
        Arrays.sort(without);
        System.out.printf(
            "%s %s: %d ms with read-ahead, %d without%n",
            isCold ? "cold" : "warm",
            isMerge ? "merge" : "drop",
            with[ROUNDS / 2],
            without[ROUNDS / 2]);
      }
    }
  }

  private static long millis(Path parent, boolean isCold, boolean isMerge, boolean readsAhead)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory(parent, "runs");
    try {
      fill(directory);
      if (isCold) {
        evict(directory.resolve("data.mdb"));
      }
      try (Tables tables = wrap(Tables.class, open(directory), readsAhead)) {
        HistoryWriter history = history(tables);
        long began = System.nanoTime();
        if (isMerge) {
          while (history.mergeStep(0)) {}
        } else {
          dropAll(tables, history);
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      }
    } finally {
      Directories.delete(directory);
    }
  }

  private static void dropAll(Tables tables, HistoryWriter history) {
    try (TablesWriter writer = tables.write()) {
      history.endCheckpoint(writer, Long.MAX_VALUE);
      writer.commit();
    }
  }

  private static void fill(Path directory) {
    try (Tables tables = open(directory)) {
      HistoryWriter history = history(tables);
      for (int run = 1; run <= RunPolicy.FAN_IN; run++) {
        try (TablesWriter writer = tables.write()) {
          for (long key = 0; key < KEYS; key++) {
            history.add(
                writer,
                ByteBuffer.allocate(Long.BYTES).putLong(key).array(),
                run,
                run + 1,
                ByteBuffer.allocate(VALUE_BYTES));
          }
          history.endCheckpoint(writer, 0);
          writer.commit();
        }
      }
    }
  }

  private static void evict(Path file) throws IOException, InterruptedException {
    Process dd = new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0").start();
    if (dd.waitFor() != 0) {
      throw new IOException(file + ": dd could not take it out of the page cache");
    }
  }

  private static Tables open(Path directory) {
    return new CheckedTables(LmdbTables.open(directory, LmdbOptions.forState()));
  }

  private static HistoryWriter history(Tables tables) {
    return new HistoryWriter(tables, new RunTables(tables), FloorSource.NONE, 1 << 20);
  }

  /** Wraps tables, their writers and their cursors. Both cases pay for the wrappers. */
  private static <T> T wrap(Class<T> type, Object real, boolean readsAhead) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (!readsAhead && method.getName().equals("readAhead")) {
            return null;
          }
          Object result = method.invoke(real, arguments);
          boolean isWrapped = result instanceof TablesWriter || result instanceof TableCursor;
          return isWrapped ? wrap(method.getReturnType(), result, readsAhead) : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
