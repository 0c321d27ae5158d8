package heartwood.server.reconcile;

import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;
import static java.util.stream.Collectors.joining;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.server.config.FirstValues;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.report.StandingWarnings;
import java.util.Map;

/**
 * Warns while a node's configuration has lines for a cache, and its cluster has never had one.
 * Otherwise the operator would trust a limit that does not exist. Confined to the raft loop.
 */
final class CacheLinesCheck {
  private static final String NAME = "CacheNotApplied";

  private final CommandEngine engine;
  private final StandingWarnings warnings;
  private final Map<SharedSetting, String> lines;
  private boolean isWarning;

  /** Whether the node has applied what was committed when it started. */
  private volatile boolean isCaughtUp;

  CacheLinesCheck(CommandEngine engine, ServerConfig config, StandingWarnings warnings) {
    this.engine = engine;
    this.warnings = warnings;
    lines = FirstValues.given(config);
    lines
        .entrySet()
        .removeIf(
            each ->
                !each.getKey().isOfCache() || each.getValue().equals(each.getKey().defaultText()));
  }

  /** Any thread. */
  void onCaughtUp() {
    isCaughtUp = true;
  }

  void tick() {
    boolean isMissing =
        !lines.isEmpty() && isCaughtUp && engine.state().cache().status().settings().isUnset();
    if (isMissing == isWarning) {
      return;
    }
    isWarning = isMissing;
    warnings.remove(NAME);
    if (isMissing) {
      warnings.put(
          NAME,
          WARNING,
          "The configuration names a cache, but an existing cluster does not read these lines. No key is evicted.",
          "Run "
              + lines.entrySet().stream().map(CacheLinesCheck::command).collect(joining(", then "))
              + ".");
    }
  }

  /** Both a shell and redis-cli read the quotes. */
  private static String command(Map.Entry<SharedSetting, String> line) {
    String value = line.getValue();
    String quoted =
        value.matches("[0-9a-z]+")
            ? value
            : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    return "CONFIG SET " + line.getKey().setting() + " " + quoted;
  }
}
