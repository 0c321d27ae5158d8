package heartwood.tools.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The total resource usage of a server's processes, as Linux counts it. Immutable.
 *
 * @param processorMicros CPU time of all threads
 * @param switches how often a thread was put on a processor
 * @param diskBytes bytes written to disks
 */
record Usage(double processorMicros, double switches, double diskBytes) {
  static final Usage UNKNOWN = new Usage(Double.NaN, Double.NaN, Double.NaN);

  private static final String WRITTEN = "write_bytes: ";

  /**
   * The usage since the processes started. It is unknown if the system is not Linux or the list is
   * empty.
   */
  static Usage of(List<ProcessHandle> processes) {
    double micros = 0;
    double switches = 0;
    double bytes = 0;
    try {
      for (ProcessHandle process : processes) {
        Path files = Path.of("/proc", Long.toString(process.pid()));
        micros += process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e3;
        switches += switchesOf(files);
        bytes += diskBytesOf(files);
      }
    } catch (IOException e) {
      return UNKNOWN;
    }
    return processes.isEmpty() ? UNKNOWN : new Usage(micros, switches, bytes);
  }

  private static long switchesOf(Path process) throws IOException {
    long switches = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (Path thread : threads) {
        String line = Files.readString(thread.resolve("schedstat")).strip();
        switches += Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
      }
    }
    return switches;
  }

  private static long diskBytesOf(Path process) throws IOException {
    return Files.readAllLines(process.resolve("io")).stream()
        .filter(line -> line.startsWith(WRITTEN))
        .mapToLong(line -> Long.parseLong(line.substring(WRITTEN.length())))
        .sum();
  }

  /** The average usage per request since an earlier reading. */
  Usage perRequest(Usage before, long requests) {
    return requests == 0
        ? UNKNOWN
        : new Usage(
            (processorMicros - before.processorMicros) / requests,
            (switches - before.switches) / requests,
            (diskBytes - before.diskBytes) / requests);
  }
}
