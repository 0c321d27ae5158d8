package heartwood.server.admin.status;

import static heartwood.server.report.NodeReport.Warning.Severity.CRITICAL;
import static heartwood.server.report.NodeReport.Warning.Severity.NOTICE;
import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;

import heartwood.engine.history.UndoHold;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.node.SnapshotObstacle;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.VoterLinks;
import heartwood.server.config.Deployment;
import heartwood.server.replication.LogClock;
import heartwood.server.report.LogOutput;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.DiskForecast;
import heartwood.server.report.NodeReport.Member;
import heartwood.server.report.NodeReport.Upkeep;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.RaftStatus;
import heartwood.server.report.Repairs;
import heartwood.server.space.SpaceStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds what an operator should do. The status, the dashboard and the tools all show these
 * warnings. They have the names and thresholds of the Prometheus alerts, but appear sooner. A
 * missing voter or leader is the subject of {@link HealthSummary}. Confined to the sampling thread.
 */
final class Warnings {
  /**
   * What the rules need in addition to the report.
   *
   * @param isDamaged whether the node has a damaged entry or row now
   * @param maxDataBytes 0 for no limit
   * @param isHistoryFull whether history-max-bytes limits the history
   * @param leaderChanges in the last 15 minutes
   * @param slowSyncSeconds how many seconds of the last 15 minutes had a slow write to the log
   */
  record Facts(
      long diskStalledMillis,
      long clockOffsetMillis,
      long loggedOffsetMillis,
      long heldJumpMillis,
      long replicationLagMillis,
      int clusterVersion,
      boolean isDamaged,
      Repairs repairs,
      boolean hasTlsReloadFailed,
      boolean isLimitedByCa,
      long dataBytes,
      long maxDataBytes,
      boolean isHistoryFull,
      SpaceStatus history,
      long leaderChanges,
      long slowSyncSeconds,
      Problem problem,
      LogOutput logOutput,
      long leaderWaitMillis,
      boolean hasRescuePassword,
      boolean isFeedHidden,
      List<VoterLinks.Link> brokenLinks) {

    static Facts of(
        RaftStatus raft,
        NodeStatistics statistics,
        RecentLoad recent,
        long leaderWaitMillis,
        boolean hasRescuePassword,
        boolean isFeedHidden) {
      NodeStatistics.History history = statistics.history();
      long maxHistoryBytes = history.settings().maxBytes();
      return new Facts(
          raft.diskStalledMillis(),
          raft.clockOffsetMillis(),
          raft.loggedOffsetMillis(),
          raft.heldJumpMillis(),
          raft.replicationLagMillis(),
          raft.clusterVersion(),
          raft.damagedEntries() > 0 || statistics.scrub().damagedRows() > 0,
          statistics.repairs(),
          !statistics.tls().reloadError().isEmpty(),
          statistics.tls().isLimitedByCa(),
          statistics.limitCounts().dataBytes(),
          statistics.sharedLimits().get(SharedLimit.MAX_DATA_BYTES),
          maxHistoryBytes > 0 && history.writtenBytes() > 0.8 * maxHistoryBytes,
          history.space(),
          recent.leaderChanges(),
          recent.secondsWithSyncOver(SLOW_SYNC_MILLIS),
          raft.vitals().problem(),
          LogOutput.present(),
          leaderWaitMillis,
          hasRescuePassword,
          isFeedHidden,
          raft.brokenLinks());
    }
  }

  private static final String FIND_AND_FREE =
      "Run heartwood usage to see which keys take the space, and heartwood erase --delete to remove unwanted ones.";

  private static final int SLOW_SYNC_MILLIS = 500;

  /** A shorter round trip needs no other timeouts. */
  private static final int REGION_MILLIS = 20;

  /** How long a condition must hold that is normal for a moment. */
  private static final int LASTING_SECONDS = 60;

  private static final int LINK_SECONDS = 5;
  private static final int HOUR_SECONDS = 3600;

  /** For each condition that holds, the value of {@link #second} at which it began. */
  private Map<String, Long> since = new HashMap<>();

  private Map<String, Long> stillHolding = new HashMap<>();
  private final List<Warning> found = new ArrayList<>();
  private long second;

