package heartwood.server.config;

import heartwood.server.config.ConfigReader.Given;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The command line and the configuration of a {@code redis-server} that one node replaces. They are
 * read by Redis' rules, and have Redis' defaults. Immutable.
 */
public final class RedisCommandLine {
  /** The flag of {@code heartwood import} with that name, for the first import. */
  static final String SKIP_UNSUPPORTED = "--skip-unsupported";

  /** The directives that a node lacks and this class reads, with Redis' defaults. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "aof-load-truncated", "yes",
          "maxmemory", "0",
          "maxmemory-policy", "noeviction");

  private final Map<String, String> values = new HashMap<>(DEFAULTS);
  private final ServerConfig config;
  private final @Nullable Path file;
  private final boolean skipsUnsupported;
  private final boolean lacksCache;

  /**
   * @param onRemark receives each warning, as a sentence
   */
  public RedisCommandLine(
      List<String> arguments, Map<String, String> environment, Consumer<String> onRemark)
      throws ConfigException {
    this(arguments, environment, Path.of("/"), onRemark);
  }

  /**
   * @param root that of the file system, in which other images' files are mounted
   */
  RedisCommandLine(
      List<String> arguments, Map<String, String> environment, Path root, Consumer<String> onRemark)
      throws ConfigException {
    OtherImages images = new OtherImages(arguments, environment, root, onRemark);
    List<String> flags = new ArrayList<>(asFlags(images.arguments()));
    skipsUnsupported = flags.removeIf(SKIP_UNSUPPORTED::equals);
    file = ConfigReader.fileOf(flags);
    ConfigReader.OfRedis more =
        new ConfigReader.OfRedis(images.defaults(), takePiped(flags), this::take);
    ServerConfig read = withRedisDefaults(ConfigReader.read(flags, environment, onRemark, more));
    config =
        read.withContainer(
            images.container().withLostPassword(read, ConfigReader.fileOf(flags), environment));
    boolean evicts =
        !value("maxmemory-policy").equalsIgnoreCase("noeviction")
            && ValueType.memoryValue(value("maxmemory")) > 0;
    lacksCache = evicts && !CacheAdvice.isFollowedIn(config);
  }

  /**
   * The warning for a Redis that evicts, if its settings name no cache; otherwise null. It is no
   * remark, because the node's data may have a cache from CONFIG SET.
   */
  public @Nullable String evictionWarning() {
    return lacksCache
        ? "maxmemory-policy "
            + value("maxmemory-policy")
            + " has no effect: nothing is evicted, so the data can grow until the disk is full. "
            + new CacheAdvice(value("maxmemory"), value("maxmemory-policy")).asDirectives()
        : null;
  }

  /**
   * Why a start refuses one setting that CONFIG GET of a Redis shows, with the remedy; null if it
   * does not. CONFIG GET also shows settings that the user has not set, so an unknown name passes.
   * So do the settings that only the whole configuration or the node's machine can decide.
   */
  public static @Nullable String refusalOf(String name, String value) {
    if (!LiveConfig.knows(name)
        || value.isEmpty()
        || name.matches("dir|port")
        || ConfigReader.SECRETS.contains(name)) {
      return null;
    }
    try {
      new RedisCommandLine(List.of("--" + name, value), Map.of(), remark -> {});
      return null;
    } catch (ConfigException e) {
      return e.reason().replaceFirst("^--", "");
    }
  }

  /** Removes a first or last "-", and returns the lines of standard input that it stands for. */
  private static List<String> takePiped(List<String> flags) throws ConfigException {
    int position = flags.indexOf("-");
    if (position < 0 || (position > 0 && position < flags.size() - 1)) {
      return List.of();
    }
    flags.remove(position);
    try {
      return TextFile.lines(System.in.readAllBytes());
    } catch (IOException e) {
      throw new ConfigException("standard input: " + FileFault.describe(e));
    }
  }

