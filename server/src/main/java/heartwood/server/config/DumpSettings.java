package heartwood.server.config;

import static heartwood.server.config.Directives.APPENDONLY;
import static heartwood.server.config.Directives.DBFILENAME;
import static heartwood.server.config.Directives.SAVE;
import static heartwood.server.config.ValueType.text;

import heartwood.server.config.ConfigReader.Given;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** When and where a drop-in writes Redis' files. Other nodes ignore these directives. Immutable. */
public record DumpSettings(ServerConfig config) {
  static final Set<Directive<?>> LIVE = Set.of(SAVE, APPENDONLY, DBFILENAME);

  private static final String REDIS_SAVE_POINTS = "3600 1 300 100 60 10000";
  private static final DirectiveGroup UNLISTED = new DirectiveGroup();
  private static final Directive<String> FOLDER = unlisted("appenddirname", "appendonlydir");
  private static final Directive<String> FILE = unlisted("appendfilename", "appendonly.aof");
  private static final Directive<String> ON_SIGTERM = unlisted("shutdown-on-sigterm", "default");

  private static Directive<String> unlisted(String name, String value) {
    return UNLISTED.atStart(name, text("WORD"), value).help("As in Redis.");
  }

  private static Stream<Directive<String>> named(String name) {
    return Stream.of(SAVE, APPENDONLY, DBFILENAME, FOLDER, FILE, ON_SIGTERM)
        .filter(directive -> directive.name().equals(name));
  }

  static boolean has(String name) {
    return named(name).findAny().isPresent();
  }

  /** Adds Redis' defaults and the lines of a file or a command line. Save points add up. */
  static ServerConfig read(ServerConfig given, List<Given> lines) {
    ServerConfig config = given.with(APPENDONLY, "no");
    for (Given line : lines) {
      for (Directive<String> directive : named(line.name()).toList()) {
        String value = normalized(directive, String.join(" ", line.words()));
        boolean adds = directive == SAVE && !value.isEmpty();
        config = config.with(directive, adds ? (config.get(SAVE) + " " + value).strip() : value);
      }
    }
    if (config.get(DBFILENAME).isEmpty()) { // Redis cannot save then.
      return config.with(DBFILENAME, DBFILENAME.defaultValue()).with(SAVE, "");
    }
    return config.isGiven(SAVE) ? config : config.with(SAVE, REDIS_SAVE_POINTS);
  }

  /** CONFIG SET. A client must not be able to name one of the node's other files. */
  static ServerConfig set(ServerConfig config, String name, String text)
      throws ConfigChangeException {
    Directive<String> directive = named(name).findAny().orElseThrow();
    String value = normalized(directive, text);
    if (directive == SAVE && !value.matches("(\\d++ \\d++ ?){0,100}+")) {
      throw new ConfigChangeException(name, "Invalid save parameters");
    } else if (directive == APPENDONLY && !value.matches("yes|no")) {
      throw new ConfigChangeException(name, "argument must be 'yes' or 'no'");
    } else if (directive == DBFILENAME
        && !value.matches("[\\w.-]{1,200}\\.rdb")
        && !value.equals(config.get(DBFILENAME))) {
      throw new ConfigChangeException(name, "dbfilename must be a file name that ends with .rdb");
    }
    return config.with(directive, value);
  }

  private static String normalized(Directive<String> directive, String value) {
    return directive.name().endsWith("name")
        ? value
        : value.replaceAll("[\\s\"'+]+", " ").strip().toLowerCase(Locale.ROOT);
  }

  /** For CONFIG GET, by which backup jobs find the files. */
  Map<String, String> appendOnlyNames() {
    return Map.of(FOLDER.name(), config.get(FOLDER), FILE.name(), config.get(FILE));
  }

  /** Nothing is appended to the append-only file, so it gets a save point of its own. */
  public DumpSettings forAppendOnlyFile() {
    return new DumpSettings(config.with(SAVE, isAppendOnly() ? "60 1" : ""));
  }

  public boolean hasSavePoints() {
    return !config.get(SAVE).isEmpty();
  }

  /** Whether so many changes in so many seconds reach a save point. */
  public boolean isSaveDue(long seconds, long changes) {
    String[] words = config.get(SAVE).split(" ", -1);
    for (int i = 1; i < words.length; i += 2) {
      if (seconds >= Double.parseDouble(words[i - 1]) && changes >= Double.parseDouble(words[i])) {
        return true;
      }
    }
    return false;
  }

  /** The options of the SHUTDOWN that a signal stands for. */
  public Set<String> signalOptions() {
    return Set.copyOf(List.of(config.get(ON_SIGTERM).split(" ", -1)));
  }

  public boolean isAppendOnly() {
    return config.get(APPENDONLY).equals("yes");
  }

  public Path directory() {
    return Path.of(config.get(Directives.DIR));
  }

  public Path rdbFile() {
    return directory().resolve(config.get(DBFILENAME));
  }

  /** Holds the parts of the append-only file, from Redis 7.0 on. */
  public Path appendOnlyFolder() {
    return directory().resolve(config.get(FOLDER));
  }

  public Path manifest() {
    return appendOnlyFolder().resolve(config.get(FILE) + ".manifest");
  }

  /** The append-only file of an earlier Redis. */
  public Path singleAppendOnlyFile() {
    return directory().resolve(config.get(FILE));
  }
}
