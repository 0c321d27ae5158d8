package heartwood.server.admin.status;

import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Load;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The node's load and leaders, second by second, for 15 minutes. Thread-safe. */
final class RecentLoad {
  private static final int SECONDS = 900;
  private static final int MAX_LEADERS = 200;

  private final ArrayDeque<Load> loads = new ArrayDeque<>();
  private final ArrayDeque<NodeReport.Led> led = new ArrayDeque<>();
  private long endMillis;

  synchronized void add(Load load, long atMillis) {
    if (loads.size() == SECONDS) {
      loads.removeFirst();
    }
    loads.addLast(load);
    endMillis = atMillis;
    while (led.size() > 1
        && (led.size() > MAX_LEADERS || led.getFirst().toMillis() < atMillis - SECONDS * 1000L)) {
      led.removeFirst();
    }
  }

  /**
   * @param leader null if none is known
   */
  synchronized void onLeader(@Nullable String leader, long term, long atMillis) {
    NodeReport.Led last = led.pollLast();
    if (last != null) {
      led.addLast(new NodeReport.Led(last.leader(), last.term(), last.fromMillis(), atMillis));
    }
    led.addLast(new NodeReport.Led(leader, term, atMillis, 0));
  }

  /** The number of terms with a leader, after the first. */
  synchronized long leaderChanges() {
    return Math.max(
        0,
        led.stream()
                .filter(each -> each.leader() != null)
                .map(NodeReport.Led::term)
                .distinct()
                .count()
            - 1);
  }

  synchronized long secondsWithSyncOver(double millis) {
    return loads.stream().filter(load -> load.syncMillis().p99() > millis).count();
  }

  synchronized NodeReport.Past past() {
    return new NodeReport.Past(
        endMillis,
        1000,
        List.copyOf(led),
        each(Load::commands),
        each(Load::writes),
        each(load -> load.writeMillis().p50()),
        each(load -> load.writeMillis().p99()),
        each(load -> load.syncMillis().p99()),
        each(Load::behind),
        each(Load::applyQueue),
        each(Load::memoryBytes),
        each(Load::diskBytes),
        each(Load::historyBytes),
        each(Load::errors),
        each(Load::readP99Millis),
        each(Load::cpuPercent),
        each(Load::cacheBytes),
        each(Load::cacheHits),
        each(Load::cacheMisses));
  }

  private <T> List<T> each(Function<Load, T> value) {
    return loads.stream().map(value).toList();
  }
}
