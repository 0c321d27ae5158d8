package heartwood.server.admin.http;

import heartwood.server.report.Days;
import heartwood.server.report.DurationMeter;
import heartwood.server.report.HealthCheck;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Percentiles;
import heartwood.server.report.NodeReporter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A node whose log grows when a test says so. */
final class FakeReporter implements NodeReporter {
  long lastIndex = 1;
  boolean isWatched;
  final List<NodeReport.Message> messages = new ArrayList<>();

  @Override
  public NodeReport report() {
    return new NodeReport(
        lastIndex,
        "n1",
        "",
        "",
        "0.1.0",
        new NodeReport.Health(NodeReport.Health.State.HEALTHY, "Healthy.", "", "", 0),
        new NodeReport.Raft("leader", 1, "n1", "n1", 0, 0, 300, "none"),
        new NodeReport.Log(1, lastIndex, lastIndex, lastIndex, lastIndex, 0, List.of()),
        members(),
        new NodeReport.Load(
            0, 0, Percentiles.NONE, Percentiles.NONE, 0, 0, 0, 0, 0, 0, 0, -1, 0, -1, -1, -1),
        new NodeReport.History(1, 0, 0, 0, 0, "disk"),
        new NodeReport.Data(0, 0, false, 0, 0, 0, 0),
        null,
        new NodeReport.Upkeep(0, null, 0, 0, 0),
        null,
        List.of(),
        List.of(),
        null);
  }

  @Override
  public NodeReport.Past past() {
    List<Long> none = List.of();
    List<Double> never = List.of();
    return new NodeReport.Past(
        0, 1000, List.of(), none, none, never, never, never, none, none, none, none, none, none,
        never, never, none, none, none);
  }

  @Override
  public Days days() {
    return new Days(List.of(), List.of(), List.of());
  }

  @Override
  public List<NodeReport.Member> members() {
    return List.of(AccessRulesTest.member("n1", "127.0.0.1", 7301));
  }

  @Override
  public List<HealthCheck> checks() {
    return List.of();
  }

  @Override
  public Map<String, DurationMeter.Totals> durations() {
    return Map.of();
  }

  @Override
  public void sample() {}

  @Override
  public void watch(boolean isWatchedNow) {
    isWatched = isWatchedNow;
  }

  @Override
  public List<NodeReport.Message> takeMessages() {
    List<NodeReport.Message> taken = List.copyOf(messages);
    messages.clear();
    return taken;
  }
}
