package heartwood.engine.command.spec;

import java.util.Locale;

/** The flags that COMMAND shows, with Redis' names. */
public enum CommandFlag {
  WRITE,
  READONLY,
  DENYOOM,
  ADMIN,
  PUBSUB,
  NOSCRIPT,
  BLOCKING,
  LOADING,
  STALE,
  SKIP_MONITOR,
  SKIP_SLOWLOG,
  ASKING,
  FAST,
  NO_AUTH,
  MAY_REPLICATE,
  NO_MANDATORY_KEYS,
  NO_ASYNC_LOADING,
  NO_MULTI,
  /** The positions of the keys depend on the arguments. Derived from the key specs. */
  MOVABLEKEYS,
  ALLOW_BUSY;

  private final String word = name().toLowerCase(Locale.ROOT);

  /** The flag's name in replies and in the command files. */
  public String word() {
    return word;
  }
}
