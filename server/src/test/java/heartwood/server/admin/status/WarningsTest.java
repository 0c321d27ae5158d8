package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.history.UndoHold;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.SnapshotObstacle;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.VoterLinks;
import heartwood.server.report.LogOutput;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.DiskForecast;
import heartwood.server.report.NodeReport.Health;
import heartwood.server.report.NodeReport.Percentiles;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.Repairs;
import heartwood.server.space.SpaceStatus;
import heartwood.server.space.SpaceStatus.Shortage;
import heartwood.server.space.SpaceStatus.Step;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WarningsTest {
  private static final Shortage FULL = new Shortage(Step.REFUSE_WRITES, SpaceStatus.QUOTA);

  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final long NOW = 1000 * DAY;

  /** The leader n1 of a cluster that is just within every threshold. */
  private static final class Node {
    final Warnings warnings = new Warnings("data");
    boolean isDiskLow;
    List<VoterLinks.Link> brokenLinks = List.of();
    long headroomBytes = 100;
    @Nullable DiskForecast forecast = new DiskForecast(HOUR, 8 * HOUR);
    long backupMillis = NOW - 26 * HOUR;
    long archiveMillis = NOW - 5 * MINUTE;
    long expiresMillis = NOW + 14 * DAY;
    String name = "n1";
    String peerVote = "voter";
    String peerHealth = "online";
    long peerBehind = 10_000;
    double roundTripMillis = 37;
    long electionTimeoutMillis = 300;
    long leaderWaitMillis = 1500;
    long applyQueue = 1000;
    long stalledMillis = 1000;
    long clockOffsetMillis;
    long loggedOffsetMillis;
    long heldJumpMillis;
    long replicationLagMillis = 30_000;
    int clusterVersion = ClusterVersion.LATEST;
    boolean isDamaged;
    final Repairs repairs = new Repairs("n1", "/data on /dev/sdb1");
    boolean hasTlsReloadFailed;
    boolean isLimitedByCa;
    boolean hasRescuePassword;
    boolean isFeedHidden;
    long missingCopyBytes;
    long dataBytes = 90;
    boolean isHistoryFull;
    SpaceStatus history = new SpaceStatus("history-retention", 0, 0, "", 0, "", List.of(), FULL);
    long leaderChanges = 3;
    long slowSyncSeconds = 59;
    Problem problem = Problem.NONE;
    LogOutput logOutput = new LogOutput(3000, 5, 0);

    List<Warning> after(int seconds) {
      NodeReport report =
          new NodeReport(
              NOW,
              name,
              "",
              "",
              "0.3.0",
              new Health(Health.State.HEALTHY, "", "", "", 0),
              new NodeReport.Raft("leader", 1, "n1", "n1", 0, 0, electionTimeoutMillis, "none"),
              new NodeReport.Log(1, 1, 1, 1, 1, 0, List.of()),
              List.of(
                  new NodeReport.Member(
                      "n2",
                      peerVote,
                      "",
                      1,
                      2,
                      3,
                      4,
                      true,
                      peerHealth,
                      0,
                      1,
                      peerBehind,
                      roundTripMillis)),
              new NodeReport.Load(
                  0,
                  0,
                  Percentiles.NONE,
                  Percentiles.NONE,
                  0,
                  applyQueue,
                  0,
                  0,
                  800,
                  0,
                  0,
                  -1,
                  0,
                  -1,
                  -1,
                  -1),
              new NodeReport.History(9, 5, NOW - HOUR, DAY, NOW - HOUR, ""),
              new NodeReport.Data(0, 200, isDiskLow, 0, 0, 0, missingCopyBytes),
              null,
              new NodeReport.Upkeep(
                  headroomBytes, forecast, backupMillis, archiveMillis, expiresMillis),
              null,
              List.of(),
              List.of(),
              null);
      Warnings.Facts facts =
          new Warnings.Facts(
              stalledMillis,
              clockOffsetMillis,
              loggedOffsetMillis,
              heldJumpMillis,
              replicationLagMillis,
              clusterVersion,
              isDamaged,
              repairs,
              hasTlsReloadFailed,
              isLimitedByCa,
              dataBytes,
              100,
              isHistoryFull,
              history,
              leaderChanges,
              slowSyncSeconds,
              problem,
              logOutput,
              leaderWaitMillis,
              hasRescuePassword,
              isFeedHidden,
              brokenLinks);
      for (int i = 0; i < seconds; i++) {
        warnings.check(report, facts);
      }
      return warnings.check(report, facts);
    }
  }

  @Test
  void limpingIsReportedAtOnceAndMissingDataAfterAMinute() {
    Node node = new Node();
    node.problem = Problem.STATE;
    assertThat(node.after(0))
        .extracting(Warning::text)
        .containsExactly("n1 is slow to write its state.");

    node.problem = Problem.BEHIND;
    assertThat(node.after(59)).isEmpty();
    assertThat(node.after(0)).extracting(Warning::name).containsExactly("NodeUnfit");
  }

  @Test
  void logTimeThatStaysAheadBecomesANoticeThatNamesThePriceOfAReset() {
    Node node = new Node();
    node.loggedOffsetMillis = 365 * DAY;
    node.clockOffsetMillis = -365 * DAY;
    assertThat(node.after(60)).extracting(Warning::severity).containsExactly(Severity.WARNING);

    Warning lasting = node.after(3600).get(0);
    assertThat(lasting.severity()).isEqualTo(Severity.NOTICE);
    assertThat(lasting.remedy()).contains("deletes all history and pins");

    node.clockOffsetMillis += 5 * MINUTE;
    assertThat(node.after(60))
        .extracting(warning -> warning.severity() + " " + warning.text())
        .containsExactly("WARNING The clock of n1 is 5 min off.");
  }

  @Test
  void lostAuditLinesAreReportedForAnHour() {
    Node node = new Node();
    node.logOutput = new LogOutput(3001, 5, 2);
    assertThat(node.after(0))
        .extracting(Warning::name)
        .containsExactly("AuditLinesLost", "LogOutputStalled");

    node.logOutput = new LogOutput(0, 5, 2);
    assertThat(node.after(3598)).hasSize(1);
    assertThat(node.after(0)).isEmpty();
  }

  @Test
  void expiringCaIsToldFromAnExpiringCertificate() {
    Node node = new Node();
    node.expiresMillis = NOW - 1;
    node.isLimitedByCa = true;

    assertThat(node.after(0))
        .extracting(Warning::text)
        .containsExactly("The CA of n1 has expired.");
  }

  @Test
  void nodeWithinAllThresholdsHasNoWarning() {
    assertThat(new Node().after(4000)).isEmpty();
  }

  @Test
  void eachProblemHasOneWarning() {
    assertWarns("DiskFull CRITICAL n1", node -> node.isDiskLow = true);
    assertWarns("DiskSpaceLow WARNING n1", node -> node.headroomBytes--);
    assertWarns("DiskFillingUp CRITICAL n1", node -> node.forecast = new DiskForecast(HOUR, HOUR));
    assertWarns("DiskFillingUp WARNING n1", node -> node.forecast = new DiskForecast(DAY, 7 * DAY));
    assertWarns("DiskStalled CRITICAL n1", node -> node.stalledMillis++);
    assertWarns("SlowDisk WARNING n1", node -> node.slowSyncSeconds++);
    assertWarns(
        "SnapshotBlocked CRITICAL n1",
        node ->
            node.repairs.setObstacle(
                new SnapshotObstacle(SnapshotObstacle.Kind.SENDING, "no space")));
    assertWarns("Damage CRITICAL n1", node -> node.repairs.observe("log", true));
    assertWarns("FollowerBehind WARNING n2", node -> node.peerBehind++);
    assertWarns(
        "LinkBroken WARNING n3",
        node -> node.brokenLinks = List.of(new VoterLinks.Link(new NodeId(2), new NodeId(3))));
    assertWarns("ApplyQueue WARNING n1", node -> node.applyQueue++);
    assertWarns("ClockOff WARNING n1", node -> node.clockOffsetMillis = -MINUTE);
    assertWarns(
        "ClockJump CRITICAL null", node -> node.clockOffsetMillis = node.heldJumpMillis = 2 * DAY);
    assertWarns("ManyLeaderChanges WARNING null", node -> node.leaderChanges++);
    assertWarns("CertificateExpiring WARNING n1", node -> node.expiresMillis--);
    assertWarns("CertificateExpiring CRITICAL n1", node -> node.expiresMillis = NOW - 1);
    assertWarns("RescuePassword WARNING n1", node -> node.hasRescuePassword = true);
    assertWarns("VectorCopyFull WARNING n1", node -> node.missingCopyBytes = 1);
    assertWarns("FeedHidden WARNING null", node -> node.isFeedHidden = true);
    assertWarns("TlsReloadFailed WARNING n1", node -> node.hasTlsReloadFailed = true);
    assertWarns("BackupOld WARNING null", node -> node.backupMillis--);
    assertWarns("ArchiveBehind WARNING null", node -> node.archiveMillis--);
    assertWarns("NoBackup NOTICE null", node -> node.backupMillis = node.archiveMillis = 0);
    assertWarns("DataLimit WARNING null", node -> node.dataBytes++);
    assertWarns("DataLimit CRITICAL null", node -> node.dataBytes = 101);
    assertWarns("HistoryShort WARNING null", node -> node.isHistoryFull = true);
    assertWarns(
        "HistoryShort WARNING null",
        node -> node.history = new SpaceStatus("disk", 9, 9, "", 9, "", List.of(), FULL));
    assertWarns(
        "HistoryHeld WARNING n1",
        node -> node.history = new SpaceStatus("pin", 9, 0, "pin", 9, "", List.of(), FULL));
    assertWarns("OldClusterVersion NOTICE null", node -> node.clusterVersion--);
  }

  private static void assertWarns(String expected, Consumer<Node> problem) {
    Node node = new Node();
    problem.accept(node);
    assertThat(node.after(60))
        .extracting(warning -> warning.name() + " " + warning.severity() + " " + warning.node())
        .containsExactly(expected);
  }

  @Test
  void holdOfAnUndoIsNamedAtTheQuotaOrOnceTheUndoHasStopped() {
    Node node = new Node();
    node.history = heldUntil(NOW + HOUR - 1000);
    assertThat(node.after(0)).isEmpty();

    node.dataBytes = 100;
    Warning full = node.after(0).get(0);
    assertThat(full.text()).endsWith("holds its history until 1972-09-27T00:59:59Z.");
    assertThat(full.remedy()).endsWith("TIMELINE UNPIN undo-7-db0");

    node.dataBytes = 1;
    node.history = heldUntil(NOW + MINUTE);
    assertThat(node.after(0)).extracting(Warning::name).containsExactly("UndoUnfinished");

    node.history = heldUntil(NOW);
    assertThat(node.after(0)).isEmpty();
  }

  private static SpaceStatus heldUntil(long expiry) {
    return new SpaceStatus(
        "pin", 999, 0, "", 1, "", List.of(new UndoHold("undo-7-db0", expiry)), FULL);
  }

  @Test
  void historyThatDoesNotGiveWayToTheQuotaIsNamedEarly() {
    Node node = new Node();
    node.dataBytes = 80;
    node.history = new SpaceStatus("history-retention", 999, 60, "", 60, "", List.of(), FULL);
    assertThat(node.after(0)).isEmpty();

    node.history =
        new SpaceStatus("history-retention", 999, 60, "", 60, "history-max-bytes", List.of(), FULL);
    Warning warning = node.after(0).get(0);
    assertThat(warning.text()).endsWith("75 % of max-data-bytes. History is 75 % of it.");
    assertThat(warning.remedy()).startsWith("Lower history-max-bytes, or set it to auto");

    node.history = new SpaceStatus("max-data-bytes", 999, 60, "", 60, "", List.of(), FULL);
    assertThat(node.after(0).get(0).text()).endsWith("only 1 h, because of max-data-bytes.");
  }

  @Test
  void silentLearnerIsReportedBecauseTheHealthCountsOnlyVoters() {
    Node node = new Node();
    node.peerHealth = "failed";
    assertThat(node.after(0)).isEmpty();

    node.peerVote = "learner";
    assertThat(node.after(0)).extracting(Warning::name).containsExactly("NodeDown");
  }

  @Test
  void learnerReportsThatItsDataIsOld() {
    Node node = new Node();
    node.name = "n2";
    node.peerVote = "learner";
    assertThat(node.after(60)).isEmpty();

    node.replicationLagMillis++;
    assertThat(node.after(60)).extracting(Warning::name).containsExactly("StandbyBehind");
  }

  @Test
  void lagMustLastAMinuteWithoutABreak() {
    Node node = new Node();
    for (long behind : List.of(20_000L, 0L, 20_000L)) {
      node.peerBehind = behind;
      assertThat(node.after(59)).isEmpty();
    }
    assertThat(node.after(0)).hasSize(1);
  }

  @Test
  void archiveGetsAnHourForItsFirstBase() {
    Node node = new Node();
    node.backupMillis = 0;

    assertThat(node.after(3599)).isEmpty();
    assertThat(node.after(0)).extracting(Warning::name).containsExactly("BackupOld");
  }

  @Test
  void repairedDamageIsReportedForAnHour() {
    Node node = new Node();
    node.isDamaged = true;
    node.after(0);
    node.isDamaged = false;

    assertThat(node.after(3598)).hasSize(1);
    assertThat(node.after(0)).isEmpty();
  }

  @Test
  void advisedTimeoutsEndTheWarningAboutLongRoundTrips() {
    Node node = new Node();
    node.roundTripMillis = 151;
    assertThat(node.after(9)).isEmpty();
    assertThat(node.after(0).get(0).remedy())
        .startsWith("Set election-timeout-ms 1500 and leader-wait-ms 4200 ");

    node.electionTimeoutMillis = 1500;
    assertThat(node.after(0)).extracting(Warning::name).containsExactly("TimeoutsTooShort");
    node.leaderWaitMillis = 4200;
    node.roundTripMillis = 170;
    assertThat(node.after(60)).isEmpty();
  }
}
