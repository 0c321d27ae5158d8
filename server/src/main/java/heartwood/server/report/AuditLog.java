package heartwood.server.report;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.LogText;
import heartwood.server.config.LiveConfig;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs commands with effects on all users: administrative ones, and writes to the history or to
 * whole databases. Each command is one line in the log of the node that ran it, and one in the log
 * of a follower that forwarded it. An administrative command is also an event. Thread-safe.
 */
public final class AuditLog {
  public static final String LOGGER_NAME = "heartwood.audit";

  private static final Logger logger = LoggerFactory.getLogger(LOGGER_NAME);

  /** The limit for each command in a minute. The log has no limit. */
  private static final int MAX_EVENTS = 10;

  private static final int MAX_SETTINGS = 4;
  private static final Pattern PLAIN_VALUE = Pattern.compile("-?\\d{1,19}[a-z]{0,2}|yes|no");

  private final Incidents incidents;

  /** The calls of each command in the current minute. */
  private final Map<String, Integer> counts = new TreeMap<>();

  /** For each connection, the last subject of each polled command, by user and error. */
  private final Map<Caller, Map<String, String>> polled = new WeakHashMap<>();

  private long beginMillis;

  AuditLog(Incidents incidents) {
    this.incidents = incidents;
  }

  /**
   * Whether a call of an audited command needs no line. Tools repeat the commands that copy or
   * erase all data until they are done, so this remembers each connection's first call. A new
   * cluster loads its first users in the name of any client.
   */
  synchronized boolean isRoutine(
      CommandSpec command, Arguments args, Caller caller, @Nullable String error) {
    return switch (command.name()) {
      case "acl|log" -> !args.is(args.count() - 1, "reset");
      case "acl|load" -> args.count() > 2 && args.is(2, "first");
      case "raft|copy", "raft|readlog" -> isRepeated(command, caller, error, "");
      case "raft|erase" ->
          (error == null && args.is(args.count() - 1, "dryrun"))
              || isRepeated(command, caller, error, error == null ? args.text(2) : "");
      default -> false;
    };
  }

  private boolean isRepeated(
      CommandSpec command, Caller caller, @Nullable String error, String subject) {
    Map<String, String> subjects = polled.computeIfAbsent(caller, first -> new HashMap<>());
    return subject.equals(
        subjects.put(command.name() + " " + caller.userNumber() + " " + error, subject));
  }

  /**
   * @param error the first word of the error reply; null if there is none
   */
  static void ran(
      CommandSpec command, Arguments args, Caller caller, @Nullable String error, long revision) {
    if (!logger.isInfoEnabled()) {
      return;
    }
    List<byte[]> shortened = SlowLog.shortened(command, args);
    for (int i = 1; i < shortened.size(); i++) {
      if (isHidden(command, args, i, error != null)) {
        shortened.set(i, "(redacted)".getBytes(StandardCharsets.UTF_8));
      }
    }
    String line = shortened.stream().map(AuditLog::printable).collect(Collectors.joining(" "));
    logger.info(
        "audit command=\"{}\" client={} name=\"{}\" error={} user={} revision={}",
        line,
        caller.address(),
        SlowLog.shortenedName(caller),
        error,
        LogText.printable(caller.user()),
        revision == CommandObserver.NO_REVISION ? null : revision);
  }

  /** No purge could remove a value from a log. A password may follow a mistyped setting. */
  private static boolean isHidden(
      CommandSpec command, Arguments args, int position, boolean hasFailed) {
    return switch (command.name()) {
      case "restore", "restore-asking" -> position == 3;
      case "function|load", "function|restore" ->
          position > 1
              && Stream.of("replace", "append", "flush").noneMatch(word -> args.is(position, word));
      case "config|set" -> position > 1 && hasFailed && !LiveConfig.knows(lower(args, position));
      default -> false;
    };
  }

  /** Adds the event of a command that may have taken effect. Purges have events of their own. */
  synchronized void maybeAddEvent(CommandSpec command, Arguments args, Caller caller) {
    if (!command.isAdministrative() || command.name().equals("timeline|purge")) {
      return;
    }
    tick();
    if (counts.isEmpty()) {
      beginMillis = incidents.nowMillis();
    }
    if (counts.merge(nameOf(command), 1, Integer::sum) <= MAX_EVENTS) {
      String what = command.name().endsWith("|set") ? settingsOf(args) : nameOf(command);
      incidents.add("admin", "ran " + what + " (" + Incidents.describe(caller) + ")");
    }
  }

  private static String settingsOf(Arguments args) {
    StringJoiner text = new StringJoiner(", ", "CONFIG SET ", "");
    for (int i = 2; i + 1 < args.count(); i += 2) {
      String name = lower(args, i);
      if (i > 2 * MAX_SETTINGS || !LiveConfig.knows(name)) {
        return text.add("...").toString();
      }
      String value = lower(args, i + 1);
      boolean isShown = !Secrets.isPrivateSetting(name) && PLAIN_VALUE.matcher(value).matches();
      text.add(isShown ? name + " " + value : name);
    }
    return text.toString();
  }

  synchronized void tick() {
    if (!counts.isEmpty() && incidents.hasEnded(beginMillis)) {
      counts.values().removeIf(count -> count <= MAX_EVENTS);
      counts.forEach(
          (name, count) ->
              incidents.add(
                  "admin",
                  "ran " + name + " " + count + " times in a minute. Its log has each call"));
      counts.clear();
    }
  }

  static String nameOf(CommandSpec command) {
    return command.name().replace('|', ' ').toUpperCase(Locale.ROOT);
  }

  private static String lower(Arguments args, int position) {
    return args.text(position).toLowerCase(Locale.ROOT);
  }

  /** Records an attempt to log in with {@code rescue-password}. */
  public static void rescueLogin(Caller caller, boolean isAccepted) {
    logger.warn("rescue login client={} accepted={}", caller.address(), isAccepted);
  }

  private static String printable(byte[] argument) {
    return LogText.printable(new String(argument, StandardCharsets.UTF_8));
  }
}
