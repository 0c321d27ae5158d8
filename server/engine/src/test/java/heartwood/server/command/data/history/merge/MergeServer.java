package heartwood.server.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.Arguments;
import heartwood.server.command.CommandLine;
import heartwood.server.command.DataServer;
import heartwood.server.command.InternalCommand;
import heartwood.server.command.SlicedRewind;
import heartwood.server.command.TreeSink;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.StrictStore;
import heartwood.server.keyspace.author.Author;
import heartwood.server.keyspace.job.JobLimits;
import heartwood.server.keyspace.job.Jobs;
import heartwood.storage.Cursor;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.VersionedStore;

/** A server on which a test logs the slices of a REWIND itself. Not thread-safe. */
final class MergeServer {
  private static final byte ELEMENTS = 3;
  private static final byte UNLINKED = 0x4D;

  final VersionedStore store = StrictStore.stepped(1 << 20);
  final DataServer server = new DataServer(store);

  MergeServer(int clusterVersion) {
    store.takeRules(clusterVersion);
  }

  Object call(String line) {
    return server.ask(line);
  }

  KeyValue read(String key) {
    return KeyValue.read(key, this::call);
  }

  /** A trim of more than ten blocks unlinks its entries. */
  void setStreamBlockSize(int entries) {
    step(
        DataServer.TABLE.get(InternalCommand.SET_STREAM_BLOCK_SIZE).id(),
        Arguments.of("CONFIG", "SET", "stream-node-max-entries", "" + entries));
  }

  /** Returns the reply of the last slice. */
  Object rewind(String line, int sliceBytes, Runnable betweenSlices) {
    long job = server.revision + 1;
    Object reply =
        step(
            SlicedRewind.BEGIN,
            SlicedRewind.begin(
                Arguments.of(CommandLine.parse(line)), new JobLimits(sliceBytes, 60_000)));
    for (int slices = 0; reply.equals("UNFINISHED"); slices++) {
      assertThat(slices).as("slices").isLessThan(5000);
      betweenSlices.run();
      reply = step(SlicedRewind.SLICE, SlicedRewind.slice(job));
    }
    return reply;
  }

  private Object step(int id, Arguments args) {
    TreeSink sink = new TreeSink();
    server.author = new Author("default", "");
    WriteTxn txn = store.write(++server.revision, id);
    server.executor.write(
        DataServer.TABLE.requireId(id).keyspaceCommand(), args, 0, txn, server.context(), sink);
    server.endEntry();
    return sink.take();
  }

  /** Sweeps until only what the history needs is left, and counts the rows of all values. */
  long sweptRowCount() {
    server.sweepRows = 100_000;
    server.endEntry();
    long count = 0;
    try (Cursor rows = store.read().scan(new byte[] {ELEMENTS}, new byte[] {ELEMENTS + 1})) {
      while (rows.next()) {
        count++;
      }
    }
    return count;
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
      try (Cursor rows = store.read().scan(new byte[] {table}, new byte[] {(byte) (table + 1)})) {
        assertThat(rows.next()).as("whether table %x has rows", table).isFalse();
      }
    }
    assertThat(server.executor.internalErrors()).isZero();
  }
}
