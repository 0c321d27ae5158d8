package heartwood.tools.backup;

import heartwood.engine.command.settings.SettingText;
import heartwood.tools.console.Failure;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** How fast a node's state is read. A picocli mixin. */
final class RateOption {
  private static final Pattern RATE = Pattern.compile("(?i)(\\d{1,9})(kb|mb|gb|)");

  @Option(
      names = "--rate",
      paramLabel = "BYTES",
      description = "Most bytes per second for a backup; 0: no limit. Default: ${DEFAULT-VALUE}.")
  private String rate = "32mb";

  long bytesPerSecond() {
    Matcher parts = RATE.matcher(rate);
    if (!parts.matches()) {
      throw Failure.usage(
          "--rate '" + rate + "' (expected: bytes per second, such as 500kb or 50mb)");
    }
    return Long.parseLong(parts.group(1))
        * SettingText.unitBytes(parts.group(2).toLowerCase(Locale.ROOT));
  }
}
