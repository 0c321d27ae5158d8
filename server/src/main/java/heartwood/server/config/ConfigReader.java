package heartwood.server.config;

import heartwood.engine.unicode.Lookalikes;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a configuration from files in the syntax of redis.conf, from environment variables, and
 * from {@code --flags}. It continues after a mistake, and reports all mistakes together. A relative
 * {@code include} is relative to the file that contains it. Other paths are relative to the working
 * directory, unless they begin with {@code $CONFIG_DIR}. Not thread-safe.
 */
public final class ConfigReader {
  private static final int MAX_SHOWN_MISTAKES = 100;

  /** At the start of a path in a file, this stands for the directory of that file. */
  private static final String CONFIG_DIR = "$CONFIG_DIR";

  /** The placeholders of the directives whose value is a path. */
  static final Set<String> PATHS = Set.of("FILE", "DIR", "PATH");

  /** Directives whose values are secret and must not appear in messages. */
  public static final Set<String> SECRETS =
      Set.of(
          "requirepass",
          "admin-token",
          "admin-token-extra",
          "rescue-password",
          "masterauth",
          "primaryauth",
          "user",
          "tls-key-file-pass",
          "tls-alt-key-file-pass",
          "tls-client-key-file-pass");

  private final List<String> mistakes = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();

  /** The files that are being read: each is included by the one before it. */
  private final List<Path> open = new ArrayList<>();

  /** Where each of this server's directives was last set, and to what value. */
  private final Map<Directive<?>, Given> givens = new HashMap<>();

  /** Directives of this server that included files have set. */
  private final Set<Directive<?>> included = new HashSet<>();

  /** The Redis directives in the input that this server does not have. */
  private final List<Given> foreign = new ArrayList<>();

  /** The names that were given, but not with a valid value. */
  private final Set<String> wrong = new HashSet<>();

  /** If this is not null, the lines of files are only collected here. */
  private @Nullable List<Given> scanned;

  /** Whether the input was written for a Redis that has run here. */
  private boolean replacesRedis;

  private boolean lacksFile;

  /** An error of the system that may pass, unlike a wrong name or a missing permission. */
  private @Nullable IOException failedRead;

  private ServerConfig config = ServerConfig.defaults();

  /** A line of a file, a variable, or a flag. */
  record Place(@Nullable Path file, int line, String text) {
    @Override
    public String toString() {
      return file == null ? text : file + ", line " + line + ": '" + text + "'";
    }
  }

  record Given(Place place, String name, List<String> words) {}

  private ConfigReader() {}

  public static ServerConfig read(Path file) throws ConfigException {
    return read(List.of(file.toString()));
  }

  /** Reads {@code [FILE] [--directive value …]…}. Flags override the file. */
  public static ServerConfig read(List<String> arguments) throws ConfigException {
    return read(arguments, remark -> {});
  }

  /**
   * Like {@link #read(List)}, but also reports remarks.
   *
   * @param onRemark receives each remark for the user that is not a mistake, as a sentence
   */
  public static ServerConfig read(List<String> arguments, Consumer<String> onRemark)
      throws ConfigException {
    return read(arguments, Map.of(), onRemark);
  }

  /**
   * Like {@link #read(List, Consumer)}, but also reads variables such as {@code HEARTWOOD_PORT}.
   * They override the file, and flags override them.
   */
  public static ServerConfig read(
      List<String> arguments, Map<String, String> environment, Consumer<String> onRemark)
      throws ConfigException {
    return read(arguments, environment, onRemark, null);
  }

  /**
   * The further input of a node that replaces a Redis.
   *
   * @param defaults come before the file
   * @param piped the lines of standard input, which come after the file
   * @param takes sees each Redis directive that this server lacks, and says if it has dealt with it
   */
  record OfRedis(List<Given> defaults, List<String> piped, Predicate<Given> takes) {}

