package heartwood.tools.watch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.admin.http.JsonText;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Event;
import heartwood.server.report.NodeReport.Health;
import heartwood.server.report.NodeReport.Health.State;
import heartwood.server.report.NodeReport.History;
import heartwood.server.report.NodeReport.Load;
import heartwood.server.report.NodeReport.Log;
import heartwood.server.report.NodeReport.Member;
import heartwood.server.report.NodeReport.Percentiles;
import heartwood.server.report.NodeReport.Raft;
import heartwood.server.report.NodeReport.TermStart;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.ClusterReports.NodeSight;
import heartwood.tools.status.StatusSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameTest {
  private static final long NOW = 1_700_000_000_000L;

  private final Frame frame = new Frame(ZoneOffset.UTC);

  private static NodeReport report(String node, String role, long last, long committed) {
    return report(
        node,
        role,
        last,
        committed,
        List.of(
            new Event(1, NOW - 2000, "elected", "n1 leads in term 3, as " + node + " heard", null),
            new Event(2, NOW - 1000, "back", node + " sees n3 again", null)));
  }

  private static NodeReport report(
      String node, String role, long last, long committed, List<Event> events) {
    return new NodeReport(
        NOW,
        node,
        "shop",
        "",
        "1",
        new Health(State.HEALTHY, "Healthy. n1 leads.", "One node may fail.", "", 1),
        new Raft(role, 3, "n1", "n1", NOW, role.equals("leader") ? 0 : 12, 200, "none"),
        new Log(
            1,
            last,
            last,
            committed,
            committed,
            1000,
            List.of(new TermStart(1, 1), new TermStart(2, 8), new TermStart(3, 11))),
        List.of(member("n1", 0), member("n2", 2)),
        new Load(
            5,
            0,
            new Percentiles(1, 7.25, 9),
            Percentiles.NONE,
            0,
            0,
            1,
            0,
            0,
            0,
            0,
            -1,
            0,
            -1,
            -1,
            -1),
        new History(1, 1, 0, 0, 0, ""),
        new NodeReport.Data(0, 0, false, 0, 0, 0, 0),
        null,
        new NodeReport.Upkeep(0, null, 0, 0, 0),
        null,
        List.of(),
        events,
        null);
  }

  private static Member member(String node, long behind) {
    return new Member(node, "voter", "127.0.0.1", 1, 2, 3, 4, true, "online", 0, 10, behind, 1);
  }

  private static NodeSight sight(NodeReport report) {
    return new NodeSight(report.node(), "127.0.0.1:1", report, "");
  }

  @Test
  void aFrameShowsStateNodesLogsAndEvents() {
    ClusterReports sight =
        new ClusterReports(
            NOW,
            List.of(
                sight(report("n1", "leader", 14, 13)),
                sight(report("n2", "follower", 12, 12)),
                new NodeSight("n3", "127.0.0.1:1", null, "no answer")));

    assertThat(String.join("\n", frame.lines(sight, 100, 30)).replaceAll(" {50,}", " … "))
        .isEqualTo(
            """
            shop  22:13:20
            Healthy. n1 leads.
            One node may fail.

            node  role      term  commit  applied  behind  writes/s  p99 ms  heard
            n1    leader       3      13       13                 0     7.3
            n2    follower     3      12       12       2         0     7.3  12 ms ago
            n3    silent … no answer

            log: 1 cell = 1 entry, █▓▒ committed, a shade a term, · not committed yet
            n1 … ▓▓▓▓▓▓▓▒▒▒███·
            n2 … ▓▓▓▓▓▓▓▒▒▒██
            n3

            22:13:19  n2 sees n3 again
            22:13:19  n1 sees n3 again
            22:13:18  n1 leads in term 3, as n1 heard
            """
                .strip());
    assertThat(sight.isHealthy()).isFalse();
  }

  @Test
  void hostIsBesideEachNodeIfTheHostsDiffer() {
    String json = JsonText.of(report("n1", "leader", 1, 1)).replaceFirst("127.0.0.1", "redis-3");
    ClusterReports sight =
        new ClusterReports(NOW, List.of(StatusSource.parse("127.0.0.1:7301", "n1", json)));

    assertThat(frame.lines(sight, 100, 30)).anyMatch(line -> line.matches("n1 +leader .* redis-3"));
  }

  @Test
  void silentDefaultPortComesWithTheFlagThatOpensIt() {
    NodeSight silent = new NodeSight("", "127.0.0.1:7301", null, "no answer");

    assertThat(String.join(" ", frame.lines(new ClusterReports(NOW, List.of(silent)), 100, 30)))
        .contains("--admin-port 7301");
  }

  @Test
  void frequentEventsDoNotPushOutAnElection() {
    List<Event> events = new ArrayList<>(List.of(new Event(0, 0, "elected", "n1 leads", null)));
    for (int i = 1; i <= 90; i++) {
      events.add(
          new Event(
              i, i * 10_000L, List.of("slow", "admin", "stall").get(i % 3), "Frequent", null));
    }
    ClusterReports sight =
        new ClusterReports(NOW, List.of(sight(report("n1", "leader", 1, 1, events))));

    assertThat(frame.lines(sight, 100, 20)).last().asString().endsWith("n1 leads");
  }

  @Test
  void crashHasALineForADay() {
    Event recent = new Event(1, NOW - 1000, "crash", "n1 started after a crash", null);
    Event old = new Event(1, NOW - 86_400_000, "crash", "", null);
    ClusterReports sight =
        new ClusterReports(
            NOW,
            List.of(
                sight(report("n1", "leader", 1, 1, List.of(recent, recent))),
                sight(report("n2", "follower", 1, 1, List.of(old)))));

    assertThat(sight.crashLines())
        .singleElement()
        .asString()
        .matches("At \\S+Z, n1 started after a crash\\.");
  }

  @Test
  void seriesOfRewindsAppearsOnceAndTwoFlushesTwice() {
    List<Event> ofLagging =
        List.of(change("flush", 1, 1), change("flush", 2, 2), change("rewind", 3, 5));
    List<Event> ofLeader =
        List.of(change("flush", 1, 1), change("flush", 2, 2), change("rewind", 3, 9));

    ClusterReports sight =
        new ClusterReports(
            NOW,
            List.of(
                sight(report("n1", "leader", 1, 1, ofLeader)),
                sight(report("n2", "follower", 1, 1, ofLagging))));

    assertThat(sight.events()).containsExactlyInAnyOrderElementsOf(ofLeader);
  }

  private static Event change(String kind, long first, long last) {
    NodeReport.Change change =
        new NodeReport.Change("ada", List.of(0), last - first + 1, first, last, false, false);
    return new Event(last, NOW + last, kind, "User ada", change);
  }

  @Test
  void aNarrowTerminalCutsTheTableAndWrapsSentences() {
    ClusterReports sight = new ClusterReports(NOW, List.of(sight(report("n1", "leader", 14, 13))));

    assertThat(frame.lines(sight, 15, 10))
        .allSatisfy(line -> assertThat(line).hasSizeLessThan(16))
        .contains("Healthy. n1", "leads.", "One node may", "fail.");
  }

  @Test
  void aLogThatGrowsFastHasSeveralEntriesInACell() {
    LogLanes lanes = new LogLanes(List.of(report("n1", "leader", 14, 13)), 5);

    assertThat(lanes.scale()).isEqualTo("1 cell = 1 entry");
    assertThat(lanes.lane(report("n1", "leader", 14, 13).log())).isEqualTo("▒███·");
    assertThat(
            new LogLanes(List.of(report("n1", "leader", 14, 13), report("n2", "follower", 2, 2)), 5)
                .scale())
        .isEqualTo("1 cell = 10 entries");
  }

  @Test
  void frameReportsWhenNoNodeAnswers() {
    ClusterReports sight =
        new ClusterReports(
            NOW, List.of(new NodeSight("127.0.0.1:7301", "127.0.0.1:7301", null, "no answer")));

    assertThat(frame.lines(sight, 80, 10))
        .contains("Unknown: no node gives its status.")
        .last()
        .asString()
        .endsWith("no answer");
  }
}
