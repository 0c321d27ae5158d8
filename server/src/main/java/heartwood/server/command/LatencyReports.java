package heartwood.server.command;

import heartwood.server.report.LatencyEvents.Event;
import heartwood.server.report.LatencyEvents.Sample;
import heartwood.server.report.LatencyEvents.Series;
import java.util.List;
import java.util.Locale;

/** The texts of LATENCY GRAPH and LATENCY DOCTOR. Stateless. */
final class LatencyReports {
  private static final int COLUMNS = 80;
  private static final int ROWS = 4;

  /** The top of a column, from the lowest to the highest third of its row. */
  private static final String TOPS = "_o#";

  private LatencyReports() {}

  /** Redis' chart: a column for each sample, with its age written downwards below it. */
  static String graph(Series series, long nowSeconds) {
    List<Sample> samples = series.samples();
    long low = samples.stream().mapToLong(Sample::millis).min().orElseThrow();
    long high = samples.stream().mapToLong(Sample::millis).max().orElseThrow();
    StringBuilder text = new StringBuilder(series.event().word());
    text.append(" - high ").append(high).append(" ms, low ").append(low);
    text.append(" ms (all time high ").append(series.maxMillis()).append(" ms)\n");
    text.append("-".repeat(COLUMNS)).append('\n');
    for (int from = 0; from < samples.size(); from += COLUMNS) {
      List<String> columns =
          samples.subList(from, Math.min(samples.size(), from + COLUMNS)).stream()
              .map(
                  each ->
                      bar(each.millis(), low, high) + " " + age(nowSeconds - each.unixSeconds()))
              .toList();
      text.append(from == 0 ? "" : "\n");
      int lines = columns.stream().mapToInt(String::length).max().orElseThrow();
      for (int line = 0; line < lines; line++) {
        for (String column : columns) {
          text.append(line < column.length() ? column.charAt(line) : ' ');
        }
        text.append('\n');
      }
    }
    return text.toString();
  }

  /** A column, from the top down. */
  private static String bar(long millis, long low, long high) {
    int steps = ROWS * TOPS.length();
    int step = (int) Math.min(steps - 1, (millis - low) * steps / Math.max(1, high - low));
    int filled = step / TOPS.length();
    return " ".repeat(ROWS - 1 - filled) + TOPS.charAt(step % TOPS.length()) + "|".repeat(filled);
  }

  private static String age(long seconds) {
    if (seconds < 60) {
      return seconds + "s";
    }
    if (seconds < 3600) {
      return seconds / 60 + "m";
    }
    return seconds < 86_400 ? seconds / 3600 + "h" : seconds / 86_400 + "d";
  }

  /** A line of statistics for each event, in Redis' format, and advice for it. */
  static String doctor(List<Series> all, boolean isOn, long nowSeconds) {
    if (all.isEmpty()) {
      return isOn
          ? "No latency spike was observed on this node.\n"
          : "Latency monitoring is disabled on this node. Enable it with"
              + " CONFIG SET latency-monitor-threshold <milliseconds>.\n";
    }
    StringBuilder text = new StringBuilder("This node has observed latency spikes.\n");
    int number = 0;
    for (Series series : all) {
      List<Sample> samples = series.samples();
      int count = samples.size();
      long mean = samples.stream().mapToLong(Sample::millis).sum() / count;
      text.append(
          String.format(
              Locale.ROOT,
              "\n%d. %s: %d latency spikes (average %dms, mean deviation %dms, period %.2f sec)."
                  + " Worst all time event %dms.\n   %s\n",
              ++number,
              series.event().word(),
              count,
              mean,
              samples.stream().mapToLong(each -> Math.abs(each.millis() - mean)).sum() / count,
              (double) Math.max(1, nowSeconds - samples.get(0).unixSeconds()) / count,
              series.maxMillis(),
              advice(series.event())));
    }
    return text.toString();
  }

  private static String advice(Event event) {
    return switch (event) {
      case COMMAND ->
          "SLOWLOG GET lists the slow commands. At a follower, their time includes the commit.";
      case FAST_COMMAND ->
          "These commands do little work, so they have waited: for the CPU, for garbage collection,"
              + " for pages of the state, or at a follower for the leader.";
      case LOG_FSYNC ->
          "The disk is slow to sync the log. Give the node a local SSD that no other program keeps"
              + " busy.";
      case COMMIT ->
          "Writes have waited for a majority, or for earlier entries to be applied. Check log-fsync"
              + " and apply on all nodes, and the network between them.";
      case APPLY ->
          "Entries were slow to apply, which delays all writes. Look for large writes in SLOWLOG,"
              + " and for checkpoint_wait_ms in INFO history.";
      case RAFT_LOOP_STALL ->
          "The thread that runs Raft was held up. Check for CPU throttling, swapping and long garbage"
              + " collections. A stall longer than election-timeout-ms can cause an election.";
    };
  }
}
