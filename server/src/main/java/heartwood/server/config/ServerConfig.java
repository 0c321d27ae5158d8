package heartwood.server.config;

import heartwood.engine.keyspace.settings.DataTraits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A configuration: a value for every directive. Immutable. */
public final class ServerConfig {
  private static final ServerConfig DEFAULTS =
      new ServerConfig(Map.of(), false, Container.NONE, 0, null);

  private final Map<Directive<?>, Object> given;

  private final boolean isDropIn;
  private final Container container;

  /** The number of processors for which the node sizes its threads; 0: those of this JVM. */
  private final int processors;

  /** Those of the node's data; null while they are unknown. */
  private final @Nullable DataTraits traits;

  private ServerConfig(
      Map<Directive<?>, Object> given,
      boolean isDropIn,
      Container container,
      int processors,
      @Nullable DataTraits traits) {
    this.given = given;
    this.isDropIn = isDropIn;
    this.container = container;
    this.processors = processors;
    this.traits = traits;
  }

  /** The default configuration: a cluster with one node, on port 6379 of loopback. */
  public static ServerConfig defaults() {
    return DEFAULTS;
  }

  /**
   * The value of a directive. If it is not set, this is the default, or the value from {@link
   * ListenAddress}.
   */
  @SuppressWarnings("unchecked") // Only with() adds values, and its parameters have matching types.
  public <T> T get(Directive<T> directive) {
    Object value = given.get(directive);
    return (T) (value == null ? ListenAddress.valueOf(directive, this) : value);
  }

  /** The value as CONFIG GET shows it. */
  public <T> String text(Directive<T> directive) {
    return directive.type().format(get(directive));
  }

  /** This configuration with one value changed. Other values are not checked. */
  public <T> ServerConfig with(Directive<T> directive, T value) {
    Map<Directive<?>, Object> changed = new HashMap<>(given);
    changed.put(directive, value);
    return new ServerConfig(changed, isDropIn, container, processors, traits);
  }

  /** This configuration with the defaults for a group of directives. */
  ServerConfig without(DirectiveGroup group) {
    Map<Directive<?>, Object> changed = new HashMap<>(given);
    group.stream().forEach(changed::remove);
    return new ServerConfig(changed, isDropIn, container, processors, traits);
  }

  /** Whether the node replaces one Redis, as {@code heartwood redis-server} does. */
  public boolean isDropIn() {
    return isDropIn;
  }

  public ServerConfig withDropIn(boolean isDropIn) {
    return new ServerConfig(given, isDropIn, container, processors, traits);
  }

  public Container container() {
    return container;
  }

  public ServerConfig withContainer(Container container) {
    return new ServerConfig(given, isDropIn, container, processors, traits);
  }

  int processors() {
    return processors > 0 ? processors : Runtime.getRuntime().availableProcessors();
  }

  /** Sizes the node's threads for another number of processors than this JVM has, for tests. */
  public ServerConfig withProcessors(int processors) {
    return new ServerConfig(given, isDropIn, container, processors, traits);
  }

  @Nullable DataTraits traits() {
    return traits;
  }

  ServerConfig withTraits(DataTraits traits) {
    return new ServerConfig(given, isDropIn, container, processors, traits);
  }

  /** Whether the directive was set, even if to its default value. */
  public boolean isGiven(Directive<?> directive) {
    return given.containsKey(directive);
  }

  /**
   * This configuration with a directive set from words. If the directive is a list, the words are
   * added to it.
   */
  <T> ServerConfig plus(Directive<T> directive, List<String> words) throws ConfigException {
    T value = parse(directive, words);
    boolean grows = isGiven(directive) || isByClass(directive);
    return with(directive, grows ? directive.type().add(get(directive), value) : value);
  }

  /**
   * This configuration with a directive set as by CONFIG SET, which has all words in one string.
   */
  <T> ServerConfig replaced(Directive<T> directive, String text) throws ConfigException {
    boolean several = directive.type().takesSeveralWords();
    T value = parse(directive, several ? ConfigWords.split(text) : List.of(text));
    return with(
        directive, isByClass(directive) ? directive.type().add(get(directive), value) : value);
  }

  /**
   * Whether the directive has a value for each class of clients, and a new value may change only
   * some.
   */
  private static boolean isByClass(Directive<?> directive) {
    return directive.defaultValue() instanceof OutputLimits;
  }

  private static <T> T parse(Directive<T> directive, List<String> words) throws ConfigException {
    T value = directive.type().parse(words);
    if (directive.change() == Directive.Change.FIXED && !value.equals(directive.defaultValue())) {
      throw new ConfigException("is always '" + directive.defaultText() + "': " + directive.help());
    }
    return value;
  }
}
