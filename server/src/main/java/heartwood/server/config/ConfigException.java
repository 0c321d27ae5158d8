package heartwood.server.config;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Thrown for a user's mistake: an unknown directive or an invalid value. */
public final class ConfigException extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * What was read in spite of mistakes.
   *
   * @param wrong the names of the directives that had a mistake, and so lack the intended value
   */
  public record Partial(ServerConfig config, Set<String> wrong) {}

  private final String redisReason;
  private final transient @Nullable Partial partial;

  public ConfigException(String message) {
    this(message, "");
  }

  /**
   * @param redisReason Redis' message
   * @param detail additional help, for mistakes in a file
   */
  ConfigException(String redisReason, String detail) {
    this(redisReason, detail, null);
  }

  ConfigException(String redisReason, String detail, @Nullable Partial partial) {
    super(redisReason + detail);
    this.redisReason = redisReason;
    this.partial = partial;
  }

  /** The rest of the configuration; null if a file could not be read. */
  public @Nullable Partial partial() {
    return partial;
  }

  /** The whole message; never null. */
  public String reason() {
    return String.valueOf(getMessage());
  }

  /**
   * The reason for the reply to CONFIG SET. It has exactly Redis' words, because clients may match
   * on them.
   */
  String redisReason() {
    return redisReason;
  }
}
