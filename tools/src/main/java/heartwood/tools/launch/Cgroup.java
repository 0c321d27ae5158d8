package heartwood.tools.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The limits that Linux control groups, of version 1 or 2, put on this process. The JVM reads them
 * too, but it ignores {@code memory.high}, and does not say whether there is a CPU quota.
 * Immutable.
 *
 * @param memoryBytes {@link #NO_LIMIT} or near it, if there is none
 * @param quotaMillicores the CPU quota in thousandths of a processor, rounded up; {@link #NO_LIMIT}
 *     if there is none
 */
record Cgroup(long memoryBytes, long quotaMillicores) {
  static final long NO_LIMIT = Long.MAX_VALUE;

  /** Reads the limits from {@code proc} and {@code sys} below the given root directory. */
  static Cgroup read(Path root) {
    long memoryBytes = NO_LIMIT;
    for (Path group : groups(root, "memory")) {
      for (String file : List.of("memory.max", "memory.high", "memory.limit_in_bytes")) {
        memoryBytes = Math.min(memoryBytes, limit(text(group.resolve(file))));
      }
    }
    long millicores = NO_LIMIT;
    for (Path group : groups(root, "cpu")) {
      String max = text(group.resolve("cpu.max"));
      int space = max.indexOf(' ');
      long quota =
          limit(space > 0 ? max.substring(0, space) : text(group.resolve("cpu.cfs_quota_us")));
      long period =
          limit(space > 0 ? max.substring(space + 1) : text(group.resolve("cpu.cfs_period_us")));
      if (quota != NO_LIMIT && period != NO_LIMIT) {
        millicores = Math.min(millicores, (1000 * quota + period - 1) / period);
      }
    }
    return new Cgroup(memoryBytes, millicores);
  }

  /**
   * The directories of this process's group and of its ancestors, whose limits apply too. A
   * container may see only the last of them.
   */
  private static List<Path> groups(Path root, String controller) {
    List<Path> groups = new ArrayList<>();
    for (String line : text(root.resolve("proc/self/cgroup")).split("\n", -1)) {
      String[] fields = line.split(":", 3); // ID:CONTROLLERS:PATH; version 2 names no controller.
      if (fields.length < 3
          || !(fields[1].isEmpty() || List.of(fields[1].split(",", -1)).contains(controller))) {
        continue;
      }
      Path mount = root.resolve("sys/fs/cgroup").resolve(fields[1].isEmpty() ? "" : controller);
      Path group = Path.of(mount.toString(), fields[2]).normalize();
      for (; group != null && group.startsWith(mount); group = group.getParent()) {
        groups.add(group);
      }
    }
    return groups;
  }

  private static long limit(String text) {
    try {
      long limit = Long.parseLong(text);
      return limit > 0 ? limit : NO_LIMIT;
    } catch (NumberFormatException e) {
      return NO_LIMIT; // The file is missing, or says "max".
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
