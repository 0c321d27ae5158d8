package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.name.Slots;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.RdbException;
import heartwood.rdb.RdbFile;
import heartwood.rdb.SortedRecords;
import heartwood.server.config.TextFile;
import heartwood.storage.Directories;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file with RDB data, with commands, or with both: Redis begins an append-only file with a
 * snapshot. Immutable.
 *
 * @param name what the user calls it
 * @param size the bytes that count. The file may grow meanwhile
 */
record SourceFile(Path path, String name, long size) {
  private static final int CHUNK_BYTES = 64 << 10;

  /** Redis quotes a name that has spaces. */
  private static final Pattern MANIFEST_LINE =
      Pattern.compile("file (?:\"([^\"\\\\]+)\"|(\\S+)) seq \\d+ type ([bhi])\\b.*");

  private static final Pattern PART_NAME =
      Pattern.compile("(.+)\\.\\d+\\.(?:base|incr)\\.(?:rdb|aof)");

  private static final int MAX_MANIFEST_BYTES = 1 << 20;

  private static final String NEWER_ADVICE =
      " The source is unchanged, and still works with its own server. Use a later Heartwood, or"
          + " stop using that feature. Or copy the keys from the running server into an empty"
          + " node: heartwood import redis://HOST:PORT --scan -p NODE_PORT";

  static SourceFile of(Path path) throws IOException {
    if (!Files.isRegularFile(path)) {
      throw Failure.failed(
          path + (Files.exists(path) ? " is not a regular file." : " does not exist."));
    }
    return new SourceFile(path, path.toString(), Files.size(path));
  }

  /** The files that a path stands for, in their order: itself, or those of a manifest. */
  static List<SourceFile> allOf(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      List<Path> manifests =
          Directories.list(path).stream().filter(SourceFile::isManifest).toList();
      if (manifests.size() != 1) {
        throw Failure.failed(
            path
                + " has "
                + manifests.size()
                + " manifests (expected: 1). Name the file to import.");
      }
      return allOf(manifests.get(0));
    }
    SourceFile file = of(path);
    if (isManifest(path) && file.size <= MAX_MANIFEST_BYTES) {
      return listedIn(path);
    }
    file.requireNoOtherParts();
    return List.of(file);
  }

  /** Fails if a manifest beside this file lists it, and lists other files that have data. */
  private void requireNoOtherParts() throws IOException {
    Matcher part = PART_NAME.matcher(String.valueOf(path.getFileName()));
    if (!part.matches()) {
      return;
    }
    Path manifest = path.resolveSibling(part.group(1) + ".manifest");
    List<SourceFile> parts = Files.exists(manifest) ? listedIn(manifest) : List.of();
    if (parts.stream().anyMatch(each -> each.path.equals(path))
        && parts.stream().anyMatch(each -> !each.path.equals(path) && each.size > 0)) {
      throw Failure.failed(
          name
              + " is only one part of an append-only file. Import "
              + manifest
              + ". To import the part alone, copy it to another directory.");
    }
  }

  private static boolean isManifest(Path path) {
    return path.toString().endsWith(".manifest");
  }

  private static List<SourceFile> listedIn(Path manifest) throws IOException {
    List<SourceFile> files = new ArrayList<>();
    List<String> lines =
        new String(TextFile.raw(Files.readAllBytes(manifest)).getBytes(ISO_8859_1), UTF_8)
            .lines()
            .toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher line = MANIFEST_LINE.matcher(lines.get(i));
      if (line.matches()) {
        Path path =
            manifest.resolveSibling(Objects.requireNonNullElse(line.group(1), line.group(2)));
        if (!line.group(3).equals("h")) { // History files are contained in the base.
          files.add(line.group(3).equals("b") ? 0 : files.size(), of(path));
        }
      } else if (!lines.get(i).isBlank() && !lines.get(i).startsWith("#")) {
        throw Failure.failed(manifest + ": damaged: line " + (i + 1) + " names no file.");
      }
    }
    if (files.isEmpty()) {
      throw Failure.failed(manifest + " lists no files.");
    }
    return files;
  }

  /**
   * Reads the RDB data at the start, if there is any. Returns the offset after it.
   *
   * @param onRead receives the number of bytes whenever some were read
   */
  long readSnapshot(FileVisitor visitor, LongConsumer onRead) throws IOException {
    return readSnapshot(false, visitor, onRead);
  }

  /**
   * @param isBySlot whether keys come in the order in which a node stores them, so that its
   *     checkpoints change fewer pages
   */
  long readSnapshot(boolean isBySlot, FileVisitor visitor, LongConsumer onRead) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(path));
        FileChannel file = FileChannel.open(path)) {
      in.mark(1);
      int first = in.read();
      in.reset();
      boolean isEmptyLog = first < 0 && name.matches(".*\\.aof(\\.gz)?");
      if (first == '*' || first == '#' || isEmptyLog) {
        return 0;
      }
      InputStream records =
          isBySlot ? new SortedRecords(file, this::requireFree, Slots.COUNT, Slots::slotOf) : in;
      return RdbFile.read(reporting(records, onRead), size, this::requireFree, visitor);
    } catch (RdbException e) {
      String advice = e.kind() == RdbException.Kind.NEWER ? NEWER_ADVICE : "";
      throw Failure.failed(name + ": " + e.getMessage() + "." + advice);
    }
  }

  private void requireFree(long bytes) {
    if (bytes > Runtime.getRuntime().maxMemory() / 4) {
      throw Failure.failed(
          name
              + ": an element of "
              + Progress.bytesText(bytes)
              + " is damaged, or too large for this tool's heap. HEARTWOOD_OPTS=-Xmx… sets it.");
    }
  }

  private static InputStream reporting(InputStream stream, LongConsumer onRead) {
    return new FilterInputStream(stream) {
      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int count = stream.readNBytes(target, offset, length);
        onRead.accept(count);
        return count == 0 && length > 0 ? -1 : count;
      }
    };
  }

  /**
   * Reads the commands from an offset to the end.
   *
   * @param mayBeTruncated whether to ignore an incomplete command at the end
   */
  void readCommands(
      long offset,
      int database,
      boolean mayBeTruncated,
      CommandStream.Visitor visitor,
      LongConsumer onRead)
      throws IOException {
    if (offset == size || isEndMark(offset)) {
      return;
    }
    CommandStream commands = new CommandStream(name, offset, database, visitor);
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(offset);
      while (commands.fedOffset() < size) {
        byte[] chunk = in.readNBytes((int) Math.min(CHUNK_BYTES, size - commands.fedOffset()));
        if (chunk.length == 0) {
          throw Failure.failed(name + " has shrunk while it was read.");
        }
        commands.feed(chunk, chunk.length);
        onRead.accept(chunk.length);
      }
    }
    if (!mayBeTruncated) {
      commands.requireWhole();
    }
  }

  /**
   * A server ends a snapshot of unknown size with a random mark. {@code redis-cli --rdb -} keeps
   * it.
   */
  private boolean isEndMark(long offset) throws IOException {
    if (size - offset != ReplicationLink.END_MARK_BYTES) {
      return false;
    }
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(offset);
      return new String(in.readNBytes(ReplicationLink.END_MARK_BYTES), UTF_8).matches("[0-9a-f]+");
    }
  }
}