  /** Damage is repaired at once, so its warning stays until this second. */
  private long damageEndSecond;

  private long seenRepairs;

  private long seenDroppedAuditLines;
  private long auditLossEndSecond;

  private final String directory;

  Warnings(String directory) {
    this.directory = Path.of(directory).toAbsolutePath().normalize().toString();
  }

  /** Must be called once a second. Returns the warnings, the most urgent first. */
  List<Warning> check(NodeReport report, Facts facts) {
    Upkeep upkeep = report.upkeep();
    found.clear();
    checkSpace(report, upkeep, facts.history());
    checkHeldHistory(report.node(), facts.history());
    checkSnapshot(report.node(), facts.repairs().obstacle());
    checkDisk(report.node(), facts);
    checkFitness(report, facts.problem());
    checkLogOutput(report.node(), facts.logOutput());
    checkReplication(report, facts);
    checkLinks(facts.brokenLinks());
    checkTimeouts(report, facts.leaderWaitMillis());
    checkCertificate(report, upkeep, facts);
    checkVectorCopy(report.node(), report.data());
    if (facts.hasRescuePassword()) {
      warn(
          "RescuePassword",
          WARNING,
          report.node(),
          report.node() + " has a rescue password, which gives all rights.",
          "When the users are repaired, restart it without rescue-password.");
    }
    // A node without a leader may have missed the last backup and the last entries.
    if (report.raft().leader() != null) {
      checkBackups(report, upkeep);
      checkLimits(report, facts);
    }
    since = stillHolding;
    stillHolding = new HashMap<>();
    second++;
    return found.stream().sorted(Comparator.comparing(Warning::severity)).toList();
  }

  /** Takes the place of a {@link #check}. */
  void skipSecond() {
    second++;
  }

  private void checkSpace(NodeReport report, Upkeep upkeep, SpaceStatus history) {
    String node = report.node();
    if (report.data().isDiskLow()) {
      warn(
          "DiskFull",
          CRITICAL,
          node,
          "The disk of " + node + " is full. If it leads, it refuses to add data.",
          "Free disk space or enlarge the disk. " + FIND_AND_FREE);
      return;
    }
    long usableBytes = report.data().freeDiskBytes() + report.load().diskBytes();
    if (upkeep.diskHeadroomBytes() + history.reclaimableBytes() < usableBytes / 10) {
      warn(
          "DiskSpaceLow",
          WARNING,
          node,
          node + " has less than a tenth of its disk space left.",
          FIND_AND_FREE + " Or enlarge the disk, or shorten history-retention.");
    }
    // A short trend may be one import. The trend of a whole day gives a week's notice.
    DiskForecast trend = upkeep.diskForecast();
    if (trend != null
        && trend.isFullWithin(Math.max(DiskTrend.URGENT_MILLIS, 7 * trend.measuredMillis()))) {
      warn(
          "DiskFillingUp",
          trend.isFullWithin(DiskTrend.URGENT_MILLIS) ? CRITICAL : WARNING,
          node,
          "At this rate, the disk of " + node + " is full in " + span(trend.fullInMillis()) + ".",
          FIND_AND_FREE + " Enlarge the disk if the growth is wanted.");
    }
  }

  private void checkHeldHistory(String node, SpaceStatus history) {
    if (!history.heldBy().isEmpty()) {
      boolean isPin = history.heldBy().equals(SpaceStatus.PIN);
      warn(
          "HistoryHeld",
          WARNING,
          node,
          "The disk of "
              + node
              + " has "
              + (history.capacityBytes() >> 20)
              + " MB for history, but "
              + (isPin ? "a pin or a rewind" : "history-max-bytes")
              + " can keep more. Writes would then be refused.",
          isPin
              ? "Remove old pins, which TIMELINE PINS lists, or enlarge the disk."
              : "Run CONFIG SET history-max-bytes auto, so that history fits the disks.");
    }
  }

