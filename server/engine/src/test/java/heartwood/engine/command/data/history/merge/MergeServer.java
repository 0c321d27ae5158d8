package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.VersionedStore;

/** A server on which a test logs the slices of a REWIND itself. Not thread-safe. */
final class MergeServer {
  private static final byte ELEMENTS = 3;
  private static final byte UNLINKED = 0x4D;
  private static final Author UNNAMED = new Author("default", "");

  final VersionedStore store;
  final DataServer server;

  MergeServer(int clusterVersion) {
    store = StrictStore.stepped(1 << 20, clusterVersion);
    server = new DataServer(store);
  }

  Object call(String line) {
    return server.ask(line);
  }

  KeyValue read(String key) {
    return KeyValue.read(key, this::call);
  }

  /** A trim of more than ten blocks unlinks its entries. */
  void setStreamBlockSize(int entries) {
    server.write(
        server.table.get(InternalCommand.SET_STREAM_BLOCK_SIZE).id(),
        Arguments.of("CONFIG", "SET", "stream-node-max-entries", "" + entries));
    server.endEntry();
    server.author = UNNAMED;
  }

  /** Returns the reply of the last slice. */
  Object rewind(String line, int sliceBytes, Runnable betweenSlices) {
    server.author = null; // The recorded digests are of slices without an author.
    Object reply =
        server.rewind(
            line,
            new JobLimits(sliceBytes, 60_000),
            slices -> {
              assertThat(slices).as("slices").isLessThan(5000);
              server.author = UNNAMED;
              betweenSlices.run();
              server.author = null;
              return true;
            });
    server.author = UNNAMED;
    return reply;
  }

  /** Sweeps until only what the history needs is left, and counts the rows of all values. */
  long sweptRowCount() {
    server.sweepRows = 100_000;
    server.endEntry();
    return StrictStore.rowsOf(store, ELEMENTS);
  }

  /** When all keys and their history are gone, no row of a copy or a job may be left. */
  void requireNothingLeaked() {
    call("FLUSHALL");
    try (WriteTxn txn = store.write(++server.revision)) {
      Jobs.sweep(txn, server.stampMillis);
      txn.commit();
    }
    server.sweepRows = 100_000;
    for (int i = 0; i < 6; i++) {
      server.endEntry();
      store.raiseHorizon(server.revision);
    }
    for (byte table : new byte[] {ELEMENTS, KeyLayout.JOB, UNLINKED}) {
      assertThat(StrictStore.rowsOf(store, table)).as("rows of table %x", table).isZero();
    }
    assertThat(server.executor.internalErrors()).isZero();
  }
}
