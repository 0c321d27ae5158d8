package heartwood.tools.cluster;

import heartwood.server.report.NodeReport;
import heartwood.server.report.OpenFlush;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.history.LossUndo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Names the flushes that can still be undone, each with its command. Stateless. */
final class FlushLines {
  private static final int SHOWN_FLUSHES = 3;

  private FlushLines() {}

  /** The newest first. Without a report, this reads the first member's {@code INFO history}. */
  static List<OpenFlush> find(ClusterStatus status, List<Map<String, String>> histories) {
    NodeReport report = status.reports().main();
    if (report != null) {
      return OpenFlush.among(report.events(), report.history().horizonRevision());
    }
    return histories.stream()
        .filter(info -> !info.isEmpty())
        .limit(1)
        .flatMap(info -> info.entrySet().stream())
        .filter(field -> field.getKey().startsWith(OpenFlush.FIELD))
        .map(field -> OpenFlush.decode(field.getValue()))
        .filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(OpenFlush::revision).reversed())
        .toList();
  }

  /**
   * @param arguments the options with which a tool reaches the cluster
   */
  static List<String> of(List<OpenFlush> flushes, List<ClientOptions> nodes, String arguments) {
    List<String> lines = new ArrayList<>();
    List<OpenFlush> shown = shownOf(flushes);
    for (OpenFlush flush : shown) {
      lines.add(
          String.format(
              Locale.ROOT,
              "A flush deleted %,d %s in %s %s at %s. If that was a mistake, undo it:",
              flush.keys(),
              flush.keys() == 1 ? "key" : "keys",
              flush.databases().size() == 1 ? "database" : "databases",
              flush.databases().stream().map(String::valueOf).collect(Collectors.joining(", ")),
              Instant.ofEpochSecond(flush.atMillis() / 1000)));
      lines.add(
          "  heartwood rewind "
              + arguments
              + (" --all --to @" + (flush.revision() - 1))
              + (" --until @" + flush.revision())
              + (LossUndo.requeuesFlush(flush.revision(), nodes) ? " --requeue" : ""));
      if (flush.hasOtherWrites()) {
        lines.add("The undo also takes back the other writes of its transaction or script.");
      }
    }
    if (flushes.size() > shown.size()) {
      lines.add("Earlier flushes can be undone too. --json lists them.");
    }
    return lines;
  }

  /** The last few, and the last of each other database, which routine flushes must not hide. */
  private static List<OpenFlush> shownOf(List<OpenFlush> flushes) {
    List<OpenFlush> shown = new ArrayList<>();
    Set<Integer> databases = new HashSet<>();
    for (OpenFlush flush : flushes) {
      if (databases.addAll(flush.databases()) || shown.size() < SHOWN_FLUSHES) {
        shown.add(flush);
      }
    }
    return shown;
  }
}
