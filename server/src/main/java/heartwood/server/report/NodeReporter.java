package heartwood.server.report;

import java.util.List;
import java.util.Map;

/** Provides the data for the admin port. Thread-safe and never blocks. */
public interface NodeReporter {
  NodeReport report();

  /** The last 15 minutes. */
  NodeReport.Past past();

  Days days();

  /** The members, without the rest of the report. */
  List<NodeReport.Member> members();

  /** The results of all health checks, in a fixed order. */
  List<HealthCheck> checks();

  /** The durations since the start, by the names of their metrics. */
  Map<String, DurationMeter.Totals> durations();

  /** Must be called once a second, by one thread. Collects the values of the last second. */
  void sample();

  /** Sets whether someone is watching. Messages are sampled only then. */
  void watch(boolean isWatched);

  /** Returns the messages since the last call: every vote, and some of the others. */
  List<NodeReport.Message> takeMessages();
}