  static ServerConfig read(
      List<String> arguments,
      Map<String, String> environment,
      Consumer<String> onRemark,
      @Nullable OfRedis redis)
      throws ConfigException {
    ConfigReader reader = new ConfigReader();
    if (redis != null) {
      reader.replacesRedis = true;
      redis.defaults().forEach(line -> reader.apply(line.place(), line.name(), line.words()));
    }
    Path file = fileOf(arguments);
    if (file != null) {
      reader.file(file, null);
    }
    if (redis != null) {
      reader.lines(Path.of("standard input"), redis.piped());
    }
    Environment.settings(environment).forEach(reader::variable);
    reader.flags(arguments.subList(file == null ? 0 : 1, arguments.size()));
    reader.maybeNameSelf(environment.getOrDefault("HOSTNAME", ""));
    if (redis != null) {
      reader.config = DumpSettings.read(reader.config, reader.foreign);
      reader.foreign.removeIf(line -> redis.takes().test(line) || DumpSettings.has(line.name()));
    }
    reader.judgeForeign();
    if (!reader.mistakes.isEmpty()) {
      ConfigException refusal =
          new ConfigException(
              reader.allMistakes(),
              "",
              reader.lacksFile
                  ? null
                  : new ConfigException.Partial(reader.config, Set.copyOf(reader.wrong)));
      refusal.initCause(reader.failedRead);
      throw refusal;
    }
    reader.remarks.forEach(onRemark);
    FirstValues.remarks(reader.config).forEach(onRemark);
    return TlsDirectives.complete(reader.config);
  }

  /** Reads what it can from a file: the settings, and the directives in included files. */
  static Found find(Path file) {
    ConfigReader reader = new ConfigReader();
    reader.file(file, null);
    return new Found(
        TlsDirectives.complete(reader.config), Set.copyOf(reader.included), reader.foreign);
  }

  record Found(ServerConfig config, Set<Directive<?>> included, List<Given> foreign) {}

  /** The lines of a file and of those that it includes. Names and values are not checked. */
  static List<Given> scan(Path file, Consumer<String> onRemark) throws ConfigException {
    ConfigReader reader = new ConfigReader();
    List<Given> lines = new ArrayList<>();
    reader.scanned = lines;
    reader.file(file, null);
    if (!reader.mistakes.isEmpty()) {
      throw new ConfigException(reader.allMistakes());
    }
    reader.remarks.forEach(onRemark);
    return lines;
  }

  /** The file that the arguments name, or null. */
  public static @Nullable Path fileOf(List<String> arguments) {
    boolean hasFile = !arguments.isEmpty() && !arguments.get(0).matches("(?s)-|--.*");
    return hasFile ? Path.of(arguments.get(0)) : null;
  }

  private String allMistakes() {
    int more = mistakes.size() - MAX_SHOWN_MISTAKES;
    return String.join("\n", mistakes.subList(0, Math.min(mistakes.size(), MAX_SHOWN_MISTAKES)))
        + (more > 0 ? "\nand " + more + " more" : "");
  }

  // ---- Files

  /**
   * Reads a file into the configuration.
   *
   * @param includedBy the file that includes it; null for the first file
   */
  private void file(Path file, @Nullable Place includedBy) {
    String blame = includedBy == null ? "" : includedBy + ": ";
    List<String> lines;
    Path real;
    try {
      real = file.toRealPath();
      if (open.contains(real)) {
        mistakes.add(blame + file + " includes itself");
        return;
      }
      lines = TextFile.lines(file);
    } catch (CharacterCodingException e) {
      mistakes.add(blame + file + ": " + FileFault.describe(e));
      lacksFile = true;
      return;
    } catch (IOException e) {
      mistakes.add(blame + "cannot be read: " + FileFault.describe(e));
      if (Files.isRegularFile(file) && Files.isReadable(file)) {
        failedRead = e;
      }
      lacksFile = true;
      return;
    }
    open.add(real);
    lines(file, lines);
    open.remove(real);
  }

