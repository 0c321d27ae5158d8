package heartwood.engine.command;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import java.util.Locale;

/**
 * The values of {@code rollback-on-error}: which failures discard their revision.
 *
 * <p>The code that sees a failure asks for the value, so a write that succeeds pays nothing. An
 * error in a reply decides nothing: a follower has no replies, and a script may return any error.
 */
public enum RollbackOnError {
  /** As in Redis, a failure keeps the writes before and after it. */
  NO(0),

  /** A script or function that ends with an uncaught error is rolled back, with its transaction. */
  SCRIPTS(1),

  /** So is a transaction in which a command on the keyspace is refused. */
  YES(2);

  private final int stored;

  RollbackOnError(int stored) {
    this.stored = stored;
  }

  /** What holds for the running command. A read has nothing to roll back. */
  public static RollbackOnError of(Keyspace keyspace) {
    return keyspace.isWriting() && keyspace.has(Feature.ROLLBACK_ON_ERROR)
        ? ofStored(SharedLimit.ROLLBACK_ON_ERROR.read(keyspace.reads()))
        : NO;
  }

  /** The meaning of a value of {@link SharedLimit#ROLLBACK_ON_ERROR}. */
  public static RollbackOnError ofStored(long value) {
    return value == YES.stored ? YES : value == SCRIPTS.stored ? SCRIPTS : NO;
  }

  public long stored() {
    return stored;
  }

  /** The word in CONFIG GET and CONFIG SET. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The reply to an EXEC that one of its commands has rolled back. */
  public static String execError(CommandSpec failed, String error) {
    return "EXECABORT Transaction rolled back because '" + failed.name() + "' failed: " + error;
  }
}