  private void checkDisk(String node, Facts facts) {
    if (facts.diskStalledMillis() > 1000) {
      warn(
          "DiskStalled",
          CRITICAL,
          node,
          "The disk of " + node + " has stalled for " + span(facts.diskStalledMillis()) + ".",
          "Check the disk. The node does not lead until the disk works.");
    }
    if (facts.slowSyncSeconds() >= LASTING_SECONDS) {
      warn(
          "SlowDisk",
          WARNING,
          node,
          "Writes to the log of " + node + " often take over " + SLOW_SYNC_MILLIS + " ms.",
          "Give the log a faster disk, or one of its own.");
    }
    Repairs repairs = facts.repairs();
    if (facts.isDamaged() || repairs.isRunning() || repairs.count() > seenRepairs) {
      seenRepairs = repairs.count();
      damageEndSecond = second + HOUR_SECONDS;
    }
    if (second < damageEndSecond) {
      warn(
          "Damage",
          CRITICAL,
          node,
          node + " has found damaged or missing data in " + repairs.disk() + ".",
          "Read its log, and replace the disk if it is faulty. The node repairs what it can.");
    }
  }

  private void checkFitness(NodeReport report, Problem problem) {
    boolean lacksData = problem != Problem.NONE && report.raft().leader() != null;
    if (problem.isLimping() || (lacksData && lasts("unfit", LASTING_SECONDS))) {
      warn(
          "NodeUnfit",
          WARNING,
          report.node(),
          problem.describe(report.node()) + ".",
          problem.advice());
    }
  }

  private void checkLogOutput(String node, LogOutput output) {
    String remedy = "Check the program that reads its standard output, or the disk of its logfile.";
    if (output.waitMillis() > 3000) {
      warn(
          "LogOutputStalled",
          WARNING,
          node,
          "The log output of " + node + " is " + span(output.waitMillis()) + " behind.",
          remedy);
    }
    if (output.droppedAuditLines() > seenDroppedAuditLines) {
      seenDroppedAuditLines = output.droppedAuditLines();
      auditLossEndSecond = second + HOUR_SECONDS;
    }
    if (second < auditLossEndSecond) {
      warn(
          "AuditLinesLost",
          CRITICAL,
          node,
          node + " has dropped " + seenDroppedAuditLines + " audit lines since its start.",
          remedy);
    }
  }

  private void checkSnapshot(String node, @Nullable SnapshotObstacle obstacle) {
    if (obstacle == null) {
      return;
    }
    String remedy =
        switch (obstacle.kind()) {
          case SENDING ->
              "Raise snapshot-max-rate on that node with CONFIG SET, free disk space, or write less.";
          case RECEIVING -> "Free space on its disk, or enlarge the disk.";
          case NO_MAJORITY -> "Start or repair the other voters, or free space on its disk.";
        };
    warn(
        "SnapshotBlocked",
        CRITICAL,
        node,
        node + " cannot finish a snapshot: " + obstacle.reason() + ".",
        remedy);
  }

  /** While a voter starts or stops, some hear it a moment longer than others. */
  private void checkLinks(List<VoterLinks.Link> broken) {
    for (VoterLinks.Link link : broken) {
      if (lasts(link.toString(), LINK_SECONDS)) {
        warn(
            "LinkBroken",
            WARNING,
            link.to().toString(),
            link.to() + " does not hear " + link.from() + ", although both run.",
            "Check the name, the route and the firewall from "
                + link.from()
                + " to the peer port of "
                + link.to()
                + ". Stop no other node meanwhile.");
      }
    }
  }

  /** The advice is above the threshold, so that it stays right while the round trips vary. */
  private void checkTimeouts(NodeReport report, long leaderWaitMillis) {
    long tripMillis = 0;
    for (Member member : report.members()) {
      if (member.vote().equals("voter") && !member.health().equals("failed")) {
        tripMillis = Math.max(tripMillis, Math.round(member.roundTripMillis()));
      }
    }
    long timeoutMillis = report.raft().electionTimeoutMillis();
    boolean isWaitShort =
        leaderWaitMillis > 0 && leaderWaitMillis < 2 * timeoutMillis + 6 * tripMillis;
    if (tripMillis >= REGION_MILLIS
        && (timeoutMillis < 8 * tripMillis || isWaitShort)
        && lasts("timeouts", 10)) {
      long roundedMillis = (tripMillis + 5) / 10 * 10;
      long advisedMillis = Math.max(timeoutMillis, Math.max(1000, 10 * roundedMillis));
      warn(
          "TimeoutsTooShort",
          WARNING,
          null,
          "A round trip between the voters takes "
              + tripMillis
              + " ms, which is long for the timeouts.",
          "Set election-timeout-ms "
              + advisedMillis
              + " and leader-wait-ms "
              + Math.max(leaderWaitMillis, 2 * advisedMillis + 8 * roundedMillis)
              + " on all nodes. Clients must wait longer than that.");
    }
  }

