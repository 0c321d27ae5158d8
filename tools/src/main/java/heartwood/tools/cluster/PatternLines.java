package heartwood.tools.cluster;

import heartwood.engine.command.settings.PatternDoubt;
import heartwood.engine.command.settings.SettingText;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.PatternList;
import heartwood.resp.Reply;
import heartwood.server.report.NodeReport.Warning;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The lines of the status that show a misread or doubtful list of patterns, and its corrections. A
 * warning names no pattern, so they come from CONFIG GET, if the user may run that. Stateless.
 */
final class PatternLines {
  private PatternLines() {}

  static List<String> ask(ClusterStatus status, List<ClientOptions> reachable, Duration timeout) {
    if (reachable.isEmpty() || !status.warnsOf(Warning.PATTERN_MISREAD, Warning.PATTERN_DOUBTFUL)) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    try (RedisClient client = new RedisClient(reachable.get(0).withTimeout(timeout))) {
      for (SharedSetting each : SharedSetting.values()) {
        if (each.hasPatterns()
            && client.call("CONFIG", "GET", each.setting()) instanceof Reply.Array pair
            && pair.elements().size() == 2) {
          addLine(each.setting(), Words.text(pair.elements().get(1)), lines);
        }
      }
    } catch (IOException e) {
      return lines; // The warning has the remedy too.
    }
    return lines;
  }

  private static void addLine(String setting, String value, List<String> lines) {
    List<String> patterns = PatternList.parse(value);
    String misread = SettingText.whyMisread(patterns);
    PatternDoubt doubt = PatternDoubt.of(patterns);
    String shown = setting + " is '" + value + "'";
    if (misread != null) {
      lines.add(shown + ": " + misread + ".");
    } else if (doubt != null) {
      lines.add(shown + "." + (doubt == PatternDoubt.COMMA ? " " + doubt.remedy(patterns) : ""));
    }
  }
}
