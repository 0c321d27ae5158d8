package heartwood.server.disk.export;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.rdb.RdbFormat;
import heartwood.server.command.Exports;
import heartwood.server.disk.directory.StateFiles;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.read.StateView;
import heartwood.storage.DiskAccount;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import heartwood.storage.version.VersionedStore;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one export to a file on the node's own disk. A slow client then does not keep the store's
 * snapshot open, which would make the state's file grow. Confined to the export's thread.
 */
final class Staging {
  private static final Logger logger = LoggerFactory.getLogger(Staging.class);

  /**
   * The parts of the node that exports use. All are thread-safe.
   *
   * @param apply the apply thread
   * @param keptBytes what an export of a given size must leave free on the disk
   * @param turn held while a snapshot is open, since each may keep two overlays in memory
   * @param isStopping whether the node is stopping
   */
  record Parts(
      ReplicatedKeyspace state,
      Executor apply,
      LongUnaryOperator keptBytes,
      String version,
      Semaphore turn,
      BooleanSupplier isStopping,
      StateFiles files) {
    Parts with(BooleanSupplier isCancelled, LongUnaryOperator kept) {
      return new Parts(state, apply, kept, version, turn, isCancelled, files);
    }
  }

  static final String FULL = "MISCONF this node's disk is too full for a copy of the data";
  static final String STOPPING = "ERR the node is stopping";

  private static final long POLL_MILLIS = 10;
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long CATCH_UP_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * The file is synced after this many bytes. Syncing gigabytes at once would delay the log, which
   * is on the same disk.
   */
  private static final long SYNC_BYTES = 4 << 20;

  /**
   * An export checks the current rows only if they take at most this much, plus four times its
   * size.
   */
  private static final long CHEAP_CHECK_BYTES = 8 << 20;

  private static final int ROW_BYTES = 64;

  private final Parts parts;
  private final Exports.Request request;
  private final Consumer<String> onProgress;
  private @Nullable RdbExport export;
  private long reportedNanos = System.nanoTime();

  /**
   * @param onProgress receives {@link RdbExport#progress} a few times a second, and may throw
   */
  Staging(Parts parts, Exports.Request request, Consumer<String> onProgress) {
    this.parts = parts;
    this.request = request;
    this.onProgress = onProgress;
  }

  /**
   * Returns the number of keys.
   *
   * @throws CommandException with the reason if it cannot write the export
   */
  long writeTo(Path path, FileChannel file) throws IOException, InterruptedException {
    awaitRevision();
    VersionedStore source = parts.state().store();
    RdbExport done;
    try {
      done = writeFromView(new FileOutput(path, file));
    } catch (CommandException | StorageException e) {
      throw e;
      // A collection that lacks a row fails like a bug, so check for damage first.
    } catch (RuntimeException e) {
      parts.files().check(this::check);
      throw e;
    }
    // Only the sums of whole tables prove that no row is missing. But deleted values can make the
    // table of current rows far larger than the data. The stored counts must then suffice, until
    // the next scrub.
    long exportedBytes = file.size() + ROW_BYTES * (done.doneKeys() + done.doneElements());
    if (!request.isCurrent() || done.mayLackRows()) {
      parts.files().check(this::check);
    } else if (parts.files().tableBytes() <= CHEAP_CHECK_BYTES + 4 * exportedBytes) {
      parts.files().checkCurrentRows(this::check);
    }
    if (parts.state().store() != source) {
      throw new CommandException("ERR a snapshot has replaced this node's state: try again");
    }
    return done.doneKeys();
  }

  /** The revision that {@link #writeTo} has exported. */
  long revision() {
    return requireNonNull(export).revision();
  }

  /** Writes a finished export to a new file. */
  void copy(FileChannel export, Path path) throws IOException {
    try (FileChannel copy = PrivateFiles.open(path, CREATE, WRITE)) {
      Channels.newInputStream(export.position(0)).transferTo(new FileOutput(path, copy));
    }
  }

  private RdbExport writeFromView(FileOutput file) throws IOException, InterruptedException {
    while (!parts.turn().tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      check();
    }
    try (StateView view = parts.state().reads().awaitView(parts.apply(), this::check)) {
      RdbExport begun = new RdbExport(view.begin(), request);
      export = begun;
      write(begun, file, Objects.requireNonNullElse(request.format(), begun.oldestFormat()));
      onProgress.accept(begun.progress());
      return begun;
    } catch (UncheckedIOException e) {
      throw requireNonNull(e.getCause());
    } finally {
      parts.turn().release();
    }
  }

  private void awaitRevision() throws InterruptedException {
    long beganNanos = System.nanoTime();
    while (parts.state().applied().present().revision() < request.moment().revision()) {
      if (System.nanoTime() - beganNanos > CATCH_UP_NANOS) {
        throw new CommandException("FUTURE this node is too far behind its leader");
      }
      check();
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void write(RdbExport begun, FileOutput file, RdbFormat format) throws IOException {
    OutputStream out = new BufferedOutputStream(file, BUFFER_BYTES);
    try {
      begun.write(out, format, parts.version());
      out.flush();
    } catch (RdbExport.NeedsNewerFormat e) {
      if (request.format() != null) {
        throw new CommandException(String.valueOf(e.getMessage()));
      }
      if (request.origin() == null
          || request.origin() == RdbFormat.REDIS_6
          || e.format == RdbFormat.REDIS_8_8) {
        logger.warn("data needs a format that only newer Redis loads format={}", e.format);
      }
      file.file.truncate(0);
      write(begun, file, e.format);
    }
  }

  private void check() {
    if (parts.isStopping().getAsBoolean()) {
      throw new CommandException(STOPPING);
    }
    long now = System.nanoTime();
    if (now - reportedNanos >= REPORT_NANOS) {
      reportedNanos = now;
      onProgress.accept(export == null ? "0 0 0" : export.progress());
    }
  }

  private final class FileOutput extends OutputStream {
    private final Path path;
    private final FileChannel file;
    private long unsyncedBytes;

    FileOutput(Path path, FileChannel file) {
      this.path = path;
      this.file = file;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        long keptBytes = parts.keptBytes().applyAsLong(file.position());
        if (DiskAccount.unreservedBytes(path.resolveSibling("")) - length < keptBytes) {
          throw new CommandException(FULL);
        }
        for (ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length); rest.hasRemaining(); ) {
          unsyncedBytes += file.write(rest);
        }
        if (unsyncedBytes >= SYNC_BYTES) {
          file.force(false);
          unsyncedBytes = 0;
        }
      } catch (IOException e) {
        throw new CommandException(
            "ERR the node cannot write to its own disk: " + FileFault.describe(e));
      }
      check();
    }
  }
}