  private void checkReplication(NodeReport report, Facts facts) {
    String node = report.node();
    for (Member member : report.members()) {
      String peer = member.node();
      boolean isSilent = member.health().equals("failed");
      if (isSilent && !List.of("voter", "leaving").contains(member.vote())) {
        warn(
            "NodeDown",
            WARNING,
            peer,
            peer + " does not answer. It has no vote, so writes do not depend on it.",
            "Start it again, or remove it with RAFT REMOVE.");
      }
      if (!isSilent && member.behind() > 10_000 && lasts("lag " + peer, LASTING_SECONDS)) {
        warn(
            "FollowerBehind",
            WARNING,
            peer,
            peer + " lacks more than 10,000 entries.",
            "Check its disk and the network to it.");
      }
      boolean isStandby = peer.equals(node) && member.vote().equals("learner");
      if (isStandby && facts.replicationLagMillis() > 30_000 && lasts("standby", LASTING_SECONDS)) {
        warn(
            "StandbyBehind",
            WARNING,
            node,
            "The learner " + node + " may lack more than 30 s of writes.",
            "Check its disk and its link to the voters.");
      }
    }
    if (report.load().applyQueue() > 1000 && lasts("apply queue", LASTING_SECONDS)) {
      warn(
          "ApplyQueue",
          WARNING,
          node,
          node + " has more than 1,000 committed entries to apply, so its reads wait.",
          "Look for slow commands with SLOWLOG GET.");
    }
    if (facts.heldJumpMillis() > 0) {
      warn(
          "ClockJump",
          CRITICAL,
          null,
          "The clocks have jumped "
              + span(facts.heldJumpMillis())
              + " ahead. The cluster follows after five minutes, and then expires keys."
              + " New TTLs shorter than the jump, such as those of locks, pass then too.",
          "If the date is wrong, correct it or stop the nodes now. If it is right, run"
              + " RAFT CONFIRMTIME now.");
    } else {
      checkClock(report, facts);
    }
    if (facts.leaderChanges() >= 4) {
      warn(
          "ManyLeaderChanges",
          WARNING,
          null,
          "The leader has changed " + facts.leaderChanges() + " times in 15 minutes.",
          "Look for slow disks and lost packets. Raise election-timeout-ms if the network is slow.");
    }
  }

  private void checkClock(NodeReport report, Facts facts) {
    String node = report.node();
    boolean isAlone = report.members().size() == 1;
    long offMillis = facts.clockOffsetMillis() + facts.loggedOffsetMillis();
    // Commands convert dates by the logged offset, so the cluster works, and it may stay for ever.
    boolean isConverted = facts.loggedOffsetMillis() > 0 && !LogClock.isOff(offMillis);
    if (isConverted || (isAlone && LogClock.isFarBehind(offMillis))) {
      warn(
          "ClockOff",
          isConverted && lasts("log time ahead", HOUR_SECONDS) ? NOTICE : WARNING,
          node,
          "The time of "
              + node
              + " is "
              + span(-facts.clockOffsetMillis())
              + " ahead of its machine's clock, so history shows wrong dates.",
          "If the clock is wrong, correct it."
              + (isConverted ? " If it is right, you need do nothing." : "")
              + " A reset of the time corrects the dates and keeps the keys, but deletes all"
              + " history and pins. For that, "
              + (isAlone
                  ? "stop the node and run heartwood recover --reset-time --dir '"
                      + directory
                      + "'."
                  : "read about --reset-time in heartwood recover --help."));
    } else if (LogClock.isOff(offMillis) && lasts("clock", LASTING_SECONDS)) {
      warn(
          "ClockOff",
          WARNING,
          node,
          "The clock of " + node + " is " + span(Math.abs(offMillis)) + " off.",
          "Let the machines take their time from one source (NTP).");
    }
  }

