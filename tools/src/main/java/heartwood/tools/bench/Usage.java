package heartwood.tools.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The total resource usage of a server's processes, as Linux counts it. It includes children that
 * have ended, such as Redis' rewrites of its log. Immutable.
 *
 * @param processorMicros CPU time of all threads
 * @param switches how often a thread was put on a processor
 * @param diskBytes Linux' write_bytes. It counts a whole folio of the page cache for each write
 *     that dirties one, which can be several times what reaches the disk
 * @param writeCallBytes bytes passed to write calls, on files and sockets alike
 * @param majorFaults page faults that waited for the disk
 * @param threads the CPU time of each thread that is still running
 */
record Usage(
    double processorMicros,
    double switches,
    double diskBytes,
    double writeCallBytes,
    double majorFaults,
    ThreadTimes threads) {
  static final Usage UNKNOWN =
      new Usage(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN, ThreadTimes.NONE);

  /** The unit of times in /proc (USER_HZ). */
  private static final double TICK_MICROS = 10_000;

  // Numbers of the fields of /proc/PID/stat, as in proc(5).
  private static final int STATE = 3;
  private static final int MAJFLT = 12;
  private static final int CMAJFLT = 13;
  private static final int UTIME = 14;
  private static final int CSTIME = 17;

  /**
   * The usage since the processes started. It is unknown if the system is not Linux or the list is
   * empty.
   */
  static Usage of(List<ProcessHandle> processes) {
    return ofDirectories(
        processes.stream().map(each -> Path.of("/proc", Long.toString(each.pid()))).toList());
  }

  /** The usage of the processes that have these directories in /proc. */
  static Usage ofDirectories(List<Path> processes) {
    double micros = 0;
    double switches = 0;
    double diskBytes = 0;
    double writeCallBytes = 0;
    double faults = 0;
    Map<ThreadTimes.Name, Double> threads = new HashMap<>();
    try {
      for (Path process : processes) {
        String stat = Files.readString(process.resolve("stat"));
        List<String> io = Files.readAllLines(process.resolve("io"));
        micros += TICK_MICROS * sum(stat, UTIME, CSTIME);
        switches += readThreads(process, threads);
        diskBytes += field(io, "write_bytes: ");
        writeCallBytes += field(io, "wchar: ");
        faults += sum(stat, MAJFLT, CMAJFLT);
      }
    } catch (IOException e) {
      return UNKNOWN;
    }
    return processes.isEmpty()
        ? UNKNOWN
        : new Usage(micros, switches, diskBytes, writeCallBytes, faults, new ThreadTimes(threads));
  }

  private static double sum(String stat, int firstField, int lastField) {
    // The program's name comes before the state, and may contain spaces.
    List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
    return fields.subList(firstField - STATE, lastField - STATE + 1).stream()
        .mapToDouble(Double::parseDouble)
        .sum();
  }

  private static double field(List<String> lines, String label) {
    return lines.stream()
        .filter(line -> line.startsWith(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(label.length())))
        .sum();
  }

  /** Adds the CPU time of a process's threads to a map, and returns their context switches. */
  private static long readThreads(Path process, Map<ThreadTimes.Name, Double> micros)
      throws IOException {
    long switches = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (Path thread : threads) {
        try {
          // The fields are nanoseconds on a processor, nanoseconds of waiting, and time slices.
          String[] fields = Files.readString(thread.resolve("schedstat")).strip().split(" ", -1);
          switches += Long.parseLong(fields[2]);
          String name = Files.readString(thread.resolve("comm")).strip();
          long id = Long.parseLong(thread.getFileName().toString());
          micros.put(new ThreadTimes.Name(name, id), Long.parseLong(fields[0]) / 1e3);
        } catch (IOException e) {
          // The thread has just ended.
        }
      }
    }
    return switches;
  }

  /**
   * The bytes written to files. Each counter has an error that the other lacks, so this is the
   * smaller one.
   */
  double writtenBytes() {
    return Math.min(writeCallBytes, diskBytes);
  }

  Usage plus(Usage other) {
    return new Usage(
        processorMicros + other.processorMicros,
        switches + other.switches,
        diskBytes + other.diskBytes,
        writeCallBytes + other.writeCallBytes,
        majorFaults + other.majorFaults,
        threads.plus(other.threads));
  }

  /** The average usage per request since an earlier reading. */
  Usage perRequest(Usage before, long requests) {
    return requests == 0
        ? UNKNOWN
        : new Usage(
            (processorMicros - before.processorMicros) / requests,
            (switches - before.switches) / requests,
            (diskBytes - before.diskBytes) / requests,
            (writeCallBytes - before.writeCallBytes) / requests,
            (majorFaults - before.majorFaults) / requests,
            threads.since(before.threads).times(1.0 / requests));
  }
}
