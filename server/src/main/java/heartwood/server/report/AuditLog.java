package heartwood.server.report;

import heartwood.server.command.Arguments;
import heartwood.server.command.Caller;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.LogText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs commands with effects on all users: on the history (PURGE, REWIND, settings, pins), on whole
 * databases, on the users, and on the members of the cluster. Each command is one line in the log
 * of the node that ran it, and one in the log of a follower that forwarded it. Stateless.
 */
public final class AuditLog {
  public static final String LOGGER_NAME = "heartwood.audit";

  private static final Logger logger = LoggerFactory.getLogger(LOGGER_NAME);

  /** The position of the value in RESTORE. No purge could remove it from a log. */
  private static final int PAYLOAD = 3;

  private AuditLog() {}

  /**
   * @param error the first word of the error reply; null if there is none
   */
  static void ran(
      CommandSpec command, Arguments args, Caller caller, @Nullable String error, long revision) {
    if (!command.isAudited() || !logger.isInfoEnabled()) {
      return;
    }
    List<byte[]> shortened = SlowLog.shortened(command, args);
    if (command.name().startsWith("restore") && shortened.size() > PAYLOAD) {
      shortened.set(PAYLOAD, "(redacted)".getBytes(StandardCharsets.UTF_8));
    }
    String line = shortened.stream().map(AuditLog::printable).collect(Collectors.joining(" "));
    logger.info(
        "audit command=\"{}\" client={} name=\"{}\" error={} user={} revision={}",
        line,
        caller.address(),
        SlowLog.shortenedName(caller),
        error,
        caller.user(),
        revision == CommandObserver.NO_REVISION ? null : revision);
  }

  /** Records an attempt to log in with {@code rescue-password}. */
  public static void rescueLogin(Caller caller, boolean isAccepted) {
    logger.warn("rescue login client={} accepted={}", caller.address(), isAccepted);
  }

  private static String printable(byte[] argument) {
    return LogText.printable(new String(argument, StandardCharsets.UTF_8));
  }
}
