package heartwood.server.report;

import java.util.function.Supplier;

/**
 * How the output of log lines keeps up. All nodes of a process share that output. Immutable.
 *
 * @param waitMillis the age of the oldest line that is not written yet
 * @param droppedLines the lines that were dropped since the start, including those of the audit log
 */
public record LogOutput(long waitMillis, long droppedLines, long droppedAuditLines) {
  private static volatile Supplier<LogOutput> source = () -> new LogOutput(0, 0, 0);

  public static LogOutput present() {
    return source.get();
  }

  /** Called by the program that sets up logging. The source must not block. */
  public static void readFrom(Supplier<LogOutput> newSource) {
    source = newSource;
  }
}
