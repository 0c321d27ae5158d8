package heartwood.tools.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Chooses the folder for a temporary copy of a cluster's data. Stateless. */
public final class TemporaryDisk {
  /** For the help of an option. */
  public static final String DEFAULT =
      "Default: the first of TMPDIR, the system's temporary folder and /var/tmp that is not in memory.";

  private TemporaryDisk() {}

  public static Path folder() {
    return firstOnDisk(
        Stream.of(System.getenv("TMPDIR"), System.getProperty("java.io.tmpdir"), "/var/tmp")
            .filter(Objects::nonNull)
            .filter(name -> !name.isEmpty())
            .map(Path::of)
            .toList());
  }

  /** Many systems keep /tmp in memory. A container may have no other folder, and then gets it. */
  static Path firstOnDisk(List<Path> folders) {
    List<Path> usable =
        folders.stream().filter(each -> Files.isDirectory(each) && Files.isWritable(each)).toList();
    return Stream.of(usable.stream().filter(TemporaryDisk::isOnDisk), usable.stream())
        .flatMap(each -> each)
        .findFirst()
        .orElse(folders.get(0));
  }

  private static boolean isOnDisk(Path folder) {
    try {
      return !Files.getFileStore(folder).type().matches("tmpfs|ramfs");
    } catch (IOException unknownMount) {
      return true;
    }
  }
}
