package heartwood.server.reconcile;

import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.server.config.FirstValues;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.StandingWarnings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once after a start about each of the node's {@link FirstValues} that the cluster does not
 * have. Confined to the raft loop, except for the comparison on the apply thread.
 */
public final class SharedSettingCheck {
  private static final Logger logger = LoggerFactory.getLogger(SharedSettingCheck.class);

  private final CommandEngine engine;
  private final Map<SharedSetting, String> given;
  private final CacheLinesCheck cacheLines;
  private boolean isDone;

  public SharedSettingCheck(CommandEngine engine, ServerConfig config, StandingWarnings warnings) {
    this.engine = engine;
    this.given = FirstValues.given(config);
    this.cacheLines = new CacheLinesCheck(engine, config, warnings);
    this.isDone = given.isEmpty();
    List<String> misread =
        FirstValues.misread(config).stream().map(SharedSetting::setting).toList();
    if (!misread.isEmpty()) {
      warnings.put(
          "PatternIgnored",
          WARNING,
          "The node has started without its configured "
              + String.join(" and ", misread)
              + ", because a lone * after another pattern would match every key.",
          "Remove the space before the *, or put a backslash before that space. Then restart, and check the value with CONFIG GET.");
    }
  }

  public void tick() {
    cacheLines.tick();
    if (!isDone
        && engine.leadership().present().isKnown()
        && engine.state().applied().isAtFloor()) {
      isDone = true;
      engine.afterCatchUp(this::compare);
    }
  }

  private void compare() {
    cacheLines.onCaughtUp();
    Map<SharedSetting, String> compared = new TreeMap<>(given);
    if (engine.state().cache().status().settings().isUnset()) {
      compared.keySet().removeIf(SharedSetting::isOfCache);
    }
    differing(engine.state(), compared)
        .forEach(
            (setting, shared) ->
                logger.warn(
                    "configured setting differs from the cluster's and is ignored, CONFIG SET changes it setting={} configured=\"{}\" cluster=\"{}\"",
                    setting.setting(),
                    given.get(setting),
                    shared));
  }

  /** The cluster's values of the settings that differ from the given ones. */
  public static Map<SharedSetting, String> differing(
      ReplicatedKeyspace state, Map<SharedSetting, String> given) {
    HistorySettings history = HistorySettings.read(state.store().read());
    Map<SharedSetting, String> shared = new TreeMap<>(given);
    shared.replaceAll(
        (setting, text) ->
            setting.text(
                history, state.cache().status().settings(), state.applied().sharedLimits()));
    DiskLimit limit = DiskLimit.read(state.store().read());
    SharedSetting size = SharedSetting.HISTORY_MAX_BYTES;
    // While nothing is logged, the default size in the leader's configuration still counts.
    if (limit.equals(DiskLimit.UNSET)
        ? size.isAuto(given.getOrDefault(size, ""))
        : !limit.isForbidden()) {
      shared.replace(size, SharedSetting.AUTO);
    }
    if (state.applied().sharedLimits().isDefault(SharedLimit.HISTORY_ADDRESSES)) {
      shared.remove(SharedSetting.HISTORY_ADDRESSES); // The leader's line counts, and is logged.
    }
    given.forEach(shared::remove);

    return shared;
  }
}
