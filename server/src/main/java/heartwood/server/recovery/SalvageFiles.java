package heartwood.server.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.Objects.requireNonNull;

import heartwood.server.StartException;
import heartwood.server.directory.SalvageMarks;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of a salvage, step by step. A process may die between any two steps. Before the second,
 * the next run begins again. After it, the next run or start does the rest. Confined to one thread.
 *
 * <pre>
 *   dir/salvage.partial/new   1. the new state, and the new log unless the old one stays
 *   dir/salvage.ready         2. renamed from salvage.partial
 *   dir/state, dir/log        3. each moves into salvage.ready, and the new one takes its place
 *   dir/before-salvage-N      4. renamed from salvage.ready; before-rebuild if nothing is lost
 * </pre>
 */
final class SalvageFiles implements AutoCloseable {
  private static final List<String> PARTS = List.of("state", "log");
  private static final String NEW = "new";

  private final Path directory;
  private final Path partial;
  private final PosixFileAttributes owner;
  private boolean hasBegun;

  SalvageFiles(Path directory) throws IOException {
    this.directory = directory;
    partial = directory.resolve(SalvageMarks.PARTIAL);
    owner = Files.readAttributes(parts().get(0), PosixFileAttributes.class);
  }

  private List<Path> parts() {
    return PARTS.stream().map(directory::resolve).filter(Files::exists).toList();
  }

  /** Returns an empty folder for the new files. The caller must hold the locks of the old ones. */
  Path begin() throws IOException {
    hasBegun = true;
    deleteTree(partial);
    Directories.create(partial.resolve(NEW));
    keepOwner();
    return partial.resolve(NEW);
  }

  void requireMovable() throws IOException {
    for (Path part : parts()) {
      if (Files.exists(partial.resolve(NEW).resolve(part.getFileName()))
          && (Files.isSymbolicLink(part)
              || !Files.getFileStore(part).equals(Files.getFileStore(directory)))) {
        throw new StartException(
            part
                + " is a link or a mount point, so it cannot be replaced. Copy the data folder with cp -aL, and salvage the copy.");
      }
    }
  }

  /**
   * The node's next export replaces its dumps, which may have what the salvage loses. Returns
   * whether there are any.
   */
  boolean keepDumps() throws IOException {
    boolean hasAny = false;
    for (Path child : Directories.list(directory)) {
      boolean isFolder =
          Files.isDirectory(child, NOFOLLOW_LINKS)
              && Files.isReadable(child)
              && Directories.list(child).stream()
                  .anyMatch(file -> file.toString().endsWith(".manifest"));
      for (Path file : isFolder ? Directories.list(child) : List.of(child)) {
        if (Files.isRegularFile(file, NOFOLLOW_LINKS)
            && Files.isReadable(file)
            && (isFolder || isDump(file))) {
          Path kept = partial.resolve("dumps").resolve(directory.relativize(file));
          Directories.create(kept.resolveSibling(""));
          try {
            Files.createLink(kept, file);
          } catch (FileSystemException withoutLinks) {
            Directories.sync(Files.copy(file, kept));
          }
          hasAny = true;
        }
      }
    }
    return hasAny;
  }

  private static boolean isDump(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(5), UTF_8).equals("REDIS");
    }
  }

  Path commit() throws IOException {
    Path ready = directory.resolve(SalvageMarks.READY);
    PrivateFiles.createIfMissing(partial.resolve(DirectoryLock.FILE_NAME));
    keepOwner();
    Directories.sync(partial);
    Directories.rename(partial, ready);
    return requireNonNull(maybeFinish(directory));
  }

  static @Nullable Path maybeFinish(Path directory) {
    Path ready = directory.resolve(SalvageMarks.READY);
    if (!Files.exists(ready)) {
      return null;
    }
    DirectoryLock lock = DirectoryLock.acquire(ready);
    try (lock) {
      FileIdentity.forget(directory);
      for (String name : PARTS) {
        Path fresh = ready.resolve(NEW).resolve(name);
        if (Files.exists(fresh)) {
          if (Files.exists(directory.resolve(name))) {
            Directories.rename(directory.resolve(name), ready.resolve(name));
          }
          Directories.rename(fresh, directory.resolve(name));
        }
      }
      deleteTree(ready.resolve(NEW));
      Path kept = directory.resolve(SalvageMarks.REBUILT);
      if (Files.exists(ready.resolve(SalvageMarks.REPORT))) {
        kept =
            IntStream.iterate(1, i -> i + 1)
                .mapToObj(i -> directory.resolve(SalvageMarks.KEPT + i))
                .filter(Files::notExists)
                .findFirst()
                .orElseThrow();
      }
      deleteTree(kept); // A bad disk must not fill up with the states of its rebuilds.
      Directories.rename(ready, kept);
      return kept;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The node could not open files that root has created. A lock may be such a file too. */
  void keepOwner() throws IOException {
    if (!"root".equals(System.getProperty("user.name"))) {
      return;
    }
    for (Path top : Stream.concat(parts().stream(), Stream.of(partial)).toList()) {
      for (Path path : tree(top)) {
        PosixFileAttributeView file =
            Files.getFileAttributeView(path, PosixFileAttributeView.class, NOFOLLOW_LINKS);
        if (!file.getOwner().equals(owner.owner())) {
          file.setGroup(owner.group());
          file.setOwner(owner.owner());
        }
      }
    }
  }

  private static void deleteTree(Path top) throws IOException {
    for (Path path : tree(top)) {
      Files.delete(path);
    }
  }

  /** Children come first. It follows no link, because root may work in another user's folder. */
  private static List<Path> tree(Path top) throws IOException {
    try (Stream<Path> paths =
        Files.exists(top, NOFOLLOW_LINKS) ? Files.walk(top) : Stream.empty()) {
      return paths.sorted(Comparator.reverseOrder()).toList();
    }
  }

  @Override
  public void close() throws IOException {
    if (hasBegun) {
      deleteTree(partial);
    }
    keepOwner();
  }
}
