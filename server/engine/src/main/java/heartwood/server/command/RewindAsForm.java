package heartwood.server.command;

import heartwood.resp.Request;
import heartwood.server.command.spec.AsciiWords;
import heartwood.server.command.spec.KeyPositions;
import heartwood.server.command.spec.KeySpec;

/**
 * The arguments of {@code REWIND key TO time AS newkey [DRYRUN]}. No valid request of another form
 * looks like it, whatever its keys are named. Stateless.
 */
public final class RewindAsForm {
  public static final int KEY = 1;
  public static final int TIME = 3;
  public static final int NEW_KEY = 5;

  private static final KeySpec READ = KeySpec.parse("RO access at " + KEY);
  private static final KeySpec CREATED = KeySpec.parse("OW insert at " + NEW_KEY);

  private RewindAsForm() {}

  /** Whether a request of REWIND has this form. */
  public static boolean matches(Request rewind) {
    return (rewind.count() == NEW_KEY + 1 || isDryRun(rewind))
        && AsciiWords.equal(rewind, TIME - 1, "to")
        && AsciiWords.equal(rewind, NEW_KEY - 1, "as");
  }

  public static boolean isDryRun(Request rewind) {
    return rewind.count() == NEW_KEY + 2 && AsciiWords.equal(rewind, NEW_KEY + 1, "dryrun");
  }

  /** Unlike the other forms, this one only reads its first key. */
  static void addKeys(KeyPositions keys) {
    keys.add(KEY, READ);
    keys.add(NEW_KEY, CREATED);
  }
}
