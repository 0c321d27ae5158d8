package heartwood.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Says what to do about a file that the node may not use. Stateless. */
public final class OwnerAdvice {
  private OwnerAdvice() {}

  /** Continues a sentence that ends with the file. It never advises running as root. */
  public static String of(Path file) {
    String owner = ownerOf(file);
    String self = ownerOf(Path.of("/proc/self"));
    String remedy =
        "Give it to the node's user (chown -R " + self + ", on the host for a bind mount)";
    if (owner.equals(self)) {
      remedy = "Correct its mode";
    } else if (!owner.startsWith("0:")) {
      remedy = "Run the node as that user (in Compose: user: \"" + owner + "\")";
    }
    return ", which belongs to "
        + owner
        + ". "
        + remedy
        + ", and check that the volume is not read-only.";
  }

  private static String ownerOf(Path file) {
    try {
      return Files.getAttribute(file, "unix:uid") + ":" + Files.getAttribute(file, "unix:gid");
    } catch (IOException | UnsupportedOperationException e) {
      return "USER";
    }
  }
}
