package heartwood.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Chooses the programs that the image copies from this machine. Immutable. */
final class ImagePrograms {
  /** BusyBox lacks these, or some of their options. drop-root.sh needs the last four. */
  private static final List<String> REQUIRED =
      List.of(
          "base64 cat cut grep head mkdir printenv sed sleep tail timeout tr chown find id setpriv"
              .split(" ", -1));

  private static final String BUSYBOX = "bin/busybox";

  private final Path root;

  /** By their paths in the image. */
  private final Map<String, Path> sources = new TreeMap<>();

  private final List<String> warnings = new ArrayList<>();

  /**
   * @param root that of the file system
   */
  ImagePrograms(Path root) {
    this.root = root;
    REQUIRED.forEach(name -> sources.put("bin/" + name, find(name)));
    sources.put("bin/dash", find(Files.exists(find("dash")) ? "dash" : "sh"));
    addOptional(
        BUSYBOX, "busybox", "BusyBox, so scripts have few programs, and sh -c passes on no signal");
    addOptional(
        "opt/redis/bin/redis-cli",
        "redis-tools",
        "Redis' own redis-cli, so each health check starts Java");
  }

  /** A program counts only with its licence. That also leaves out Debian's busybox-static. */
  private void addOptional(String path, String debianPackage, String lack) {
    Path program = find(path.substring(path.lastIndexOf('/') + 1));
    if (Files.exists(program)
        && Files.exists(root.resolve("usr/share/doc/" + debianPackage + "/copyright"))) {
      sources.put(path, program);
    } else {
      warnings.add(
          "the image lacks %s. Install Debian's %s, and build again."
              .formatted(lack, debianPackage));
    }
  }

  private Path find(String name) {
    Path program = root.resolve("bin/" + name);
    return Files.exists(program) ? program : root.resolve("usr/bin/" + name);
  }

  Collection<Path> sources() {
    return sources.values();
  }

  /** What the image lacks, and how to get it. */
  List<String> warnings() {
    return warnings;
  }

  void addTo(FileTree system, Checkout checkout) throws IOException {
    for (Map.Entry<String, Path> program : sources.entrySet()) {
      if (!Files.exists(program.getValue())) {
        throw ImageSystem.missing(program.getValue().toString());
      }
      system.addCopy(program.getKey(), program.getValue());
    }
    Path busybox = sources.get(BUSYBOX);
    if (busybox == null) {
      system.addLink("bin/sh", "dash");
      return;
    }
    system.addFile("bin/sh", checkout.template("image/bin/sh"), FileTree.EXECUTABLE);
    Set<String> names = new TreeSet<>(REQUIRED);
    Set<String> taken = system.files().keySet();
    for (String name : ImageSystem.run(List.of(busybox.toString(), "--list")).lines().toList()) {
      if (!taken.contains("bin/" + name)) {
        system.addLink("bin/" + name, "busybox");
      }
      names.add(name);
    }
    // As in "#!/usr/bin/env sh".
    names.forEach(name -> system.addLink("usr/bin/" + name, "../../bin/" + name));
  }
}