  private void checkCertificate(NodeReport report, Upkeep upkeep, Facts facts) {
    String node = report.node();
    long leftMillis = upkeep.certificateExpiresMillis() - report.atMillis();
    if (upkeep.certificateExpiresMillis() > 0 && leftMillis < DAYS.toMillis(14)) {
      String when = leftMillis > 0 ? "expires in " + span(leftMillis) : "has expired";
      warn(
          "CertificateExpiring",
          leftMillis < DAYS.toMillis(1) ? CRITICAL : WARNING,
          node,
          (facts.isLimitedByCa() ? "The CA of " : "The TLS certificate of ")
              + node
              + " "
              + when
              + ".",
          facts.isLimitedByCa()
              ? "Change the CA, for example with heartwood certs --new-ca. A renewal is not enough."
              : "Renew it, for example with heartwood certs --renew, and replace its files. The node"
                  + " reloads them by itself. Without the folder of init, repeat the command that made it.");
    }
    if (facts.hasTlsReloadFailed()) {
      warn(
          "TlsReloadFailed",
          WARNING,
          node,
          node + " cannot use its changed TLS files, and may not start again.",
          "Read tls_reload_error in INFO tls, and repair the files.");
    }
  }

  private void checkVectorCopy(String node, NodeReport.Data data) {
    if (data.vectorCopyMissingBytes() > 0) {
      long neededBytes = data.vectorCopyBytes() + data.vectorCopyMissingBytes();
      long advisedMb = (neededBytes >> 20) * 9 / 8 + 4; // A new block needs free space.
      warn(
          "VectorCopyFull",
          WARNING,
          node,
          "The copy of vectors on "
              + node
              + " is full at "
              + (data.vectorCopyBytes() >> 20)
              + " MB. Vector searches stay exact, but are slower.",
          "It needs about "
              + advisedMb
              + " MB. Give the node a heap of four times that, and"
              + " do not set vector-copy-max-bytes lower.");
    }
  }

  private void checkBackups(NodeReport report, Upkeep upkeep) {
    long nowMillis = report.atMillis();
    boolean hasArchive = upkeep.archiveMillis() > 0;
    long backupAgeMillis = nowMillis - upkeep.backupMillis();
    String remedy = "Read the output of heartwood backup or heartwood archive, and run it again.";
    if (upkeep.backupMillis() > 0) {
      if (backupAgeMillis > HOURS.toMillis(26)) {
        String text = "The last backup is " + span(backupAgeMillis) + " old.";
        warn("BackupOld", WARNING, null, text, remedy);
      }
    } else if (!hasArchive) {
      warn(
          "NoBackup",
          NOTICE,
          null,
          "This cluster has had no backup.",
          BackupAdvice.of(report, Deployment.CURRENT));
    } else if (lasts("no base", HOUR_SECONDS)) {
      warn("BackupOld", WARNING, null, "The archive has no base backup to restore from.", remedy);
    }
    long archiveAgeMillis = nowMillis - upkeep.archiveMillis();
    if (hasArchive && archiveAgeMillis > MINUTES.toMillis(5)) {
      warn(
          "ArchiveBehind",
          WARNING,
          null,
          "The archive is " + span(archiveAgeMillis) + " behind.",
          "Start heartwood archive, or read its output. If you no longer archive, run RAFT"
              + " ARCHIVED 0.");
    }
  }