  private void lines(Path file, List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).trim();
      if (!line.isEmpty() && !line.startsWith("#")) {
        line(file, new Place(file, i + 1, shown(line)), line);
      }
    }
  }

  /** A line without its secret. */
  private static String shown(String line) {
    String name = Lookalikes.firstWord(line);
    return SECRETS.contains(name.toLowerCase(Locale.ROOT)) ? name + " …" : line;
  }

  private void line(Path file, Place place, String line) {
    List<String> words;
    String name = line.split("\\s+", 2)[0].toLowerCase(Locale.ROOT);
    try {
      // In a user's rules, # begins a password's hash.
      words =
          RedisDirectives.isList(name)
              ? ConfigWords.split(line)
              : ConfigWords.splitWithoutComment(line);
    } catch (ConfigException e) {
      mistakes.add(place + ": " + e.reason());
      wrong.add(name);
      return;
    }
    if (words.get(0).equalsIgnoreCase("include")) {
      include(file, place, words);
      return;
    }
    int mistakesBefore = mistakes.size();
    List<String> values = words.subList(1, words.size());
    if (Lookalikes.hint(words.get(0)) != null) {
      mistakes.add(place + ": unknown directive");
    } else if (scanned != null) {
      scanned.add(new Given(place, words.get(0).toLowerCase(Locale.ROOT), values));
    } else {
      apply(place, words.get(0), withConfigDir(file, name, values));
    }
    String told = Lookalikes.hint(line.contains("\"") || line.contains("'") ? words.get(0) : line);
    if (told != null) {
      if (mistakes.size() == mistakesBefore) {
        remarks.add(place + ": " + told);
      } else {
        mistakes.set(mistakesBefore, mistakes.get(mistakesBefore) + "; " + told);
      }
    }
  }

  private static List<String> withConfigDir(Path file, String name, List<String> values) {
    Directive<?> directive = Directives.named(name);
    if (directive == null
        || !PATHS.contains(directive.placeholder())
        || values.size() != 1
        || !(values.get(0) + "/").startsWith(CONFIG_DIR + "/")) {
      return values;
    }
    return List.of(
        file.toAbsolutePath().getParent() + values.get(0).substring(CONFIG_DIR.length()));
  }

  private void include(Path file, Place place, List<String> words) {
    if (words.size() != 2) {
      mistakes.add(place + ": include expects one file");
      return;
    }
    List<Path> files;
    try {
      files = includedFiles(file, words.get(1));
    } catch (IOException | IllegalArgumentException e) {
      mistakes.add(place + ": " + FileFault.describe(e));
      return;
    }
    if (files.isEmpty()) {
      // A copy of a Redis' file without its folders would lose the restrictions in them.
      Path base = replacesRedis ? redisDirectory() : file.resolveSibling("");
      Path folder = base.toAbsolutePath().resolve(words.get(1)).resolveSibling("");
      if ((scanned != null || replacesRedis) && !Files.isDirectory(folder)) {
        mistakes.add(place + ": the folder is missing. Copy its files here, or remove the line");
      } else {
        remarks.add(place + ": no file matches");
      }
    }
    files.forEach(each -> file(each, place));
  }

  /** Redis' working directory at the present line. Each {@code dir} changes it. */
  private Path redisDirectory() {
    if (scanned == null) {
      return Path.of(config.isGiven(Directives.DIR) ? config.get(Directives.DIR) : "");
    }
    Path directory = open.get(0).resolveSibling(""); // Files from another machine lie together.
    for (Given line : scanned) {
      if (line.name().equals("dir")) {
        directory = directory.resolve(String.join(" ", line.words()));
      }
    }
    return directory;
  }

  /**
   * Redis takes a relative name from its working directory, so a file of Redis looks there first.
   */
  private List<Path> includedFiles(Path file, String name) throws IOException {
    if (scanned != null || replacesRedis) {
      List<Path> files = IncludePattern.files(redisDirectory(), name);
      if (files.stream().anyMatch(Files::exists)) {
        return files;
      }
    }
    return IncludePattern.files(file.resolveSibling(""), name);
  }

  // ---- Variables

  /** An unknown variable is no mistake, because other programs may use the prefix too. */
  private void variable(String variable, String value) {
    String name = Environment.directiveOf(variable);
    Directive<?> directive = Directives.named(name);
    if (directive == null && !RedisDirectives.knows(name) && !name.startsWith("history-")) {
      remarks.add(variable + " is ignored: unknown directive" + nearest(name));
      return;
    }
    if (SECRETS.contains(name) && (value.endsWith("\n") || value.endsWith("\r"))) {
      remarks.add(
          variable
              + " ends with a line break, which is part of the secret. Remove it, or logins will fail");
    }
    boolean isOneWord = directive != null && !directive.type().takesSeveralWords();
    try {
      apply(new Place(null, 0, variable), name, isOneWord ? List.of(value) : wordsOf(name, value));
    } catch (ConfigException e) {
      mistakes.add(variable + ": " + e.reason());
      wrong.add(name);
    }
  }

  /** In a variable, a text with spaces needs no quotes. */
  private static List<String> wordsOf(String name, String value) throws ConfigException {
    List<String> words = ConfigWords.split(value);
    return words.size() != 1 && RedisValues.isText(name) ? List.of(value) : words;
  }

  private void maybeNameSelf(String hostName) {
    if (ListenAddress.hasPeers(config) && config.get(Directives.CLUSTER_SELF).isEmpty()) {
      config = config.with(Directives.CLUSTER_SELF, hostName);
    }
  }

  // ---- Flags

  private void flags(List<String> arguments) {
    int at = 0;
    while (at < arguments.size()) {
      String flag = arguments.get(at++);
      if (!flag.startsWith("--") || flag.length() == 2) {
        mistakes.add("'" + flag + "': expected a directive, such as --port 6379");
        continue;
      }
      List<String> words = new ArrayList<>();
      int equals = flag.indexOf('=');
      String name = equals < 0 ? flag.substring(2) : flag.substring(2, equals);
      if (equals >= 0) {
        words.add(flag.substring(equals + 1));
      }
      while (at < arguments.size() && !arguments.get(at).startsWith("--")) {
        words.add(arguments.get(at++));
      }
      apply(new Place(null, 0, "--" + name), name, words);
    }
  }

  // ---- Directives

  private void apply(Place place, String name, List<String> words) {
    String lower = name.toLowerCase(Locale.ROOT);
    Directive<?> directive = Directives.named(lower);
    if (RedisDirectives.knows(lower)) {
      addForeign(new Given(place, lower, words));
    } else if (directive == null) {
      String remedy = replacesRedis ? ". Correct its name, or remove it" : "";
      mistakes.add(place + ": unknown directive" + nearest(name) + remedy);
    } else if (place.file() == null
        && SECRETS.contains(lower)
        && String.join("", words).contains("\ufffd")) {
      // The JVM has replaced bytes, so the right password would fail and others would work.
      mistakes.add(place + ": is not text in the encoding of the locale: put it into a file");
    } else {
      try {
        config = config.plus(directive, words);
        onGiven(directive, new Given(place, lower, words));
      } catch (ConfigException e) {
        mistakes.add(place + ": " + e.reason());
        wrong.add(lower);
      }
    }
  }

  /** Every line is checked, even one that a later line replaces. */
  private void addForeign(Given line) {
    String mistake = RedisValues.mistakeIn(line);
    if (mistake == null) {
      foreign.add(line);
      if (open.size() > 1) {
        DumpSettings.LIVE.stream()
            .filter(each -> each.name().equals(line.name()))
            .forEach(included::add);
      }
    } else {
      mistakes.add(mistake);
    }
  }

  /**
   * If a directive has several lines, the last one counts. The user may have noticed only the
   * first, so this needs a remark.
   */
  private void onGiven(Directive<?> directive, Given given) {
    if (open.size() > 1) {
      included.add(directive);
    }
    Given earlier = givens.put(directive, given);
    if (earlier != null
        && earlier.place().file() != null
        && earlier.place().file().equals(given.place().file())
        && !earlier.words().equals(given.words())
        && !directive.type().isList()) {
      remarks.add(given.place() + ": this line replaces line " + earlier.place().line());
    }
  }

  private void judgeForeign() {
    Map<String, Given> last = new HashMap<>();
    foreign.forEach(each -> last.put(each.name(), each));
    Given maxmemory = last.get("maxmemory");
    List<String> memory = maxmemory == null ? List.of("0") : maxmemory.words();
    Map<String, List<String>> passedOver = new LinkedHashMap<>();
    for (Given each : foreign) {
      boolean holds = RedisDirectives.isList(each.name()) || each.equals(last.get(each.name()));
      // The name of the dump may be right, but its warning says that a start does not load it.
      if (!holds || (isSo(each) && !each.name().equals("dbfilename"))) {
        continue;
      }
      String refusal = RedisDirectives.refusal(each.name(), each.words(), memory, config);
      if (refusal == null) {
        passedOver.put(each.name(), each.words());
      } else {
        mistakes.add(each.place() + ": " + refusal + RedisDirectives.remedy(each.name()));
      }
    }
    if (!passedOver.isEmpty()) {
      remarks.add(RedisDirectives.remark(passedOver));
    }
  }

  /** Whether a line gives a fixed directive its only value. */
  private boolean isSo(Given given) {
    Directive<?> directive = Directives.named(given.name());
    try {
      return directive != null && config.plus(directive, given.words()) != null;
    } catch (ConfigException e) {
      return false;
    }
  }

  private static String nearest(String name) {
    for (Directive<?> directive : Directives.all()) {
      if (directive.name().replace("-", "").equalsIgnoreCase(name.replaceAll("[-_]", ""))) {
        return " (did you mean " + directive.name() + "?)";
      }
    }
    return "";
  }
}