  /** Turns the forms of flags that only Redis knows into those of {@link ConfigReader}. */
  private static List<String> asFlags(List<String> arguments) throws ConfigException {
    List<String> flags = new ArrayList<>();
    for (int at = 0; at < arguments.size(); at++) {
      String argument = arguments.get(at);
      List<String> words = new ArrayList<>(List.of(argument));
      if (argument.matches("(?s)--[\\w-]+\\s.*")) { // "--port 6380" as one argument
        words = ConfigWords.split(argument);
      }
      String flag = words.remove(0);
      // Any other flag needs a value, and that may begin with two hyphens.
      boolean needsValue =
          flag.matches("--[\\w-]+") && !flag.matches("(?i)--save|" + SKIP_UNSUPPORTED);
      if (needsValue && words.isEmpty() && at + 1 < arguments.size()) {
        String value = arguments.get(++at);
        if (value.startsWith("--") && RedisValues.hasFlag(value)) {
          throw new ConfigException(flag + ": wrong number of arguments: its value is missing");
        }
        words.add(value);
      }
      Directive<?> directive = needsValue ? Directives.named(flag.substring(2)) : null;
      if (directive != null && directive.type().takesSeveralWords() && words.size() == 1) {
        words = ConfigWords.split(words.get(0)); // --bind "0.0.0.0 ::"
        words = words.isEmpty() ? new ArrayList<>(List.of("")) : words;
      }
      flags.add(words.isEmpty() ? flag : flag + "=" + words.remove(0));
      flags.addAll(words);
    }
    return flags;
  }

  /** Notes the value of one of the {@link #DEFAULTS}. Returns whether the reader may forget it. */
  private boolean take(Given line) {
    return values.replace(line.name(), String.join(" ", line.words())) != null
        && !line.name().equals("maxmemory");
  }

  private static ServerConfig withRedisDefaults(ServerConfig given) throws ConfigException {
    Path directory =
        Path.of(given.isGiven(Directives.DIR) ? given.get(Directives.DIR) : "")
            .toAbsolutePath()
            .normalize();
    if (Files.notExists(directory)) { // A volume may be missing. The node would start empty.
      throw new ConfigException(
          "dir " + directory + ": No such file or directory. Create it, or mount its volume");
    }
    ServerConfig config = given.withDropIn(true).with(Directives.DIR, directory.toString());
    for (Directive<?> directive : Directives.all()) {
      if (ConfigReader.PATHS.contains(directive.placeholder())
          && !config.text(directive).isEmpty()) {
        // Redis makes dir its working directory.
        config = config.replaced(directive, directory.resolve(config.text(directive)).toString());
      }
    }
    if (!config.isGiven(Directives.CLUSTER_ENABLED)) {
      config = config.with(Directives.CLUSTER_ENABLED, false);
    }
    if (config.get(Directives.PORT) != 0) {
      return config.isGiven(Directives.BIND) ? config : config.replaced(Directives.BIND, "* -::*");
    }
    if (config.get(Directives.UNIXSOCKET).isEmpty()) {
      throw new ConfigException(
          "port 0: configured to not listen anywhere. Give a port or a unixsocket");
    }
    return config.with(Directives.BIND, List.of()); // For Redis, port 0 turns TCP off.
  }

  private String value(String name) {
    return values.getOrDefault(name, "");
  }

  /** The configuration file, or null. */
  public @Nullable Path file() {
    return file;
  }

  public ServerConfig config() {
    return config;
  }

  public Path directory() {
    return Path.of(config.get(Directives.DIR));
  }

  public DumpSettings dumpSettings() {
    return new DumpSettings(config);
  }

  /** Whether an append-only file may end inside a command, as after a crash. */
  public boolean loadsTruncated() {
    return value("aof-load-truncated").equalsIgnoreCase("yes");
  }

  public boolean skipsUnsupported() {
    return skipsUnsupported;
  }
}
