package heartwood.tools.cluster;

import heartwood.server.report.MassDeletion;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.console.ShellWord;
import heartwood.tools.history.LossUndo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names the mass deletions that can still be undone, each with its command. Stateless. */
final class DeletionLines {
  private static final int SHOWN_DELETIONS = 3;

  private DeletionLines() {}

  /** Whether any node has an event of one that is not undone. */
  static boolean areReported(ClusterStatus status) {
    return status.reports().reports().stream()
        .flatMap(report -> report.events().stream())
        .anyMatch(
            event ->
                event.kind().equals(MassDeletion.EVENT)
                    && event.change() != null
                    && !event.change().isUndone());
  }

  /** The newest first. A node forgets them at a restart, so this reads those of all nodes. */
  static List<MassDeletion> find(List<Map<String, String>> histories) {
    List<MassDeletion> reported =
        histories.stream()
            .flatMap(info -> info.entrySet().stream())
            .filter(field -> field.getKey().startsWith(MassDeletion.FIELD))
            .map(field -> MassDeletion.decode(field.getValue()))
            .filter(Objects::nonNull)
            .sorted(
                Comparator.comparingLong(MassDeletion::revision)
                    .thenComparingLong(MassDeletion::keys)
                    .reversed())
            .toList();
    List<MassDeletion> found = new ArrayList<>();
    for (MassDeletion each : reported) {
      if (found.stream().noneMatch(known -> isPartOf(each, known))) {
        found.add(each);
      }
    }
    return found;
  }

  /** A node that lags or has restarted knows only a part of a deletion. */
  private static boolean isPartOf(MassDeletion part, MassDeletion whole) {
    return (part.connection().equals(whole.connection()) || part.revision() == whole.revision())
        && part.commands().stream().allMatch(whole.commands()::contains)
        && part.database() == whole.database()
        && part.firstRevision() >= whole.firstRevision()
        && part.revision() <= whole.revision();
  }

  /**
   * @param arguments the options with which a tool reaches the cluster
   */
  static List<String> of(
      List<MassDeletion> deletions, List<ClientOptions> nodes, String arguments) {
    Set<List<String>> notices = new LinkedHashSet<>();
    for (MassDeletion each : deletions.stream().limit(SHOWN_DELETIONS).toList()) {
      notices.add(linesOf(each, LossUndo.of(each, nodes), arguments));
    }
    List<String> lines = new ArrayList<>();
    notices.forEach(lines::addAll);
    if (deletions.size() > SHOWN_DELETIONS) {
      lines.add("Earlier mass deletions can be undone too. --json lists them.");
    }
    return lines;
  }

  private static List<String> linesOf(
      MassDeletion deletion, @Nullable LossUndo undo, String arguments) {
    String where =
        " in database "
            + deletion.database()
            + " at "
            + Instant.ofEpochSecond(deletion.atMillis() / 1000);
    if (undo == null) {
      return List.of(
          String.format(
              Locale.ROOT,
              "Clients deleted %,d keys%s. If that was a mistake, a user who may read them gets the undo from:",
              deletion.keys(),
              where),
          "  heartwood writers " + arguments + " --since @" + (deletion.firstRevision() - 1));
    } else if (undo.isUndone()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    lines.add(undo.subject() + where + ": " + undo.shownPatterns());
    lines.add("If that was a mistake, undo it:");
    lines.add(
        "  heartwood rewind "
            + arguments
            + " "
            + undo.options().stream().map(ShellWord::of).collect(Collectors.joining(" ")));
    lines.addAll(undo.warnings());
    return lines;
  }

  /**
   * The members of {@code deletions} in {@code status --json}.
   *
   * @param connection the unquoted options with which a tool reaches the cluster
   */
  static List<Map<String, Object>> json(
      List<MassDeletion> deletions, List<ClientOptions> nodes, List<String> connection) {
    List<Map<String, Object>> all = new ArrayList<>();
    for (MassDeletion each : deletions) {
      LossUndo undo = LossUndo.of(each, nodes);
      if (undo != null && undo.isUndone()) {
        continue;
      }
      Map<String, Object> members = new LinkedHashMap<>();
      members.put("firstRevision", each.firstRevision());
      members.put("revision", each.revision());
      members.put("atMillis", each.atMillis());
      members.put("keys", each.keys());
      members.put("database", each.database());
      members.put("connection", each.connection());
      members.put("commands", each.commands());
      members.put("patterns", undo == null ? List.of() : undo.patterns());
      members.put(
          "undo",
          undo == null
              ? List.of()
              : Stream.of(List.of("rewind"), connection, undo.options())
                  .flatMap(List::stream)
                  .toList());
      members.put("warnings", undo == null ? List.of() : undo.warnings());
      all.add(members);
    }
    return all;
  }
}
