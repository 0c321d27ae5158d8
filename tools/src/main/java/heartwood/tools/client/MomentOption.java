package heartwood.tools.client;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Moment;
import heartwood.tools.console.Failure;

/** Refuses an option's moment that is probably mistyped. Stateless. */
public final class MomentOption {
  private MomentOption() {}

  /** The tool checks this itself, because it may send only the moment's revision. */
  public static void requirePlausible(String option, String moment) {
    try {
      Moment.parsePlausible(moment);
    } catch (CommandException e) {
      throw Failure.failed(option + ": " + e.reply().replaceFirst("^ERR ", ""));
    }
  }

  /** Whether a valid moment is a revision. Only that may name a moment without keys. */
  public static boolean isRevision(String moment) {
    return Moment.parse(moment) instanceof Moment.Revision;
  }

  /** The refusal of a moment at which the cluster held no key. */
  public static Failure withoutKeys(String option, String moment) {
    return Failure.failed(
        option
            + ": the cluster held no key at "
            + moment
            + ". If you do mean an empty cluster, give that moment as a revision.");
  }
}
