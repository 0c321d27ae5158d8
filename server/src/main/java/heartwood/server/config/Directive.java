package heartwood.server.config;

import java.util.List;

/**
 * One setting of a node. Immutable.
 *
 * @param <T> the type of its value
 */
public final class Directive<T> {

  /** When a directive can be changed. */
  public enum Change {
    /** At any time, by CONFIG SET. */
    LIVE,
    /** Only before the node starts. */
    AT_START,
    /** Never. The directive exists only to inform clients. */
    FIXED,
    /** Only a new cluster takes the value. After that, CONFIG SET changes it on all nodes. */
    AT_FOUNDING
  }

  /** Whether nodes may have different values. */
  public enum Scope {
    NODE,
    /** All nodes must have the same value, or they behave differently. */
    CLUSTER
  }

  private final String name;
  private final ValueType<T> type;
  private final T defaultValue;
  private final Change change;
  private final Scope scope;
  private final String help;

  Directive(
      String name,
      ValueType<T> type,
      String defaultWords,
      Change change,
      Scope scope,
      String help) {
    this.name = name;
    this.type = type;
    this.change = change;
    this.scope = scope;
    this.help = help;
    try {
      List<String> words = ConfigWords.split(defaultWords);
      this.defaultValue = type.parse(words.isEmpty() ? List.of("") : words);
    } catch (ConfigException e) {
      throw new IllegalArgumentException("default of " + name + ": " + e.reason(), e);
    }
  }

  public String name() {
    return name;
  }

  public T defaultValue() {
    return defaultValue;
  }

  public Change change() {
    return change;
  }

  public Scope scope() {
    return scope;
  }

  /** The description, in one sentence. */
  public String help() {
    return help;
  }

  /** The placeholder of the value in help texts, such as {@code yes|no}. */
  public String placeholder() {
    return type.placeholder();
  }

  /** The default value, as CONFIG GET shows it. */
  public String defaultText() {
    return type.format(defaultValue);
  }

  ValueType<T> type() {
    return type;
  }

  @Override
  public String toString() {
    return name;
  }
}
