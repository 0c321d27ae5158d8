package heartwood.server.admin.status;

import static heartwood.server.report.NodeReport.Warning.Severity.CRITICAL;
import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;

import heartwood.engine.command.settings.PatternDoubt;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.PatternList;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.StandingWarnings;
import java.util.ArrayList;
import java.util.List;

/**
 * Warns of stored patterns that are misread, or may be. The warnings stand, so that the log and
 * INFO have them too. They name no pattern, because not everyone who sees the status may read the
 * settings. Confined to the sampling thread.
 */
final class PatternWarnings {
  private static final List<String> COMMA_EXAMPLE = List.of("page:*,view:*");

  private final StandingWarnings standing;
  private List<String> cacheKeys = List.of();
  private List<String> excluded = List.of();

  PatternWarnings(StandingWarnings standing) {
    this.standing = standing;
  }

  /** Takes the cluster's cache-keys and history-exclude-pattern. */
  void follow(List<String> newCacheKeys, List<String> newExcluded) {
    if (!newCacheKeys.equals(cacheKeys) || !newExcluded.equals(excluded)) {
      cacheKeys = newCacheKeys;
      excluded = newExcluded;
      checkLoneStars();
      checkDoubts();
    }
  }

  private void checkLoneStars() {
    boolean isOfCache = PatternList.indexOfLoneStar(cacheKeys) >= 0;
    if (!isOfCache && PatternList.indexOfLoneStar(excluded) < 0) {
      standing.remove(Warning.PATTERN_MISREAD);
      return;
    }
    String setting =
        (isOfCache ? SharedSetting.CACHE_KEYS : SharedSetting.HISTORY_EXCLUDE_PATTERN).setting();
    String text =
        setting
            + " has a lone * after another pattern, so it matches every key. No write can be undone"
            + (isOfCache ? ", and eviction has stopped." : ".");
    String remedy =
        "Run CONFIG GET "
            + setting
            + ", and set it again without the space before the *. See 'After a wrong pattern' in docs/use/cache.md.";
    standing.put(new Warning(Warning.PATTERN_MISREAD, CRITICAL, null, text, remedy), true);
  }

  private void checkDoubts() {
    List<String> texts = new ArrayList<>();
    List<String> remedies = new ArrayList<>();
    for (SharedSetting setting :
        List.of(SharedSetting.CACHE_KEYS, SharedSetting.HISTORY_EXCLUDE_PATTERN)) {
      List<String> patterns = setting.isOfCache() ? cacheKeys : excluded;
      PatternDoubt doubt = PatternDoubt.of(patterns);
      if (doubt != null && PatternList.indexOfLoneStar(patterns) < 0) {
        texts.add("A pattern of " + setting.setting() + " " + doubt.text() + ".");
        remedies.add(
            (doubt == PatternDoubt.COMMA ? "An example: " : "") + doubt.remedy(COMMA_EXAMPLE));
      }
    }
    if (texts.isEmpty()) {
      standing.remove(Warning.PATTERN_DOUBTFUL);
      return;
    }
    String remedy = String.join(" ", remedies.stream().distinct().toList());
    standing.put(
        new Warning(Warning.PATTERN_DOUBTFUL, WARNING, null, String.join(" ", texts), remedy),
        true);
  }
}
