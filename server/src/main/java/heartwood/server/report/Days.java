package heartwood.server.report;

import java.util.List;

/**
 * A node's load and events of the last two days, oldest first. Immutable.
 *
 * @param series the names of a minute's peaks, as in {@link NodeReport.Past}
 */
public record Days(List<String> series, List<Minute> minutes, List<Event> events) {
  /**
   * @param atMillis the start of the minute
   * @param leader its last leader; empty if none was known
   * @param peaks for each series, the value of its highest second; -1 if it had none
   */
  public record Minute(long atMillis, String leader, long term, List<Double> peaks) {}

  /**
   * @param firstRevision identifies a flush, or a series of rewinds or purges; otherwise 0
   */
  public record Event(long atMillis, String kind, long firstRevision, String text) {}
}
