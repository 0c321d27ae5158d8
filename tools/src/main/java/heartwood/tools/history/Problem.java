package heartwood.tools.history;

import heartwood.server.history.rewind.Cause;
import java.util.Locale;

/**
 * Why a key is possibly wrong after an undo. The verdict lists the problems in this order, and each
 * text leads to the command that {@link Remedies} has for it.
 */
enum Problem {
  KEPT("Clients have written other parts since, so the whole key stays. To merge:"),
  INCREMENTED("Clients have added to a wrong number. To subtract the selected writes:"),
  QUEUE("Clients have pushed to a deleted list. To give it its old elements back:"),
  UNSELECTED(
      "Clients have written these since, and nothing says which earlier writes were wrong."
          + " To choose them:"),
  COMMANDS("A transaction or script also ran other commands on these. To choose a field:"),
  EXPIRED(
      "The old values have expired, and reviving a lock or a token can do harm. To delete the keys,"
          + " or to renew them, as for sessions:"),
  NOT_RENEWED(
      "History does not prove that these have existed ever since, so their sessions may have"
          + " ended. To delete them:"),
  BLOCKED("An earlier undo is in the way. To get past it:"),
  ENTANGLED(
      "An earlier undo took other writes. To go back before both, and DROP the key's good writes"
          + " since:"),
  GROUP("A consumer group has passed the restored entries. To deliver them after the undo:"),
  IDS(
      "The deleted list held ids that are in use again, so leave its queue out with --exclude."
          + " To get the old jobs:"),
  IN_FLIGHT("The deleted list held jobs that workers may have finished. To copy it for a check:"),
  MOVE("These hold moved data whose source does not come back. To inspect one:"),
  EXISTENCE("An undo of parts would have to create or delete these. To inspect one:"),
  AMENDED("Later writes have built on the selected ones. To inspect one:"),
  DOUBT("A later write may depend on a selected one. To inspect one:"),
  TRIMMED("history-max-versions-per-key has trimmed their history. A backup may have them:"),
  PURGED("Their history was purged. A backup may have them:"),
  EXCLUDED("They have no history, by history-exclude-pattern. A backup may have them:"),
  FORMER_CACHE("They have no history, because they were cache keys. A backup may have them:");

  final String text;

  Problem(String text) {
    this.text = text;
  }

  /** The problem of a conflict that no other choice repairs. */
  static Problem of(Cause cause) {
    return switch (cause) {
      case NONE, DOUBT -> DOUBT;
      case OVERWRITTEN, INCREMENTED, AMENDED -> AMENDED;
      case MOVE -> MOVE;
      case COMMANDS -> COMMANDS;
      case EXISTENCE -> EXISTENCE;
      case IDS -> IDS;
    };
  }

  /** Its name in the verdict, in --list, and in the file of conflicts. */
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
