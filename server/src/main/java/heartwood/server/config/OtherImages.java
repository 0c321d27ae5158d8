package heartwood.server.config;

import heartwood.server.config.ConfigReader.Given;
import heartwood.server.config.ConfigReader.Place;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Does for the tag {@code VERSION-redis} what the start scripts of Valkey's, Bitnami's and Redis
 * Stack's images do: it turns their variables and mounts into settings. Confined to one thread.
 *
 * <p>Bitnami and Redis Stack skip their scripts if the service has a command line of its own, and
 * so does this class. Such a service is usually one of Redis' image, and its variables may be meant
 * for an application.
 */
final class OtherImages {
  /** The tag sets it to "redis". Its wrappers set "script" for another image's start script. */
  static final String VARIABLE = "HEARTWOOD_REDIS_ENTRYPOINT";

  private static final List<String> CONFIG_FILES =
      List.of("mounted-etc/%s.conf", "etc/%s.conf", "mounted-etc/overrides.conf");
  private static final String STACK_FILE = "redis-stack.conf";

  private final Map<String, String> environment;
  private final Path root;
  private final Container container;
  private final List<String> arguments;
  private final List<Given> defaults = new ArrayList<>();

  /**
   * @param root that of the file system
   */
  OtherImages(
      List<String> given, Map<String, String> environment, Path root, Consumer<String> onRemark)
      throws ConfigException {
    this.environment = environment;
    this.root = root;
    String image = environment.getOrDefault(VARIABLE, "");
    container = Container.find(!image.isEmpty(), environment, root);
    arguments = new ArrayList<>(given);
    if (!container.isRedisTag()) {
      return;
    }
    if (container.volumes().size() > 1) {
      throw new ConfigException("mount only one of the volumes " + container.volumes());
    }
    container.volumes().forEach(volume -> addDefault(volume.toString(), "dir", volume.toString()));
    boolean isScript =
        image.equals("script")
            || given.stream().allMatch(RedisCommandLine.SKIP_UNSUPPORTED::equals);
    if (isScript || isBitnami()) {
      obey("PASSWORD", "requirepass", UnaryOperator.identity());
      obey("REQUIREPASS", "requirepass", UnaryOperator.identity());
    }
    if (isScript && !image.equals("script") && !isBitnami()) {
      for (String variable : given("PASSWORD")) {
        onRemark.accept(
            variable
                + " counts as requirepass, although Redis' own image ignores it. If clients get"
                + " NOAUTH, give them the password, or remove the variable");
      }
    }
    addFlags(arguments.size(), "VALKEY_EXTRA_FLAGS");
    if (isScript) {
      followScripts();
    }
  }

  Container container() {
    return container;
  }

  /** The command line, with the file and the flags that the scripts would add. */
  List<String> arguments() {
    return arguments;
  }

  /** Settings that the file and the flags override. */
  List<Given> defaults() {
    return defaults;
  }

  /** The mounted configuration files. One in a folder that cannot be searched counts too. */
  static List<Path> configFiles(Path root) {
    List<Path> files = new ArrayList<>(List.of(root.resolve(STACK_FILE)));
    for (String server : List.of("redis", "valkey")) {
      Path home = root.resolve("opt/bitnami").resolve(server);
      CONFIG_FILES.forEach(name -> files.add(home.resolve(name.formatted(server))));
    }
    files.removeIf(Files::notExists);
    return files;
  }

  static boolean isYes(String value) {
    return value.matches("(?i)1|yes|true");
  }

  private boolean isBitnami() {
    return Stream.of("bitnami", "opt/bitnami").map(root::resolve).anyMatch(Files::exists);
  }

