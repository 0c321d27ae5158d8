package heartwood.tools.cluster;

import heartwood.tools.console.DurationText;
import heartwood.tools.console.Failure;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The picocli mixin of {@code status} and {@code cluster status}. Confined to one thread. */
final class StatusOptions {
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  @Option(names = "--json", description = "Print one line of JSON.")
  private boolean isJson;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How long to wait for a member's reply. Default: 5s.")
  private Duration timeout = Duration.ofSeconds(5);

  boolean isJson() {
    return isJson;
  }

  Duration timeout() {
    if (timeout.isZero() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw Failure.usage("--timeout is out of range (expected: 1ms..1h)");
    }
    return timeout;
  }
}
