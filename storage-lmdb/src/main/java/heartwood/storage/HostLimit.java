package heartwood.storage;

import java.util.regex.Pattern;

/**
 * What a file system or a limit of the process may refuse, with the remedy. Java and LMDB report
 * the system's error only as text.
 */
enum HostLimit {
  MAPPING(
      "\\bENODEV\\b",
      "The file system cannot map files into memory. Put the data on a local file system, such as"
          + " ext4. For mergerfs, set cache.files=partial, or use a folder on one of its disks"),
  LOCKS(
      "\\bENOLCK\\b|: cannot lock: ",
      "The file system has no locks, so two nodes could write to one file. Put the data on a"
          + " local file system, such as ext4"),
  SYNC(
      ": cannot fsync: ",
      "The file system has no fsync for directories, so a power loss could lose files. Put the"
          + " data on a local file system, such as ext4"),
  ADDRESS_SPACE(
      "\\bENOMEM\\b|Map failed",
      "The process may lack the address space to map its files, which takes no memory. Set ulimit"
          + " -v unlimited, or LimitAS=infinity in systemd"),
  OPEN_FILES("\\bEMFILE\\b|Too many open files", "Raise ulimit -n, or LimitNOFILE in systemd"),
  FILE_SIZE(
      "\\bEFBIG\\b|File too large",
      "Set ulimit -f unlimited, and use a file system for large files, which FAT32 is not"),
  THREADS(
      "unable to create native thread",
      "Raise ulimit -u and ulimit -v, TasksMax in systemd, or the container's pids_limit"),
  READ_ONLY(
      "\\bEROFS\\b|Read-only file system",
      "Mount it for writing. If it was writable before, look for disk errors in the system log");

  private final Pattern sign;
  private final String remedy;

  HostLimit(String sign, String remedy) {
    this.sign = Pattern.compile(sign);
    this.remedy = remedy;
  }

  /** Adds the remedy to the description of a failure, if a limit has caused it. */
  static String explain(String failure) {
    for (HostLimit limit : values()) {
      if (limit.sign.matcher(failure).find()) {
        return failure.contains(limit.remedy) ? failure : failure + ". " + limit.remedy;
      }
    }
    return failure;
  }
}
