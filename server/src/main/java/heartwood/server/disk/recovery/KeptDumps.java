package heartwood.server.disk.recovery;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartwood.rdb.RdbFile;
import heartwood.storage.Directories;
import heartwood.storage.DiskAccount;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Keeps the dumps that may have what a salvage loses: the next export replaces them. Stateless. */
final class KeptDumps {
  private KeptDumps() {}

  /** Links or copies the dumps of a data directory into a folder. Returns whether there are any. */
  static boolean link(Path directory, Path folder) throws IOException {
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
          Path kept = folder.resolve(directory.relativize(file));
          Directories.create(kept.resolveSibling(""));
          DiskAccount.linkOrCopy(file, kept, 0);
          Directories.sync(kept.resolveSibling(""));
          hasAny = true;
        }
      }
    }
    return hasAny;
  }

  private static boolean isDump(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return RdbFile.hasHeader(in.readNBytes(RdbFile.HEADER_BYTES));
    }
  }
}
