package heartwood.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the process finds around it that was meant for an image of Redis, Valkey, Bitnami or Redis
 * Stack. Immutable.
 *
 * @param isRedisTag whether the node is the drop-in of the image's tag {@code VERSION-redis}
 * @param passwordSources the variables and files that would give one of those images a password
 * @param volumes the folders that exist, of those in which Bitnami and Redis Stack keep their data
 * @param hasMissedProgram whether the start script has run a program that the image lacks
 */
public record Container(
    boolean isRedisTag,
    List<String> passwordSources,
    List<Path> volumes,
    boolean hasMissedProgram) {
  static final Container NONE = new Container(false, List.of(), List.of());

  public Container(boolean isRedisTag, List<String> passwordSources, List<Path> volumes) {
    this(isRedisTag, passwordSources, volumes, false);
  }

  /** Names a file that the image's shell creates when a script runs a program that is missing. */
  static final String NOT_FOUND_VARIABLE = "HEARTWOOD_NOT_FOUND";

  /** For any node but the drop-in of that tag. It only warns of what it finds. */
  public static Container find(Map<String, String> environment) {
    return find(false, environment, Path.of("/"));
  }

  static Container find(boolean isRedisTag, Map<String, String> environment, Path root) {
    List<String> sources = new ArrayList<>();
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      if (!variable.getValue().isEmpty() && asksForLogin(variable.getKey(), variable.getValue())) {
        sources.add(variable.getKey());
      }
    }
    OtherImages.configFiles(root).stream()
        .filter(Container::asksForLogin)
        .forEach(file -> sources.add(file.toString()));
    List<Path> volumes =
        Stream.of("bitnami/redis/data", "bitnami/valkey/data", "var/lib/redis-stack")
            .map(root::resolve)
            .filter(Files::isDirectory)
            .toList();
    return new Container(isRedisTag, List.copyOf(sources), volumes);
  }

  /**
   * An empty password or configuration file is the user's choice, as in Redis, unless the start
   * script has run a program that this image lacks. In its own image, that script may have found a
   * password.
   */
  Container withLostPassword(
      ServerConfig config, @Nullable Path file, Map<String, String> environment) {
    String mark = environment.getOrDefault(NOT_FOUND_VARIABLE, "");
    if (mark.isEmpty() || !Files.exists(Path.of(mark))) {
      return this;
    }
    List<String> sources = new ArrayList<>(passwordSources);
    if (hasEmptyPassword(config)
        || (file != null && Files.isRegularFile(file) && file.toFile().length() <= 1)) {
      sources.add(
          "the start script, which gave an empty password or file after a program was not found");
    }
    return new Container(isRedisTag, List.copyOf(sources), volumes, true);
  }

  /** Whether a password is given, but empty, as a failed substitution in a shell leaves it. */
  public static boolean hasEmptyPassword(ServerConfig config) {
    return config.isGiven(Directives.REQUIREPASS) && config.get(Directives.REQUIREPASS).isEmpty();
  }

  private static boolean asksForLogin(String variable, String value) {
    return variable.matches("(REDIS|VALKEY|HEARTWOOD)_(PASSWORD|REQUIREPASS)(_FILE)?")
        || variable.matches("(REDIS|VALKEY)_ACLFILE")
        || (variable.equals("ALLOW_EMPTY_PASSWORD") && !OtherImages.isYes(value))
        || (variable.matches("REDIS_ARGS|(REDIS|VALKEY)_EXTRA_FLAGS")
            && value.matches("(?is).*--(requirepass|aclfile|user\\s+default)\\b.*"));
  }

  private static boolean asksForLogin(Path file) {
    try {
      return ConfigReader.scan(file, remark -> {}).stream()
          .map(line -> line.name() + " " + String.join(" ", line.words()))
          .anyMatch(line -> line.matches("(?s)(requirepass|aclfile|user default) .+"));
    } catch (ConfigException e) {
      return true; // An unreadable file may have a password.
    }
  }
}
