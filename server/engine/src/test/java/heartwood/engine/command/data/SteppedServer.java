package heartwood.engine.command.data;

import static heartwood.testsupport.Texts.remaining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.StrictStore;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** For tests of what is left of the past, in answers and on disk: commands over a stepped store. */
public abstract class SteppedServer {
  protected Tables tables;
  public VersionedStore store;
  public DataServer server;

  protected SteppedServer() {
    this(new MemoryTables());
  }

  protected SteppedServer(Tables tables) {
    open(tables, VersionedStore.LAST_RULES);
  }

  /** Begins again with an empty state of an old cluster version. The default is the latest. */
  public final void startAtVersion(int clusterVersion) {
    open(new MemoryTables(), clusterVersion);
  }

  private void open(Tables empty, int clusterVersion) {
    tables = empty;
    store = StrictStore.stepped(empty, 1 << 20, clusterVersion);
    server = new DataServer(store);
  }

  @AfterEach
  final void nothingFailedThroughOurOwnFault() {
    assertThat(server.executor.internalErrors()).isZero();
  }

  /** Ends entries until nothing is left to be swept, checkpointed or merged. */
  protected final void quiet() {
    for (int i = 0; i < 100; i++) {
      if (i % 25 == 0) {
        store.requestCheckpoint();
      }
      server.endEntry();
      while (store.maybeCheckpoint() || store.maybeMerge()) {}
    }
    store.refresh();
  }

  protected final boolean isOnDisk(String text) {
    byte[] wanted = text.getBytes(StandardCharsets.ISO_8859_1);
    return rows().stream().anyMatch(row -> contains(row, wanted));
  }

  protected final long bytesOnDisk() {
    return rows().stream().mapToLong(row -> row.length).sum();
  }

  private static boolean contains(byte[] row, byte[] wanted) {
    return new String(row, StandardCharsets.ISO_8859_1)
        .contains(new String(wanted, StandardCharsets.ISO_8859_1));
  }

  /** All values of the present and of the past, as they lie in the tables. */
  private List<byte[]> rows() {
    List<String> names = new ArrayList<>(List.of("current", "undo"));
    for (int i = 0; i < 64; i++) {
      names.add("history-" + i);
    }
    List<byte[]> rows = new ArrayList<>();
    try (TablesReader reader = tables.read()) {
      for (String name : names) {
        Table table = tables.open(name);
        try (TableCursor cursor = reader.cursor(table)) {
          for (boolean on = cursor.first(); on; on = cursor.next()) {
            rows.add(remaining(cursor.value()));
            rows.add(remaining(cursor.key()));
          }
        }
      }
    }
    return rows;
  }

  protected final long rowsOf(byte table) {
    return StrictStore.rowsOf(store, table);
  }

  /** Runs commands, an entry each, and tells the revision of the first. */
  protected final long run(String... lines) {
    long first = server.revision + 1;
    for (String line : lines) {
      server.stampMillis++;
      assertThat(call(line)).as(line).doesNotStartWith("-");
    }
    return first;
  }

  protected final String call(String line) {
    return server.ask(line).toString();
  }

  protected final String at(long revision, String line) {
    return server.callAt(revision, CommandLine.parse(line)).toString();
  }
}
