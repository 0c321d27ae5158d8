package heartwood.server.report;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.resp.ByteText;
import java.time.Clock;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * The clients in MONITOR, and the lines that they get. Thread-safe. Without a monitor, a command
 * costs one volatile read.
 *
 * <pre>
 *   1700000000.123456 [0 127.0.0.1:50001] "SET" "key" "value"
 *   1700000000.123470 [0 lua] "GET" "key"
 * </pre>
 */
public final class Monitors {
  /** A client in MONITOR. */
  public interface Monitor {
    /**
     * Sends a line, or disconnects the client if too much is unread. Any thread; never waits.
     *
     * @param maxUnreadBytes this client's share of the memory for unread lines
     */
    void show(String line, long maxUnreadBytes);
  }

  /** The most bytes of arguments in a line, so that a large value does not hold up its thread. */
  static final int MAX_SHOWN_BYTES = 64 << 10;

  /** The memory for the unread lines of all monitors together. */
  private static final long MAX_UNREAD_BYTES = Runtime.getRuntime().maxMemory() / 64;

  private final Clock clock;
  private final Set<Monitor> monitors = new CopyOnWriteArraySet<>();

  Monitors(Clock clock) {
    this.clock = clock;
  }

  public void add(Monitor monitor) {
    monitors.add(monitor);
  }

  /** Returns false if the client was no monitor. */
  public boolean remove(Monitor monitor) {
    return monitors.remove(monitor);
  }

  boolean isAny() {
    return !monitors.isEmpty();
  }

  /**
   * Shows a command. As in Redis, administrative commands are never shown.
   *
   * @param source the client's address, or {@code lua}
   */
  void show(CommandSpec spec, Arguments args, int database, String source) {
    // Redis flags EVAL with skip_monitor because it shows a script before its calls.
    boolean isSkipped = spec.has(CommandFlag.SKIP_MONITOR) && !spec.has(CommandTrait.RUNS_SCRIPT);
    if (isSkipped || spec.has(CommandFlag.ADMIN)) {
      return;
    }
    Instant now = clock.instant();
    StringBuilder line = new StringBuilder(128).append(now.getEpochSecond()).append('.');
    line.append(Integer.toString(1_000_000 + now.getNano() / 1000), 1, 7);
    line.append(" [").append(database).append(' ').append(source).append(']');
    // Of the internal commands, only those for WATCH have their client's arguments.
    boolean isAsSent =
        spec.carried() == null
            || spec.id() == InternalCommand.WATCH_VERSIONS.id()
            || spec.id() == InternalCommand.WATCH_VERSIONS_SINCE.id();
    appendArguments(spec, isAsSent ? args : Arguments.of(spec.name()), line);
    String text = line.toString();
    long share = MAX_UNREAD_BYTES / Math.max(1, monitors.size());
    monitors.forEach(monitor -> monitor.show(text, share));
  }

  private static void appendArguments(CommandSpec spec, Arguments args, StringBuilder line) {
    int room = MAX_SHOWN_BYTES;
    for (int i = 0; i < args.count(); i++) {
      if (room <= 0) {
        line.append(" \"... (").append(args.count() - i).append(" more arguments)\"");
        return;
      }
      int shown = Math.min(room, args.length(i));
      room -= shown + 1; // Empty arguments count too.
      line.append(" \"");
      if (Secrets.isSecret(spec, args, i)) {
        line.append("(redacted)");
      } else {
        line.append(ByteText.QUOTED.of(args.array(), args.offset(i), shown));
        if (shown < args.length(i)) {
          line.append("... (").append(args.length(i) - shown).append(" more bytes)");
        }
      }
      line.append('"');
    }
  }
}
