package heartwood.engine.command.script;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.ScriptText;
import heartwood.resp.Request;
import java.util.function.Consumer;

/** Finds the scripts that a request sends or names, without running it. Stateless. */
public final class ScriptMentions {
  /** What a command does with a script. */
  public enum Use {
    WRITE,
    READ,
    /** SCRIPT EXISTS, which renews nothing. */
    CHECK
  }

  /** Receives the scripts in the order of their commands. */
  public interface Visitor {
    /**
     * @param eval has the text as argument 1. Valid during the call
     */
    void onText(Request eval, Use use);

    void onSha1(byte[] sha1, Use use);
  }

  private ScriptMentions() {}

  /** A quick check that rules out most commands. */
  public static boolean arePossibleIn(CommandSpec spec) {
    return spec.carried() != null || spec.facts().group().equals("scripting");
  }

  /** Also visits the commands that the request carries. */
  public static void forEach(CommandSpec spec, Request request, Visitor visitor) {
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      carried.forEach(Arguments.from(request), (inner, its, db) -> forEach(inner, its, visitor));
      return;
    }
    Use use = spec.isWrite() ? Use.WRITE : Use.READ;
    switch (spec.name()) {
      case "eval", "eval_ro" -> {
        if (request.length(1) <= CompiledScripts.MAX_TEXT_BYTES) {
          visitor.onText(request, use);
        }
      }
      case "evalsha", "evalsha_ro" -> visitSha1(request, 1, use, visitor);
      case "script|exists" -> {
        for (int i = 2; i < request.count(); i++) {
          visitSha1(request, i, Use.CHECK, visitor);
        }
      }
      default -> {}
    }
  }

  /** Like {@link #forEach}, for a caller that needs only {@link Visitor#onText}. */
  public static void forEachText(CommandSpec spec, Request request, Consumer<Request> action) {
    forEach(
        spec,
        request,
        new Visitor() {
          @Override
          public void onText(Request eval, Use use) {
            action.accept(eval);
          }

          @Override
          public void onSha1(byte[] sha1, Use use) {}
        });
  }

  /** Caches the text of an EVAL that may never reach the state. */
  public static void cacheText(Request eval, RecentScripts recent) {
    byte[] text = Arguments.bytesOf(eval, 1);
    recent.add(new ScriptText(Sha1.of(text, 0, text.length), recent.flushCount(), text));
  }

  /**
   * Lets the node remember the text of an EVAL whose revision is discarded, even if it never ran.
   * Clients such as ioredis send a text only once for each connection.
   */
  public static void keepText(CommandSpec spec, Request request, Keyspace keyspace) {
    forEachText(
        spec,
        request,
        eval -> {
          byte[] text = Arguments.bytesOf(eval, 1);
          keyspace.participants().scripts().onUsed(Sha1.of(text, 0, text.length), text, false);
        });
  }

  private static void visitSha1(Request request, int argument, Use use, Visitor visitor) {
    if (request.length(argument) == Sha1.HEX_DIGITS) {
      byte[] sha1 = Sha1.parse(Arguments.bytesOf(request, argument), 0, Sha1.HEX_DIGITS);
      if (sha1 != null) {
        visitor.onSha1(sha1, use);
      }
    }
  }
}
