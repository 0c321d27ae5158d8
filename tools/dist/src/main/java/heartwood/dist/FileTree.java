package heartwood.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/**
 * Files in memory, with the modes and owners that they have in a package. These do not depend on
 * the user who builds it, or on the umask. Confined to one thread.
 */
final class FileTree {
  static final int READABLE = 0644;
  static final int EXECUTABLE = 0755;

  /** The headers and the padding of an entry with a long name. */
  private static final int TAR_OVERHEAD_BYTES = 2048;

  /**
   * @param type a tar link flag
   * @param content of a link: its target
   * @param owner the number of the user and of the group
   */
  private record Entry(byte type, int mode, int owner, byte[] content) {}

  /** By relative path. A directory sorts before its files. */
  private final SortedMap<String, Entry> entries = new TreeMap<>();

  FileTree addFile(String path, byte[] content) {
    return addFile(path, content, READABLE);
  }

  FileTree addFile(String path, byte[] content, int mode) {
    return add(path, new Entry(TarConstants.LF_NORMAL, mode, 0, content));
  }

  FileTree addText(String path, String text) {
    return addFile(path, text.getBytes(UTF_8));
  }

  FileTree addLink(String path, String target) {
    return add(path, new Entry(TarConstants.LF_SYMLINK, 0777, 0, target.getBytes(UTF_8)));
  }

  FileTree addDirectory(String path, int mode, int owner) {
    return add(path, new Entry(TarConstants.LF_DIR, mode, owner, new byte[0]));
  }

  FileTree addTree(String path, FileTree tree) {
    tree.entries.forEach((name, entry) -> add(path + "/" + name, entry));
    return this;
  }

  /** Adds a file, or all files below a directory. Links become copies. */
  FileTree addCopy(String path, Path source) throws IOException {
    if (!Files.isDirectory(source)) {
      return addFile(
          path, Files.readAllBytes(source), Files.isExecutable(source) ? EXECUTABLE : READABLE);
    }
    try (Stream<Path> children = Files.list(source)) {
      // Running the manual's examples leaves their libraries in the checkout.
      for (Path child : children.filter(each -> !each.endsWith("node_modules")).toList()) {
        addCopy(path + "/" + child.getFileName(), child);
      }
    }
    return this;
  }

  private FileTree add(String path, Entry entry) {
    int slash = path.lastIndexOf('/');
    if (slash > 0 && !entries.containsKey(path.substring(0, slash))) {
      addDirectory(path.substring(0, slash), EXECUTABLE, 0);
    }
    entries.put(path, entry);
    return this;
  }

  FileTree below(String directory) {
    FileTree tree = new FileTree();
    entries.forEach(
        (name, entry) -> {
          if (name.startsWith(directory + "/")) {
            tree.add(name.substring(directory.length() + 1), entry);
          }
        });
    return tree;
  }

  /** The contents of the regular files, by path. */
  SortedMap<String, byte[]> files() {
    SortedMap<String, byte[]> files = new TreeMap<>();
    entries.forEach(
        (name, entry) -> {
          if (entry.type() == TarConstants.LF_NORMAL) {
            files.put(name, entry.content());
          }
        });
    return files;
  }

  byte[] content(String path) {
    Entry entry = entries.get(path);
    if (entry == null) {
      throw new IllegalArgumentException("no file " + path);
    }
    return entry.content();
  }

  /** Writes the tree as the current user. It replaces its own files, and deletes no others. */
  void writeTo(Path directory) throws IOException {
    createDirectories(directory.toAbsolutePath());
    for (Map.Entry<String, Entry> each : entries.entrySet()) {
      Path path = directory.resolve(each.getKey());
      Entry entry = each.getValue();
      if (entry.type() == TarConstants.LF_DIR) {
        createDirectories(path);
        continue;
      }
      Files.deleteIfExists(path); // A running node keeps the old file.
      if (entry.type() == TarConstants.LF_SYMLINK) {
        Files.createSymbolicLink(path, Path.of(new String(entry.content(), UTF_8)));
      } else {
        publish(Files.write(path, entry.content()), entry.mode() == EXECUTABLE);
      }
    }
  }

  private static void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Path parent = directory.getParent();
      if (parent != null) {
        createDirectories(parent);
      }
      publish(Files.createDirectory(directory), true);
    }
  }

  /** The launcher's umask makes new files private, but packages are for other users too. */
  private static void publish(Path path, boolean isExecutable) throws IOException {
    Files.setPosixFilePermissions(
        path, PosixFilePermissions.fromString(isExecutable ? "rwxr-xr-x" : "rw-r--r--"));
  }

  byte[] tar(Instant time) throws IOException {
    // A growing buffer would need three times the memory.
    int expectedBytes =
        entries.values().stream()
            .mapToInt(entry -> entry.content().length + TAR_OVERHEAD_BYTES)
            .sum();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(expectedBytes);
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU); // dpkg does not read PAX headers.
      for (Map.Entry<String, Entry> each : entries.entrySet()) {
        Entry entry = each.getValue();
        String name = each.getKey() + (entry.type() == TarConstants.LF_DIR ? "/" : "");
        TarArchiveEntry header = new TarArchiveEntry(name, entry.type());
        header.setMode(entry.mode());
        header.setIds(entry.owner(), entry.owner());
        header.setNames(entry.owner() == 0 ? "root" : "", entry.owner() == 0 ? "root" : "");
        header.setLastModifiedTime(FileTime.from(time));
        boolean isLink = entry.type() == TarConstants.LF_SYMLINK;
        byte[] content = isLink ? new byte[0] : entry.content();
        header.setLinkName(isLink ? new String(entry.content(), UTF_8) : "");
        header.setSize(content.length);
        tar.putArchiveEntry(header);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  static byte[] gzip(byte[] content) throws IOException {
    GzipParameters parameters = new GzipParameters();
    parameters.setCompressionLevel(Deflater.BEST_COMPRESSION); // Debian's policy asks for it.
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream gzip = new GzipCompressorOutputStream(bytes, parameters)) {
      gzip.write(content);
    }
    return bytes.toByteArray();
  }
}
