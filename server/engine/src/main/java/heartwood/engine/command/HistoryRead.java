package heartwood.engine.command;

import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A read command and the moment that it reads, from AT or from a frozen connection. Without a
 * command, only the revision of the moment is wanted. Valid as long as its request.
 *
 * @param waitMillis the longest wait until the node reaches the moment; {@link #USUAL_WAIT} for the
 *     configured time
 * @param withRevision whether the reply is {@code [revision, milliseconds, reply of the command]}
 * @param spec the command, or AT itself if there is none
 * @param request the command's request, or the whole request if there is no command
 */
public record HistoryRead(
    Moment moment, long waitMillis, boolean withRevision, CommandSpec spec, Request request) {
  public static final long USUAL_WAIT = -1;

  private static final int MAX_MOMENT_BYTES = 1024;
  private static final int MOMENT = 1;

  /**
   * Reads {@code AT time [WITHREV] command [arg ...]}, or {@code AT time WITHREV}, or {@code
   * TIMELINE WAIT revision [milliseconds]}.
   *
   * @throws CommandException when the time or the command is invalid, or the command cannot read
   *     the past
   */
  public static HistoryRead parse(CommandTable table, CommandSpec at, Request request) {
    return at == table.at() ? parseAt(table, at, request) : parseWait(at, request);
  }

  /**
   * Reads {@code TIMELINE WAIT revision [milliseconds]}: a moment and a timeout, without a command.
   */
  private static HistoryRead parseWait(CommandSpec spec, Request request) {
    Moment moment = Moment.parse(text(request, 2));
    if (!(moment instanceof Moment.Revision) || request.count() > 4) {
      throw new CommandException(
          "ERR TIMELINE WAIT expects a revision, such as @123, and optionally milliseconds");
    }
    long waitMillis = USUAL_WAIT;
    if (request.count() == 4) {
      try {
        waitMillis = Long.parseLong(text(request, 3));
      } catch (NumberFormatException e) {
        throw new CommandException("ERR timeout is not an integer or out of range");
      }
      Errors.require(waitMillis >= 0, "ERR timeout is negative");
    }
    return new HistoryRead(
        moment, waitMillis == 0 ? Long.MAX_VALUE : waitMillis, true, spec, request);
  }

  private static HistoryRead parseAt(CommandTable table, CommandSpec at, Request request) {
    Moment moment = Moment.parse(text(request, MOMENT));
    int from = innerAt(request);
    if (from == request.count()) {
      return new HistoryRead(moment, USUAL_WAIT, true, at, request);
    }
    Request inner = new RequestTail(request, from);
    CommandSpec spec = table.lookup(inner);
    if (spec == null) {
      throw new CommandException(table.unknown(inner));
    }
    if (!spec.accepts(inner.count())) {
      throw new CommandException(spec.wrongArgumentCount());
    }
    return of(moment, from > MOMENT + 1, spec, inner);
  }

  /**
   * Creates the read for a command of a frozen connection.
   *
   * @throws CommandException when the command cannot read the past
   */
  public static HistoryRead of(Moment moment, CommandSpec spec, Request request) {
    return of(moment, false, spec, request);
  }

  private static HistoryRead of(
      Moment moment, boolean withRevision, CommandSpec spec, Request request) {
    if (!spec.hasPast()) {
      String name = spec.name().toUpperCase(Locale.ROOT).replace('|', ' ');
      throw new CommandException("ERR '" + name + "' cannot read the past");
    }
    return new HistoryRead(moment, USUAL_WAIT, withRevision, spec, request);
  }

  /** Creates a read that only finds the revision of a moment. */
  public static HistoryRead ofMoment(Moment moment, CommandSpec at) {
    return new HistoryRead(moment, USUAL_WAIT, true, at, Arguments.of("at", "now", "withrev"));
  }

  /** Whether there is a command, not just a moment. */
  public boolean hasCommand() {
    return spec.isRead();
  }

  /**
   * Whether the command continues from a cursor. Then it must read the same moment as for the first
   * page.
   */
  public static boolean goesOn(CommandSpec spec, Request request) {
    int cursor = spec.cursorArgument();
    return cursor > 0 && !AsciiWords.equal(request, cursor, "0");
  }

  /**
   * The request for another node, or for MONITOR. A time is normally absolute, because another
   * node's clock may differ. A relative time leaves it to that node's clock.
   */
  public Request asRequest(Moment at) {
    String text;
    if (at instanceof Moment.Now) {
      text = "now";
    } else if (at instanceof Moment.Time time) {
      boolean isBare = time.millis() >= Moment.LEAST_BARE_MILLIS;
      text = isBare ? Long.toString(time.millis()) : Timeline.iso(time.millis());
    } else if (at instanceof Moment.Ago ago) {
      text = "-" + ago.millis() + "ms";
    } else if (at instanceof Moment.Pin pin) {
      text = "#" + pin.name();
    } else if (at instanceof Moment.Revision asked) {
      text = "@" + asked.revision();
    } else {
      text = "@" + ((Moment.Resolved) at).revision();
    }
    int head = withRevision ? 3 : 2;
    byte[][] words = new byte[head + (hasCommand() ? request.count() : 0)][];
    words[0] = RedisText.ascii("at");
    words[1] = text.getBytes(StandardCharsets.UTF_8);
    if (withRevision) {
      words[2] = RedisText.ascii("withrev");
    }
    for (int i = head; i < words.length; i++) {
      words[i] = Arguments.bytesOf(request, i - head);
    }
    return Arguments.of(words);
  }

  static boolean findKeys(CommandTable table, Request request, KeyPositions keys) {
    int from = innerAt(request);
    if (from == request.count()) {
      return true;
    }
    Request inner = new RequestTail(request, from);
    CommandSpec spec = table.lookup(inner);
    if (spec == null || !spec.hasPast() || !spec.accepts(inner.count())) {
      return false;
    }
    boolean isValid = spec.findKeys(inner, keys);
    keys.shift(from);
    return isValid;
  }

  private static int innerAt(Request request) {
    return AsciiWords.equal(request, MOMENT + 1, "withrev") ? MOMENT + 2 : MOMENT + 1;
  }

  private static String text(Request request, int argument) {
    Errors.require(
        request.length(argument) <= MAX_MOMENT_BYTES, "ERR invalid time: it is too long");
    return new String(Arguments.bytesOf(request, argument), StandardCharsets.UTF_8);
  }
}
