package heartwood.engine.command;

import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.command.spec.KeySpec;
import heartwood.resp.Request;

/**
 * The arguments of {@code REWIND key TO time AS newkey [ONEXPIRED RENEW] [DRYRUN]}. No valid
 * request of another form looks like it, whatever its keys are named. Stateless.
 */
public final class RewindAsForm {
  public static final int KEY = 1;
  public static final int TIME = 3;
  public static final int NEW_KEY = 5;

  /** The word after ONEXPIRED. */
  public static final int ON_EXPIRED = 7;

  private static final KeySpec READ = KeySpec.parse("RO access at " + KEY);
  private static final KeySpec CREATED = KeySpec.parse("OW insert at " + NEW_KEY);

  private RewindAsForm() {}

  public static boolean matches(Request rewind) {
    return (rewind.count() == endOf(rewind) || isDryRun(rewind))
        && AsciiWords.equal(rewind, TIME - 1, "to")
        && AsciiWords.equal(rewind, NEW_KEY - 1, "as");
  }

  public static boolean isDryRun(Request rewind) {
    return rewind.count() == endOf(rewind) + 1 && AsciiWords.equal(rewind, endOf(rewind), "dryrun");
  }

  public static boolean hasOnExpired(Request rewind) {
    return rewind.count() > ON_EXPIRED && AsciiWords.equal(rewind, ON_EXPIRED - 1, "onexpired");
  }

  /** The number of arguments without DRYRUN. */
  private static int endOf(Request rewind) {
    return (hasOnExpired(rewind) ? ON_EXPIRED : NEW_KEY) + 1;
  }

  /** Unlike the other forms, this one only reads its first key. */
  static void addKeys(KeyPositions keys) {
    keys.add(KEY, READ);
    keys.add(NEW_KEY, CREATED);
  }
}
