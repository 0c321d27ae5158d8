package heartwood.tools.importing;

import static java.util.Objects.requireNonNull;

import heartwood.rdb.FileVisitor;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.console.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Copies one server: its snapshot, and then its commands. Confined to the main thread. */
final class Replica implements AutoCloseable {
  static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final int CHUNK_BYTES = 64 << 10;

  private final RetryingClient server;
  private final int shard;
  private final Spool spool;
  private final byte[] chunk = new byte[CHUNK_BYTES];
  private @Nullable ReplicationLink link;
  private @Nullable CommandStream commands;
  private @Nullable CommandReplay replay;

  Replica(RetryingClient server, int shard, Spool spool) {
    this.server = server;
    this.shard = shard;
    this.spool = spool;
  }

  /**
   * Asks for what follows a mark.
   *
   * @throws ReplicationLink.Gap if the mark lies inside a snapshot that is gone
   */
  void connect(Mark mark) throws IOException {
    disconnect();
    if (!spool.covers(mark)) {
      spool.clear();
      if (mark.part() == Mark.STREAM) {
        spool.beginStream(mark.origin(), mark.replicationId(), mark.offset());
      } else if (!mark.equals(Mark.START)) {
        throw new ReplicationLink.Gap();
      }
    }
    link = new ReplicationLink(server.options(), spool);
  }

  /** Waits until the server sends commands. The snapshot is whole by then. */
  void awaitStream() {
    ReplicationLink started = requireNonNull(link);
    while (started.snapshotBytes() == 0 && !started.isStreaming()) {
      pause();
    }
    try (Progress progress = Progress.begin("receiving", started.snapshotTotalBytes())) {
      for (long shown = 0; !started.isStreaming(); pause()) {
        long received = started.snapshotBytes();
        progress.add(received - shown);
        shown = received;
      }
    }
  }

  private void pause() {
    requireAlive();
    LockSupport.parkNanos(POLL_NANOS);
  }

  void requireAlive() {
    requireNonNull(link).requireAlive();
  }

  /** Returns the database in which the commands after the snapshot begin. */
  int checkSnapshot(SourceCheck check) throws IOException {
    readSnapshot("checking", check, () -> {});
    return check.streamDatabase();
  }

  /** Returns a summary of what it has imported. */
  String copySnapshot(BatchWriter writer, Unsupported unsupported, int streamDatabase)
      throws IOException {
    if (writer.mark(shard).equals(Mark.START)) {
      writer.setMark(shard, Mark.startOf(spool.origin(), Mark.SNAPSHOT));
    }
    RdbLoad load = new RdbLoad(writer, shard, unsupported, 0);
    readSnapshot("importing", load, this::requireAlive);
    writer.setMark(
        shard,
        Mark.startOf(spool.origin(), Mark.STREAM)
            .at(spool.startOffset(), streamDatabase)
            .withReplicationId(spool.replicationId()));
    writer.flush();
    return load.summary();
  }

  private void readSnapshot(String label, FileVisitor visitor, Runnable check) throws IOException {
    SourceFile file = SourceFile.of(spool.snapshot());
    try (Progress progress = Progress.begin(label, file.size())) {
      file.readSnapshot(
          visitor,
          bytes -> {
            progress.add(bytes);
            check.run();
          });
    }
  }

  void beginCommands(BatchWriter writer, Unsupported unsupported, Settings settings) {
    JsonRules jsonRules = new JsonRules(settings);
    server.info("server").forEach(jsonRules::onField);
    replay = new CommandReplay(writer, shard, unsupported, jsonRules.keepsEmptyRoot());
    commands = commandsAfter(writer.mark(shard), replay);
  }

  CommandStream commandsAfter(Mark mark, CommandStream.Visitor visitor) {
    return new CommandStream("the stream of " + server, mark.offset(), mark.database(), visitor);
  }

  /** Passes the next received commands to the writer. Returns false if there were none. */
  boolean tryAdvance(BatchWriter writer) {
    writer.setMark(shard, writer.mark(shard).withReplicationId(spool.replicationId()));
    return tryFeed(requireNonNull(commands));
  }

  /** Returns false at the current end of the spool. */
  boolean tryFeed(CommandStream stream) {
    int count;
    try {
      count = spool.read(stream.fedOffset(), chunk);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (count == 0) {
      requireAlive();
    } else {
      stream.feed(chunk, count);
    }
    return count > 0;
  }

  /** Acknowledges what the cluster has, and frees its space. */
  void onConfirmed(Mark mark) throws IOException {
    requireNonNull(link).setAppliedOffset(mark.offset());
    spool.dropBefore(mark.offset());
  }

  /** The offset after the last command that the server has run. */
  long serverOffset() {
    return Upstream.ownOffset(server);
  }

  CommandReplay replay() {
    return requireNonNull(replay);
  }

  private void disconnect() {
    if (link != null) {
      link.close();
      link = null;
    }
  }

  /** Disconnects, and deletes the spool. */
  void remove() throws IOException {
    disconnect();
    spool.remove();
  }

  @Override
  public void close() throws IOException {
    disconnect();
    spool.close();
  }
}
