package heartwood.server.report;

import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeReport.Warning.Severity;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The warnings that stay in a node's status until they are removed, or it stops. Thread-safe. */
public final class StandingWarnings {
  private static final Logger logger = LoggerFactory.getLogger(StandingWarnings.class);

  private final Map<String, Warning> byName = new ConcurrentSkipListMap<>();
  private final String node;

  public StandingWarnings(String node) {
    this.node = node;
  }

  /** Adds or replaces the warning with this name, and logs it if it has changed. */
  public void put(String name, Severity severity, String text, String remedy) {
    Warning warning = new Warning(name, severity, node, text, remedy);
    if (!warning.equals(byName.put(name, warning))) {
      log(warning);
    }
  }

  /** The same for a caller that decides when to log. */
  public void put(Warning warning, boolean isLogged) {
    byName.put(warning.name(), warning);
    if (isLogged) {
      log(warning);
    }
  }

  private static void log(Warning warning) {
    logger.warn(
        "status warning name={} text=\"{}\" remedy=\"{}\"",
        warning.name(),
        warning.text(),
        warning.remedy());
  }

  /** Logs only a new warning, because its text changes all the time. */
  void refresh(String name, Severity severity, String text, String remedy) {
    if (byName.replace(name, new Warning(name, severity, node, text, remedy)) == null) {
      put(name, severity, text, remedy);
    }
  }

  public void remove(String name) {
    byName.remove(name);
  }

  public Stream<Warning> stream() {
    return byName.values().stream();
  }
}