  private void followScripts() throws ConfigException {
    refuse("DISABLE_COMMANDS", ".+", "use ACL rules, as in --user default on … +@all -flushall");
    refuse("TLS_ENABLED", "1|yes|true", "give --tls-port and the other TLS flags instead");
    refuse("REPLICATION_MODE", "slave|replica", "a node replicates only its own cluster");
    refuse("NODES", ".+", "a node cannot join a Redis Cluster");
    List<Path> files = configFiles(root);
    for (String variable : given("OVERRIDES_FILE")) {
      files.add(Path.of(value(variable)));
    }
    boolean hasOwnFile = ConfigReader.fileOf(arguments) != null;
    if (!hasOwnFile && files.stream().distinct().count() > 1) {
      throw new ConfigException("only one of " + files + " can be read. Merge them into one file");
    }
    String file = hasOwnFile || files.isEmpty() ? "" : files.get(0).toString();
    obey("DATA_DIR", "dir", UnaryOperator.identity());
    if (!file.matches(".*/mounted-etc/(redis|valkey)\\.conf")) { // It replaces the variables.
      obeyBitnami();
    }
    int firstFlag = hasOwnFile ? 1 : 0;
    addFlags(firstFlag, "REDIS_EXTRA_FLAGS");
    addFlags(firstFlag, "REDIS_ARGS");
    if (file.endsWith(STACK_FILE) || file.matches(".*/etc/(redis|valkey)\\.conf")) {
      // The scripts override these files. Redis Stack's always gives dir.
      List<String> flags = new ArrayList<>(List.of("--dir=."));
      defaults.forEach(line -> flags.addAll(List.of("--" + line.name(), line.words().get(0))));
      arguments.addAll(0, flags.subList(file.endsWith(STACK_FILE) ? 0 : 1, flags.size()));
      defaults.clear();
    }
    if (!file.isEmpty()) {
      arguments.add(0, file);
    }
  }

  private void obeyBitnami() throws ConfigException {
    if (isBitnami()) {
      addDefault("Bitnami's default", "appendonly", "yes");
    }
    obey("AOF_ENABLED", "appendonly", UnaryOperator.identity());
    obey("PORT_NUMBER", "port", UnaryOperator.identity());
    obey("ACLFILE", "aclfile", UnaryOperator.identity());
    for (String variable : given("RDB_POLICY_DISABLED")) {
      if (isYes(value(variable))) {
        addDefault(variable, "save", "");
      }
    }
    obey("RDB_POLICY", "save", policy -> policy.replace('#', ' '));
    for (String variable : given("ALLOW_REMOTE_CONNECTIONS")) {
      if (!isYes(value(variable))) {
        addDefault(variable, "bind", "127.0.0.1");
      }
    }
  }

  private void obey(String suffix, String directive, UnaryOperator<String> toValue)
      throws ConfigException {
    for (String variable : given(suffix)) {
      addDefault(variable, directive, toValue.apply(value(variable)));
    }
  }

  private void addDefault(String source, String directive, String value) {
    defaults.add(new Given(new Place(null, 0, source), directive, List.of(value)));
  }

  private void refuse(String suffix, String values, String advice) throws ConfigException {
    for (String variable : given(suffix)) {
      if (value(variable).matches("(?is)" + values)) {
        throw new ConfigException(
            variable + " is not supported: " + advice + ". Remove the variable");
      }
    }
  }

  /** Splits at white space, as the scripts do. A shell command may have added the flags already. */
  private void addFlags(int position, String variable) throws ConfigException {
    String text = value(variable).strip();
    List<String> flags = List.of(text.split("\\s+", -1));
    if (!text.isEmpty() && Collections.indexOfSubList(arguments, flags) < 0) {
      arguments.addAll(position, flags);
    }
  }

  /** The variables with this suffix that have a value. */
  private List<String> given(String suffix) {
    return Stream.of("REDIS_" + suffix, "VALKEY_" + suffix)
        .filter(name -> !raw(name).isEmpty() || !raw(name + "_FILE").isEmpty())
        .toList();
  }

  /** A variable's twin with the suffix {@code _FILE} overrides it. */
  private String value(String variable) throws ConfigException {
    String file = raw(variable + "_FILE");
    if (file.isEmpty()) {
      return raw(variable);
    }
    try {
      String text = String.join("\n", TextFile.lines(Path.of(file))).replaceFirst("\n\\s*\\z", "");
      if (text.isEmpty()) {
        throw new ConfigException(variable + "_FILE: " + file + " is empty");
      }
      return text;
    } catch (IOException e) {
      throw new ConfigException(variable + "_FILE: cannot be read: " + FileFault.describe(e));
    }
  }

  private String raw(String variable) {
    return environment.getOrDefault(variable, "");
  }
}
