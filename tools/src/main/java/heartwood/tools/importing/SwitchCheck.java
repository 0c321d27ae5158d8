package heartwood.tools.importing;

import heartwood.server.keyspace.limit.MemoryBounds;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Progress;
import heartwood.tools.launch.Machine;
import heartwood.tools.launch.NodeSize;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/**
 * {@code import --check} without a destination: says what would not work if a new node on this
 * machine replaced the source. Stateless.
 */
final class SwitchCheck {
  private SwitchCheck() {}

  /** Returns the exit code. */
  static int run(Source source, Settings settings) throws IOException {
    NodeSize node = NodeSize.of(Machine.detect(), 1, () -> true);
    long budgetBytes = MemoryBounds.budgetFor(node.heapBytes());
    settings.report(
        "A node with this machine's %s of memory takes requests of up to %s. For another size, set HEARTWOOD_MEMORY.",
        Progress.bytesText(node.memoryBytes()),
        Progress.bytesText(budgetBytes / MemoryBounds.BUDGET_PER_COMMAND));
    SourceCheck data = SourceCheck.forNewNode(settings, budgetBytes);
    Collection<String> unchecked =
        source.servers().isEmpty()
            ? List.of("commands in use, modules and eviction, which only a running server shows")
            : new ServerUsage(data.obstacles(), settings).check(source.servers());
    source.check(data);
    data.reportForNewNode();

    settings.report(
        "This does not check redis.conf. A node's start names the settings that it refuses.");
    if (!unchecked.isEmpty()) {
      settings.report("Could not check: %s.", String.join("; ", unchecked));
    }
    List<String> lines = data.obstacles().lines();
    if (lines.isEmpty()) {
      settings.report(
          "Found no obstacle%s. Nothing was written.", unchecked.isEmpty() ? "" : " in the rest");
      return ExitCode.OK;
    }
    settings.report("Found %s:", RdbLoad.count(lines.size(), "obstacle", "obstacles"));
    lines.forEach(line -> settings.report("  %s", line));
    return ExitCode.FAILED;
  }
}
