package heartwood.engine.command;

import heartwood.resp.Request;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a write whose moment is mistyped, before it is logged: see {@link Moment#parsePlausible}.
 * The commands themselves must not check that, because old entries apply as they did. Stateless.
 */
public final class MomentCheck {
  /** A moment that a user has left unquoted has at most so many words: "1 hour 30 minutes ago". */
  private static final int MAX_WORDS = 5;

  private MomentCheck() {}

  /** The error for a request with a valid number of arguments, or null. */
  public static @Nullable String refusal(CommandSpec spec, Request request) {
    try {
      switch (spec.name()) {
        case "rewind" -> checkRewind(Arguments.from(request));
        case "timeline|pin" -> check(Arguments.from(request), 3);
        case "timeline|purge" -> checkPurge(Arguments.from(request));
        default -> {}
      }
      return null;
    } catch (CommandException e) {
      return e.reply();
    }
  }

  private static void checkPurge(Arguments args) {
    if (args.count() > 4 && !args.is(3, "orphans")) {
      check(args, 4);
    }
  }

  /** Keys may be named TO or UNTIL, so the moments are found as the command finds them. */
  private static void checkRewind(Arguments args) {
    if (RewindAsForm.matches(args)) {
      if (!args.text(RewindAsForm.TIME).startsWith("~")) {
        check(args, RewindAsForm.TIME);
      }
      return;
    }
    boolean isMatch = args.count() >= 5 && args.is(1, "match") && args.is(3, "to");
    if (isMatch || (args.is(1, "db") && args.is(2, "to"))) {
      int time = isMatch ? 4 : 3;
      check(args, time);
      for (int i = time + 1; i < args.count(); i++) {
        if (args.is(i, "until")) {
          check(args, i + 1);
        } else if (SlicedRewind.isDamageOption(args, i) || args.is(i, "exclude")) {
          i++; // A user or a pattern may be named UNTIL too.
        }
      }
      return;
    }
    int end =
        SlicedRewind.lastMomentOf(args, word -> SlicedRewind.isDamageOption(args, word), true);
    int time = args.is(end - 1, "until") ? end - 2 : end;
    if (time > 2 && args.is(time - 1, "to")) {
      if (!args.text(time).startsWith("~")) {
        check(args, time);
      }
      if (time != end) {
        check(args, end);
      }
      return;
    }
    for (int i = Math.max(2, end - MAX_WORDS); i < end; i++) {
      if (args.is(i, "to") || args.is(i, "until")) {
        check(args, i + 1); // The syntax is wrong, perhaps because this moment has several words.
      }
    }
  }

  private static void check(Arguments args, int argument) {
    if (argument >= args.count()) {
      return;
    }
    try {
      Moment.parsePlausible(args.text(argument));
    } catch (CommandException e) {
      for (int end = Math.min(args.count(), argument + MAX_WORDS); end > argument + 1; end--) {
        StringJoiner words = new StringJoiner(" ");
        for (int i = argument; i < end; i++) {
          words.add(args.text(i));
        }
        if (MomentHints.of(words.toString()) != null) {
          Moment.parse(words.toString()); // Throws the hint for all these words.
        }
      }
      throw e;
    }
  }
}
