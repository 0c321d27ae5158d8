package heartwood.tools.watch;

import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Log;
import heartwood.server.report.NodeReport.TermStart;
import java.util.List;
import java.util.Locale;

/**
 * The newest entries of all logs, drawn to one scale: each character is a cell of one or more
 * entries. Immutable.
 */
final class LogLanes {
  /** The characters used to draw terms. Consecutive terms get different characters. */
  private static final String TERMS = "█▓▒";

  private static final char NOT_COMMITTED = '·';

  /** The lanes show at least this many seconds of writes. */
  private static final int SECONDS = 10;

  private final int width;
  private final long entriesPerCell;
  private final long lastCell;

  LogLanes(List<NodeReport> reports, int width) {
    long last = reports.stream().mapToLong(report -> report.log().last()).max().orElse(0);
    long slowest = reports.stream().mapToLong(report -> report.log().last()).min().orElse(0);
    long writes = reports.stream().mapToLong(report -> report.load().writes()).max().orElse(0);
    long wanted = Math.max(last - slowest, writes * SECONDS);
    long size = 1;
    while (size * width < wanted) {
      size *= 10;
    }
    this.width = width;
    this.entriesPerCell = size;
    this.lastCell = (last + size - 1) / size;
  }

  /** The scale in words. */
  String scale() {
    return entriesPerCell == 1
        ? "1 cell = 1 entry"
        : String.format(Locale.ROOT, "1 cell = %,d entries", entriesPerCell);
  }

  String lane(Log log) {
    StringBuilder lane = new StringBuilder();
    for (long cell = lastCell - width + 1; cell <= lastCell; cell++) {
      lane.append(mark(log, cell));
    }
    return lane.toString();
  }

  /** The character for a cell, which is determined by the cell's first entry. */
  private char mark(Log log, long cell) {
    long entry = (cell - 1) * entriesPerCell + 1;
    if (entry < log.first() || entry > log.last()) {
      return ' ';
    }
    if (entry > log.committed()) {
      return NOT_COMMITTED;
    }
    long term = 0;
    for (TermStart start : log.terms()) {
      term = start.first() <= entry ? start.term() : term;
    }
    return TERMS.charAt((int) (term % TERMS.length()));
  }
}
