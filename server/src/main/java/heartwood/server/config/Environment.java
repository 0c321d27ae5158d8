package heartwood.server.config;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds the environment variables that stand for directives: {@code HEARTWOOD_PROXY_PORT} is {@code
 * proxy-port}. Stateless.
 */
public final class Environment {
  private static final String PREFIX = "HEARTWOOD_";

  /** The variables that the launcher and the tools read. */
  private static final Set<String> OF_TOOLS =
      Set.of(
          "HEARTWOOD_CLUSTER_DIR",
          "HEARTWOOD_MEMORY",
          "HEARTWOOD_OPTS",
          "HEARTWOOD_START_ARCHIVE",
          Container.NOT_FOUND_VARIABLE,
          OtherImages.VARIABLE);

  /**
   * Kubernetes describes each Service of the namespace in variables that begin with its name. For a
   * Service named heartwood or heartwood-proxy they have our prefix, and one is {@code
   * HEARTWOOD_PORT=tcp://10.0.0.1:6379}. Docker's links do the same.
   */
  private static final Pattern SERVICE_NAME =
      Pattern.compile(".*_(SERVICE_(HOST|PORT.*)|PORT_\\d+_(TCP|UDP|SCTP).*)");

  private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

  private Environment() {}

  /**
   * The variables that are meant as directives, known or not, sorted by name. An empty variable
   * counts as unset: a template that lacks a value must not remove the file's password.
   */
  static SortedMap<String, String> settings(Map<String, String> environment) {
    SortedMap<String, String> settings = new TreeMap<>();
    environment.forEach(
        (name, value) -> {
          if (isSetting(name, value)) {
            settings.put(name, value);
          }
        });
    return settings;
  }

  /** Removes the directives from the environment of a process that has its own configuration. */
  public static void removeSettings(Map<String, String> environment) {
    settings(environment).keySet().forEach(environment::remove);
  }

  private static boolean isSetting(String name, String value) {
    boolean isOfService =
        SERVICE_NAME.matcher(name).matches()
            || (name.endsWith("_PORT") && SERVICE_URL.matcher(value).matches());
    return name.startsWith(PREFIX) && !value.isEmpty() && !OF_TOOLS.contains(name) && !isOfService;
  }

  /** The name of the directive that a variable of {@link #settings} stands for. */
  static String directiveOf(String variable) {
    return variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
