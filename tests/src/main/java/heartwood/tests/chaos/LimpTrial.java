package heartwood.tests.chaos;

import heartwood.server.report.NodeReport;
import heartwood.server.threads.Stall;
import heartwood.tests.chaos.LatencyProbe.Call;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.StatusSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Makes one node limp, and judges the status and the latency on the others. One thread. */
final class LimpTrial {
  /** How long latency is measured before the fault, and after the time for recovery. */
  private static final long MEASURE_MILLIS = 2000;

  /** A command is delayed if it takes this much longer than usual. */
  private static final long DELAY_MILLIS = 150;

  private final LocalCluster cluster;
  private final LimpCase limp;
  private final Recorder recorder;
  private final StatusSource status;
  private final Map<Integer, LatencyProbe> probes = new TreeMap<>();
  private int victim;

  LimpTrial(LocalCluster cluster, LimpCase limp, Recorder recorder) {
    this.cluster = cluster;
    this.limp = limp;
    this.recorder = recorder;
    status =
        new StatusSource(
            cluster.memberAddresses().stream()
                .map(each -> each.host() + ":" + each.adminPort())
                .toList(),
            "");
  }

  /** Returns the measurements, or throws an {@code AssertionError}. */
  String run() throws IOException {
    awaitStatus("a healthy cluster", Duration.ofMinutes(1), ClusterReports::isHealthy);
    try {
      for (int node : cluster.members()) {
        probes.put(node, new LatencyProbe(cluster.connect(node), limp.place(), this::nowMillis));
      }
      awaitTime(nowMillis() + MEASURE_MILLIS);
      victim = limp.isOnLeader() ? cluster.awaitLeader() : cluster.follower();
      try {
        return limpAndJudge();
      } finally {
        cluster.stall(victim, limp.place(), 0);
      }
    } finally {
      probes.values().forEach(LatencyProbe::close);
    }
  }

  private String limpAndJudge() throws IOException {
    long usual = median(callsAfter(0));
    long began = nowMillis();
    cluster.stall(victim, limp.place(), limp.delayMillis());
    awaitStatus("the status names n" + victim, Duration.ofSeconds(15), this::namesNodeAndCause);
    long named = nowMillis() - began;
    Predicate<Call> isDelayed = call -> !call.isOk() || call.millis() > usual + DELAY_MILLIS;
    long first =
        callsAfter(began).filter(isDelayed).mapToLong(Call::beginMillis).min().orElse(began);
    long deadline = first + LimpCase.RECOVERY_MILLIS;
    awaitTime(deadline + MEASURE_MILLIS);

    long last = callsAfter(began).filter(isDelayed).mapToLong(Call::endMillis).max().orElse(first);
    long median = median(callsAfter(deadline));
    long worst = callsAfter(deadline).mapToLong(Call::millis).max().orElseThrow();
    long errors = callsAfter(deadline).filter(call -> !call.isOk()).count();
    String result =
        String.format(
            "n%d named after %d ms, delays for %d ms; median %d ms before, %d ms after, worst %d ms, %d errors",
            victim, named, last - first, usual, median, worst, errors);
    if (median > 3 * usual + 10 || worst >= LimpCase.SLOW_MILLIS / 2 || errors > 0) {
      throw new AssertionError("the usual latency is not back: " + result);
    }
    return result;
  }

  private boolean namesNodeAndCause(ClusterReports reports) {
    String node = "n" + victim;
    if (limp.place() == Stall.OUTPUT) {
      return reports.warnings().stream()
          .anyMatch(each -> each.name().equals("LogOutputStalled") && node.equals(each.node()));
    }
    NodeReport main = reports.main();
    return main != null
        && main.health().cause().contains(node)
        && reports.reports().stream()
            .anyMatch(
                each -> each.node().equals(node) && limp.cause().equals(each.raft().problem()));
  }

  /** The commands at the other nodes that ended after a time. */
  private Stream<Call> callsAfter(long millis) {
    return probes.entrySet().stream()
        .filter(each -> each.getKey() != victim)
        .flatMap(each -> each.getValue().calls().stream())
        .filter(call -> call.endMillis() > millis);
  }

  private static long median(Stream<Call> calls) {
    List<Long> sorted = calls.map(Call::millis).sorted().toList();
    return sorted.get(sorted.size() / 2);
  }

  private void awaitStatus(String what, Duration bound, Predicate<ClusterReports> condition) {
    Await.until(
        () ->
            what
                + ": "
                + status.look().reports().stream().map(each -> each.health().title()).toList(),
        bound,
        () -> {
          awaitTime(nowMillis() + 250); // Reports cost the nodes CPU time.
          return condition.test(status.look());
        });
  }

  private void awaitTime(long millis) {
    while (nowMillis() < millis) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis - nowMillis()));
    }
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(recorder.now());
  }
}