  private void checkLimits(NodeReport report, Facts facts) {
    if (facts.isFeedHidden()) {
      warn(
          "FeedHidden",
          WARNING,
          null,
          "A key has the name of a change feed, so readers of that feed get no changes.",
          "Rename or delete the keys that begin with __changes__:, __diffs__:,"
              + " __changes+connection__: or __diffs+connection__:.");
    }
    List<UndoHold> holds = UndoHold.liveAt(facts.history().holds(), report.atMillis());
    checkQuota(facts, holds);
    checkHolds(holds, report.atMillis());
    NodeReport.History history = report.history();
    long keptMillis = report.atMillis() - history.horizonMillis();
    boolean isOfDisk = facts.history().limitedBy().equals(SpaceStatus.DISK);
    boolean isOfQuota = facts.history().limitedBy().equals(SpaceStatus.QUOTA);
    if ((isOfDisk || isOfQuota || facts.isHistoryFull())
        && keptMillis < 0.8 * history.retentionMillis()) {
      String setting = isOfQuota ? SpaceStatus.QUOTA : SpaceStatus.MAX_BYTES;
      warn(
          "HistoryShort",
          WARNING,
          null,
          "History reaches back only "
              + span(keptMillis)
              + (", because of " + (isOfDisk ? "the disk space" : setting) + "."),
          (isOfDisk ? "Enlarge the fullest disk, lower history-retention" : "Raise " + setting)
              + ", or exclude keys that change all the time: INFO history names them.");
    }
    if (facts.clusterVersion() < ClusterVersion.LATEST && lasts("version", LASTING_SECONDS)) {
      warn(
          "OldClusterVersion",
          NOTICE,
          null,
          "The cluster runs version " + facts.clusterVersion() + " of its rules, not the latest.",
          "Upgrade all nodes, and remove cluster-version-max when you no longer need a downgrade.");
    }
  }

  /**
   * History that does not give way may fill the rest of the quota, so it brings an early warning.
   */
  private void checkQuota(Facts facts, List<UndoHold> holds) {
    long historyBytes = Math.min(facts.dataBytes(), facts.history().storedBytes());
    String keptBy = facts.history().keptInQuotaBy();
    boolean isMostlyKept = !keptBy.isEmpty() && historyBytes > facts.dataBytes() / 2;
    int percent = isMostlyKept ? 75 : 90;
    if (facts.maxDataBytes() == 0 || facts.dataBytes() <= percent / 100.0 * facts.maxDataBytes()) {
      return;
    }
    // While something gives way, the data may exceed the quota without a refusal.
    boolean isReached =
        facts.dataBytes() >= facts.maxDataBytes()
            && facts.history().shortage().step() == SpaceStatus.Step.REFUSE_WRITES;
    warn(
        "DataLimit",
        isReached ? CRITICAL : WARNING,
        null,
        (isReached
                ? "The data has reached max-data-bytes, so commands that add data are refused."
                : "The data takes more than " + percent + " % of max-data-bytes.")
            + (" History is " + 100 * historyBytes / facts.dataBytes() + " % of it.")
            + (holds.isEmpty() ? "" : " " + UndoHold.describe(holds)),
        holds.isEmpty()
            ? (isMostlyKept ? toShortenHistory(keptBy) : FIND_AND_FREE)
                + " Or raise max-data-bytes."
            : UndoHold.quotaRemedy(holds));
  }

  /** An undo that is running renews its hold all the time, and needs no notice. */
  private void checkHolds(List<UndoHold> holds, long nowMillis) {
    long renewedExpiry = nowMillis + UndoHold.MILLIS - LASTING_SECONDS * 1000L;
    List<UndoHold> idle = holds.stream().filter(hold -> hold.expiry() < renewedExpiry).toList();
    if (!idle.isEmpty()) {
      warn(
          "UndoUnfinished",
          NOTICE,
          null,
          UndoHold.describe(idle),
          "Finish the undo before then, or " + UndoHold.howToRelease(idle));
    }
  }

  private static String toShortenHistory(String keptBy) {
    return keptBy.equals(SpaceStatus.PIN)
        ? "Remove old pins, which TIMELINE PINS lists."
        : "Lower history-max-bytes, or set it to auto so that history can shrink.";
  }

  /** Notes that a condition holds now. Returns whether it has held for so long without a break. */
  private boolean lasts(String condition, int seconds) {
    long first = since.getOrDefault(condition, second);
    stillHolding.put(condition, first);
    return second - first >= seconds;
  }

  private void warn(
      String name, Severity severity, @Nullable String node, String text, String remedy) {
    found.add(new Warning(name, severity, node, text, remedy));
  }

  /** A duration in the dashboard's units. */
  private static String span(long millis) {
    if (millis < MINUTES.toMillis(1)) {
      return millis < 1000 ? millis + " ms" : millis / 1000 + " s";
    } else if (millis < HOURS.toMillis(1)) {
      return millis / MINUTES.toMillis(1) + " min";
    }
    return millis < DAYS.toMillis(2)
        ? millis / HOURS.toMillis(1) + " h"
        : millis / DAYS.toMillis(1) + " days";
  }
}
