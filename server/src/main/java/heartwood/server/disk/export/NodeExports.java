package heartwood.server.disk.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Connection;
import heartwood.engine.command.RawOutput;
import heartwood.engine.command.script.ScriptThread;
import heartwood.resp.Request;
import heartwood.server.command.Exports;
import heartwood.server.disk.directory.DiskSpace;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.directory.RedisFiles;
import heartwood.server.disk.directory.StateFiles;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's saves and exports. Thread-safe. */
public final class NodeExports implements Exports, AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(NodeExports.class);

  static final String FILE = "dump.rdb";
  static final String ALREADY_SAVING = "ERR Background save already in progress";
  static final String PARTIAL_FILE = "dump.rdb.partial";
  private static final String REDIS_FILE = "dump.rdb.before-heartwood";
  private static final int MAX_TRANSFERS = 4;
  private static final int CHUNK_BYTES = 256 << 10;

  /** The bytes of a file's header and of the name of its first record. */
  private static final int MARKED_BYTES = 32;

  private final Path directory;
  private final Supplier<String> advice;
  private final Clock clock;
  private final Consumer<Throwable> onDamage;
  final DiskSpace disk;
  final Staging.Parts parts;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final Set<RawOutput> outputs = ConcurrentHashMap.newKeySet();
  private volatile boolean isStopping;

  // Guarded by this.
  private boolean isSaving;
  private boolean hasSaveBegun;
  private boolean hasLastSaveFailed;
  private long lastSaveMillis;

  /**
   * @param advice how to get disk space back
   * @param onDamage stops the node, because its state cannot be read
   */
  public NodeExports(
      Path directory,
      ReplicatedKeyspace state,
      Executor apply,
      DiskSpace disk,
      Supplier<String> advice,
      String version,
      Clock clock,
      StateFiles files,
      Consumer<Throwable> onDamage) {
    this.directory = directory;
    this.advice = advice;
    this.clock = clock;
    this.onDamage = onDamage;
    this.disk = disk;
    LongUnaryOperator keptBytes = bytes -> disk.sample().keptByExport(bytes);
    parts =
        new Staging.Parts(
            state, apply, keptBytes, version, new Semaphore(1, true), () -> isStopping, files);
    lastSaveMillis = clock.millis();
    Directories.delete(directory.resolve(PARTIAL_FILE)); // A crash may have left it.
  }

  @Override
  public synchronized CompletableFuture<Void> save(Request request) {
    if (isSaving) {
      throw new CommandException(ALREADY_SAVING);
    }
    CompletableFuture<Void> result = new CompletableFuture<>();
    start(
        "save",
        () -> {
          String error = errorOf("save", () -> writeFile(request));
          onSaveEnded(error == null);
          if (error == null) {
            result.complete(null);
          } else {
            result.completeExceptionally(new CommandException(error));
          }
        });
    isSaving = true;
    hasSaveBegun = true;
    return result;
  }

  /**
   * Only requests a checkpoint. The log serves as the append-only file, and a checkpoint lets the
   * node shorten it.
   */
  @Override
  public void rewriteAppendOnly(Request request) {
    parts.state().requestDurable();
  }

  private synchronized void onSaveEnded(boolean hasSucceeded) {
    isSaving = false;
    hasLastSaveFailed = !hasSucceeded;
    if (hasSucceeded) {
      lastSaveMillis = clock.millis();
    }
  }

  private void writeFile(Request request) throws IOException, InterruptedException {
    Path partial = directory.resolve(PARTIAL_FILE);
    boolean hasRedisFile = requireReplaceable(directory.resolve(FILE));
    try (FileChannel file = PrivateFiles.open(partial, CREATE, WRITE, TRUNCATE_EXISTING)) {
      long keyCount = new Staging(parts, request, progress -> {}).writeTo(partial, file);
      file.force(true);
      if (hasRedisFile) {
        Directories.rename(directory.resolve(FILE), directory.resolve(REDIS_FILE));
        logger.warn("renamed the dump of Redis to make room for SAVE file={}", REDIS_FILE);
      }
      Directories.rename(partial, directory.resolve(FILE));
      logger.info("data saved file={} keys={} bytes={}", FILE, keyCount, file.size());
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /**
   * Checks that SAVE may replace a file, and returns whether it must first get another name. A node
   * may run in the directory of a former Redis, whose file may be the only copy. That file is
   * renamed if it was imported, and otherwise SAVE is refused.
   */
  private boolean requireReplaceable(Path file) throws IOException {
    if (!Files.exists(file) || isOwn(file)) {
      return false;
    }
    if (!RedisFiles.areImported(directory) || Files.exists(directory.resolve(REDIS_FILE))) {
      throw new CommandException("ERR another program has written " + file + ": move it away");
    }
    return true;
  }

  /** Whether Heartwood has written an RDB file. */
  public static boolean isOwn(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MARKED_BYTES), ISO_8859_1).contains(RdbExport.MARK);
    }
  }

  @Override
  public synchronized void send(Request request, Connection connection, boolean reportsProgress) {
    if (outputs.size() >= MAX_TRANSFERS || isStopping) {
      throw new CommandException("BUSY too many exports are running, or the node is stopping");
    }
    RawOutput output = connection.takeOver();
    outputs.add(output);
    start(
        "export",
        () -> {
          try (output) {
            String error = errorOf("export", () -> transfer(request, output, reportsProgress));
            if (error != null) {
              writeLine(output, "-" + error + "\r\n");
            }
          } catch (UncheckedIOException e) {
            logger.debug("export error not delivered", e);
          } finally {
            outputs.remove(output);
          }
        });
  }

  private void transfer(Request request, RawOutput output, boolean reportsProgress)
      throws IOException, InterruptedException {
    // The file loses its name at once, so not even a crash leaves it behind.
    Path path = directory.resolve("export-" + UUID.randomUUID() + ".partial");
    try (FileChannel file = PrivateFiles.open(path, CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE)) {
      Consumer<String> onProgress =
          progress -> writeLine(output, reportsProgress ? "+keys " + progress + "\r\n" : "\n");
      long keyCount = new Staging(parts, request, onProgress).writeTo(path, file);
      writeLine(output, "$" + file.size() + "\r\n");
      try {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        for (file.position(0); file.read(chunk.clear()) > 0; ) {
          output.write(chunk.array(), chunk.position());
        }
      } catch (IOException e) {
        output.close(); // The client would take an error for a part of the file.
        throw e;
      }
      logger.info("data exported keys={} bytes={}", keyCount, file.size());
    }
  }

  private static void writeLine(RawOutput output, String line) {
    byte[] bytes = line.getBytes(UTF_8);
    try {
      output.write(bytes, bytes.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  interface Work {
    void run() throws IOException, InterruptedException;
  }

  /** Does the work, and returns the error reply if it fails. */
  @Nullable String errorOf(String kind, Work work) {
    String error;
    try {
      work.run();
      return null;
    } catch (CommandException e) {
      error = e.reply();
      if (error.equals(Staging.STOPPING)) {
        return error;
      } else if (error.equals(Staging.FULL)) { // By now, the partial file takes no space.
        error += ". " + spaceAdvice();
      }
    } catch (StorageException.Corrupt damage) {
      onDamage.accept(damage);
      error = "ERR this node's state is damaged";
    } catch (IOException | UncheckedIOException | StorageException | InterruptedException e) {
      error = "ERR " + FileFault.describe(e);
    } catch (RuntimeException | OutOfMemoryError e) {
      logger.error("export failed because of a bug kind={}", kind, e);
      return "ERR internal error";
    }
    logger.warn("export failed kind={} error=\"{}\"", kind, error.replaceAll("\".*\"", "…"));
    return error;
  }

  /**
   * How to free space. The old files of a load or a repair may be large, and should be deleted
   * before the node's own history.
   */
  private String spaceAdvice() {
    Set<NodeFile> kinds =
        Set.of(NodeFile.BEFORE_LOAD, NodeFile.BEFORE_SALVAGE, NodeFile.BEFORE_REBUILD);
    List<Path> old = NodeFile.list(directory, kinds::contains);
    return old.isEmpty()
        ? advice.get()
        : "If you no longer need the former data and its history, delete "
            + OldFolder.read(old.get(0)).describe();
  }

  private void start(String name, Runnable work) {
    Thread thread =
        new ScriptThread( // The check of function libraries runs their code.
            () -> {
              try {
                work.run();
              } finally {
                threads.remove(Thread.currentThread());
              }
            },
            name);
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  @Override
  public synchronized boolean isSaving() {
    return isSaving;
  }

  @Override
  public synchronized boolean hasLastSaveFailed() {
    return hasLastSaveFailed;
  }

  @Override
  public synchronized long lastSaveMillis(long lastCheckpointMillis) {
    if (!hasSaveBegun) {
      lastSaveMillis = lastCheckpointMillis;
    }
    return lastSaveMillis;
  }

  /** Ends all exports, and blocks until their threads have ended. */
  @Override
  public void close() {
    synchronized (this) {
      isStopping = true;
    }
    outputs.forEach(RawOutput::close);
    Daemons.join(threads);
  }
}
