package heartwood.tools.importing;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Progress;
import heartwood.tools.launch.Machine;
import heartwood.tools.launch.NodeSize;
import java.io.IOException;
import java.util.List;

/**
 * {@code import --check} without a destination: says what would not work if a new node on this
 * machine replaced the source, and whether that node would start. Stateless.
 */
final class SwitchCheck {
  private SwitchCheck() {}

  /**
   * Returns the exit code.
   *
   * @param arguments those that the node gets in place of {@code redis-server}; empty if unknown
   */
  static int run(Source source, List<String> arguments, Settings settings) throws IOException {
    NodeSize node = NodeSize.of(Machine.detect(), 1, () -> true);
    Obstacles obstacles = new Obstacles();
    PlannedStart start = new PlannedStart(arguments, node.heapBytes(), obstacles, settings);
    settings.report(
        "A node with this machine's %s of memory takes requests of up to %s. For another size, set HEARTWOOD_MEMORY.",
        Progress.bytesText(node.memoryBytes()),
        Progress.bytesText(start.budgetBytes() / MemoryBounds.BUDGET_PER_COMMAND));
    if (source.servers().isEmpty()) {
      obstacles.addUnchecked(
          "commands in use, modules and eviction, which only a running server shows");
      start.noteEviction();
    } else {
      new ServerUsage(obstacles, arguments.isEmpty(), settings)
          .check(source.servers(), start.hasCache());
    }
    SourceCheck data = start.newCheck();
    if (start.savesNothing() && !source.servers().isEmpty()) {
      data.markUnsaved();
    }
    source.check(data);
    data.reportForNewNode();
    if (!start.checkFiles() && source.servers().stream().anyMatch(SwitchCheck::isAppendOnly)) {
      obstacles.addUnchecked("the append-only file, whose commands a start replays");
      obstacles.advise(
          "Run BGREWRITEAOF just before the switch. Until then the append-only file also has the"
              + " commands of deleted keys, and one of them can stop the start.");
    }

    settings.report(
        arguments.isEmpty()
            ? "This does not check redis.conf. To check it and Redis' files, add --config FILE, or"
                + " Redis' flags after --."
            : "This does not check the node's ports, its rights to files, or free disk space.");
    obstacles.reportUnchecked(settings);
    return report(obstacles, !arguments.isEmpty(), settings);
  }

  private static boolean isAppendOnly(RetryingClient server) {
    return "1".equals(Words.infoFields(server.call("INFO", "persistence")).get("aof_enabled"));
  }

  private static int report(Obstacles obstacles, boolean hasSeenSettings, Settings settings) {
    List<String> lines = obstacles.lines();
    if (lines.isEmpty()) {
      settings.report(
          "Found no obstacle%s. Nothing was written.",
          obstacles.hasUnchecked() ? " in the rest" : "");
    } else {
      settings.report("Found %s:", RdbLoad.count(lines.size(), "obstacle", "obstacles"));
      lines.forEach(line -> settings.report("  %s", line));
    }
    obstacles.advice().forEach(advice -> settings.report("%s", advice));
    if (!obstacles.refusedKinds().isEmpty()) {
      settings.report(
          "A node would not start, because of: %s.", String.join(", ", obstacles.refusedKinds()));
    } else {
      settings.report(
          "A node would start%s.",
          hasSeenSettings && !obstacles.hasUnchecked() ? "" : ", as far as this check could see");
    }
    return lines.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }
}
