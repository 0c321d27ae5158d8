package heartwood.tools.console;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A file that is written as {@code NAME.RANDOM.partial} and renamed when it is complete. Only its
 * owner can read it. Confined to one thread.
 */
public final class OutputFile implements Output {
  /**
   * The file is synced after this many bytes. Syncing gigabytes at once would delay a node that
   * writes its log to the same disk.
   */
  private static final long SYNC_BYTES = 4 << 20;

  private static final int BUFFER_BYTES = 64 << 10;

  private final Path file;
  private final Path partial;
  private final boolean mayReplace;
  private final FileChannel channel;
  private final @Nullable DiskGuard guard;
  private final OutputStream stream;

  /** Removes the partial file if the process is interrupted. */
  private final Thread cleaner;

  private OutputFile(Path file, boolean mayReplace, @Nullable DiskGuard guard) throws IOException {
    this.file = file;
    this.mayReplace = mayReplace;
    this.guard = guard;
    OutputStream raw = new SyncingStream();
    stream = new BufferedOutputStream(guard == null ? raw : guard.watch(raw), BUFFER_BYTES);
    String random = Integer.toHexString(ThreadLocalRandom.current().nextInt());
    partial = file.resolveSibling(file.getFileName() + "." + random + ".partial");
    channel = PrivateFiles.open(partial, CREATE_NEW, WRITE);
    cleaner = new Thread(() -> Directories.delete(partial), "remove-partial-file");
    Runtime.getRuntime().addShutdownHook(cleaner);
  }

  /**
   * For a copy of the data, which has a {@link DiskGuard}.
   *
   * @param mayReplace whether the user gave {@code --force}
   * @throws Failure if the file exists and may not be replaced, or its directory is missing
   */
  public static OutputFile create(Path file, boolean mayReplace) throws IOException {
    return new OutputFile(file, mayReplace, DiskGuard.of(requireDirectory(file, mayReplace)));
  }

  /** Without a guard, for a report that the user needs most when the disk is nearly full. */
  public static OutputFile createReport(Path file, boolean mayReplace) throws IOException {
    requireDirectory(file, mayReplace);
    return new OutputFile(file, mayReplace, null);
  }

  private static Path requireDirectory(Path file, boolean mayReplace) {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || (Files.exists(file) && !Files.isRegularFile(file))) {
      throw Failure.failed(file + " is not a regular file.");
    }
    if (!Files.isDirectory(directory)) {
      throw Failure.failed("the directory " + directory + " does not exist.");
    }
    requireFree(file, mayReplace);
    return directory;
  }

  /** {@link Stdio#rawOut}, with a {@link DiskGuard} if it is a file. */
  public static OutputStream guardedStandard() {
    return Stdio.isOutFile() ? DiskGuard.of(Stdio.OUT_PATH).watch(Stdio.rawOut()) : Stdio.rawOut();
  }

  /** Standard output. Unlike {@link Stdio#out}, it reports a closed pipe or a full disk. */
  public static Output standard() {
    return standard(guardedStandard());
  }

  /** The same for a report: see {@link #createReport}. */
  public static Output standardReport() {
    return standard(Stdio.rawOut());
  }

  private static Output standard(OutputStream target) {
    OutputStream raw =
        new FilterOutputStream(target) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
              this.out.write(bytes, offset, length);
            } catch (IOException e) {
              throw writeFailure("standard output", e);
            }
          }
        };
    OutputStream out = new BufferedOutputStream(raw, BUFFER_BYTES);
    return new Output() {
      @Override
      public OutputStream stream() {
        return out;
      }

      @Override
      public void commit() throws IOException {
        out.flush();
      }

      @Override
      public void close() {}
    };
  }

  /** Names the target of a failed write, so that the user does not suspect the node's disk. */
  public static IOException writeFailure(String target, IOException cause) {
    return new IOException(
        "cannot write to " + target + " on this machine: " + FileFault.describe(cause), cause);
  }

  private static void requireFree(Path file, boolean mayReplace) {
    if (!mayReplace && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw Failure.failed(file + " exists. Choose another name, or replace it with --force.");
    }
  }

  @Override
  public OutputStream stream() {
    return stream;
  }

  @Override
  public void expect(long bytes) {
    if (guard != null) {
      guard.require(bytes);
    }
  }

  @Override
  public void commit() throws IOException {
    stream.flush();
    try {
      channel.force(true);
    } catch (IOException e) {
      throw writeFailure(file.toString(), e);
    }
    requireFree(file, mayReplace); // The work may have taken hours.
    Directories.rename(partial, file);
  }

  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(partial);
    Daemons.tryRemoveHook(cleaner);
  }

  private final class SyncingStream extends OutputStream {
    private long unsyncedBytes;

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
      try {
        while (buffer.hasRemaining()) {
          channel.write(buffer);
        }
        unsyncedBytes += length;
        if (unsyncedBytes >= SYNC_BYTES) {
          channel.force(false);
          unsyncedBytes = 0;
        }
      } catch (IOException e) {
        throw writeFailure(file.toString(), e);
      }
    }
  }
}
