package heartwood.tests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.server.threads.Daemons;
import heartwood.storage.PrivateFiles;
import heartwood.testsupport.Unchecked;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts each node's data on a small file system in memory, so that a test can fill up one node's
 * disk and no other. Needs the right to mount. Confined to one thread.
 */
public final class SmallDisks implements AutoCloseable {
  public static final String SIZE = "1g";

  private static final String BALLAST = "ballast";

  private final List<Path> mounted = new ArrayList<>();
  private final Thread atExit = new Thread(this::unmountAll, "small-disks");

  public SmallDisks() {
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * Mounts a small disk.
   *
   * @throws IOException with the reason if this machine does not allow it
   */
  public void mount(Path directory) throws IOException {
    mount(directory, SIZE);
  }

  /**
   * @param size as {@code mount} takes it, such as 64m
   */
  public void mount(Path directory, String size) throws IOException {
    PrivateFiles.createDirectories(directory);
    run(
        "mount",
        "-t",
        "tmpfs",
        "-o",
        "mode=0700,size=" + size,
        "heartwood-chaos",
        directory.toString());
    mounted.add(directory);
  }

  private static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8).trim();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + ": " + said);
    }
  }

  /** Fills the disk until about this number of bytes is free. */
  public void fillBut(Path directory, long freeBytes) throws IOException {
    long bytes = Files.getFileStore(directory).getUsableSpace() - freeBytes;
    byte[] block = new byte[1 << 20];
    try (OutputStream out = Files.newOutputStream(directory.resolve(BALLAST))) {
      for (long left = bytes; left > 0; left -= block.length) {
        out.write(block, 0, (int) Math.min(left, block.length));
      }
    }
  }

  public void fill(Path directory) {
    byte[] block = new byte[1 << 20];
    try (OutputStream out = Files.newOutputStream(directory.resolve(BALLAST))) {
      for (int length = block.length; length > 0; length /= 2) {
        writeUntilFull(out, block, length);
      }
    } catch (IOException e) {
      return; // The disk is full, as wanted. Closing the file may report it too.
    }
  }

  private static void writeUntilFull(OutputStream out, byte[] block, int length) {
    try {
      while (true) {
        out.write(block, 0, length);
      }
    } catch (IOException e) {
      return; // A block of this length does not fit any more.
    }
  }

  public void free(Path directory) {
    Unchecked.run(() -> Files.deleteIfExists(directory.resolve(BALLAST)));
  }

  public synchronized void unmountAll() {
    for (Path directory : mounted) {
      try {
        run("umount", "-l", directory.toString());
      } catch (IOException e) {
        Stdio.err().println("heartwood: " + e.getMessage());
      }
    }
    mounted.clear();
  }

  @Override
  public void close() {
    unmountAll();
    Daemons.tryRemoveHook(atExit);
  }
}
