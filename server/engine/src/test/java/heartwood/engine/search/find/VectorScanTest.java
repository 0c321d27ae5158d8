package heartwood.engine.search.find;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.TreeSink;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.search.index.Catalog;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import heartwood.storage.version.StoreSnapshot;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches with the copy of vectors. Each must reply as the rows did when it took its snapshot. */
class VectorScanTest extends SearchServer {
  private static final int COUNT = 200;
  private static final int FEW_ROWS = 60;
  private static final String NEAREST = "*=>[KNN 2 @v $b]";

  private final VectorCopy copy =
      ((VectorCopy.Snapshot) server.keyspace.participants().indexes().forSnapshot()).copy();

  @BeforeEach
  void fill() {
    copy.limitTo(() -> 1 << 20);
    run(CREATE);
    server.backfill(1000);
    put(0, COUNT);
  }

  @Test
  void laterSearchesReadFewRows() {
    assertThat(new Read().rows()).isGreaterThan(COUNT);

    assertThat(new Read().rows()).isLessThan(FEW_ROWS);
    assertThat(new Read("@v:[VECTOR_RANGE 4 $b]").rows()).isLessThan(FEW_ROWS);
    assertThat(new Read("-@city:{oslo} @v:[VECTOR_RANGE 4 $b]").rows()).isLessThan(FEW_ROWS);
  }

  @Test
  void changedAndNewVectorsAreReadOnce() {
    new Read().rows();
    for (int i = 0; i < 20; i++) {
      run("DEL p:" + i, "HSET p:" + (100 + i) + " v " + vector(-i));
    }
    assertThat(new Read().rows()).isBetween((long) FEW_ROWS, 80L + FEW_ROWS);
    assertThat(new Read().rows()).isLessThan(FEW_ROWS);

    put(COUNT, COUNT + 50);
    new Read().rows();

    assertThat(new Read().rows()).isLessThan(FEW_ROWS);
  }

  @Test
  void olderSnapshotFindsWhatANewerSearchHasReplaced() {
    new Read().rows();
    Read older = new Read();
    run("HSET p:0 v " + vector(999), "DEL p:1");
    new Read().rows();

    assertThat(older.rows()).isLessThan(FEW_ROWS);
  }

  @Test
  void olderSnapshotNeitherBuildsNorRefreshesOverALaterWrite() {
    Read builder = new Read();
    Read refresher = new Read();
    run("HSET p:150 v " + vector(0));
    builder.rows();
    refresher.rows();

    assertThat(new Read().rows()).isLessThan(FEW_ROWS);
  }

  @Test
  void snapshotBeforeTheKeptChangesReadsRows() {
    Read builder = new Read();
    Read older = new Read();
    run("DEL p:0");
    for (int i = 0; i < 10_000; i++) {
      copy.onChange(new VectorCopy.FieldId(-1, 0), i);
    }

    builder.rows();
    assertThat(copy.usage().bytes()).isZero();
    new Read().rows();
    assertThat(older.rows()).isGreaterThan(COUNT);
  }

  @Test
  void copyGoesWithItsStateAndItsIndex() {
    new Read().rows();
    server.reload();
    assertThat(copy.usage().bytes()).isZero();

    new Read().rows();
    Read late = new Read();
    assertThat(copy.usage().bytes()).isPositive();
    run("FT.DROPINDEX idx");
    late.rows();
    assertThat(copy.usage().bytes()).isZero();
  }

  @Test
  void copyThatDoesNotFitIsReported() {
    new Read().rows();
    long bytes = copy.usage().bytes();

    copy.limitTo(() -> bytes - 1);
    assertThat(copy.usage().bytes()).isZero();
    assertThat(new Read().rows()).isGreaterThan(COUNT);
    assertThat(copy.usage()).isEqualTo(new VectorCopy.Usage(0, bytes - 1, bytes));

    copy.limitTo(() -> 1 << 20);
    assertThat(copy.usage().missingBytes()).isZero();
    new Read().rows();
    assertThat(copy.usage()).isEqualTo(new VectorCopy.Usage(bytes, 1 << 20, 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damagedKeyOfAVectorFailsTheSearch(boolean isLower) {
    new Read().rows();
    quiet();
    long index =
        requireNonNull(
                new Catalog(store.read(), server.keyspace.databases().counts().namespace)
                    .find("idx"))
            .id();
    int kindAndField = 0x04_0004_00; // See IndexLayout.
    byte[] key =
        ByteBuffer.allocate(20).put(KeyLayout.INDEX).putLong(index).putInt(kindAndField).array();
    key[19] = 1;
    byte[] damaged = Arrays.copyOf(key, isLower ? 19 : 21);
    Table current = tables.open("current");
    try (TablesWriter writer = tables.write()) {
      writer.put(
          current,
          damaged,
          KeyLayout.bytes(requireNonNull(writer.get(current, ByteBuffer.wrap(key)))));
      writer.delete(current, ByteBuffer.wrap(key));
      writer.commit();
    }

    assertThatThrownBy(new Read(commandOf(NEAREST), "an error")::rows)
        .isInstanceOf(StorageException.Corrupt.class);
  }

  private static byte[][] commandOf(String query) {
    return CommandLine.parse(keys(query) + " PARAMS 2 b " + vector(0));
  }

  private void put(int from, int to) {
    for (int i = from; i < to; i++) {
      run("HSET p:" + i + " v " + vector(i));
    }
  }

  /** A search for the vectors near 0, which takes its snapshot now. */
  private final class Read {
    private final StoreSnapshot snapshot = store.snapshot(() -> {});
    private final KeyspaceLifecycle lifecycle =
        new KeyspaceLifecycle(server.keyspace.types().all());
    private final Keyspace view = lifecycle.keyspace();
    private final CommandContext context = server.context();
    private final Arguments args;
    private final Object expected;

    Read() {
      this(NEAREST);
    }

    Read(String query) {
      this(commandOf(query), server.call(commandOf(query)));
    }

    Read(byte[][] command, Object expected) {
      args = Arguments.of(command);
      this.expected = expected;
      lifecycle.loadSnapshot(server.keyspace, snapshot, snapshot.past());
    }

    /** Runs it, checks its reply, and returns its work. */
    long rows() {
      TreeSink reply = new TreeSink();
      KeyspaceCommand search = requireNonNull(server.table.lookup(args)).keyspaceCommand();
      try (snapshot) {
        new CommandExecutor(lifecycle).read(search, args, 0, snapshot, context, reply);
      }
      assertThat(reply.take()).isEqualTo(expected).asString().contains("p:");
      return view.budget().visitedRows();
    }
  }
}
