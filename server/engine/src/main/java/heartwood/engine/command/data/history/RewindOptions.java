package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import org.jspecify.annotations.Nullable;

/** The options of REWIND MATCH and REWIND DB. Confined to one command. */
final class RewindOptions {
  /** The limit for the value of SPACE. It keeps the sum with a page's size from overflowing. */
  private static final long MAX_SPACE_BYTES = 1L << 60;

  final TimelineCommands.PageOptions page = new TimelineCommands.PageOptions();
  final UndoOptions undo;
  final Moment moment;
  @Nullable Moment until;
  Moment.@Nullable Revision confirmed;
  boolean isDryRun;
  boolean listsKeys;
  boolean listsMissing;
  boolean listsCauses;
  boolean isOnlyRewound;

  /**
   * The value of SPACE: the bytes that the earlier pages add. {@link RewindJob#NONE} without SPACE.
   */
  long earlierBytes = RewindJob.NONE;

  /**
   * @param time the position of the moment, which the options follow
   * @param isSliced false in entries from before cluster version 3, which know fewer options
   */
  RewindOptions(Arguments args, int time, boolean isSliced, Keyspace keyspace, CommandTable table) {
    undo = new UndoOptions(keyspace, table, isSliced);
    moment = Moment.parse(args.text(time));
    page.count = TimelineCommands.MAX_COUNT;
    boolean canMerge = isSliced && keyspace.has(Feature.MERGING_REWIND);
    for (OptionCursor words = new OptionCursor(args, time + 1); words.hasNext(); ) {
      if (words.tryTake("dryrun")) {
        isDryRun = true;
      } else if (words.tryTake("confirm", 1)) {
        confirmed = revision(words.takeText());
      } else if (isSliced && words.tryTake("until", 1)) {
        until = Moment.parse(words.takeText());
      } else if (isSliced && words.tryTake("withkeys")) {
        listsKeys = true;
      } else if (isSliced && keyspace.has(Feature.MISSING_KEYS) && words.tryTake("withmissing")) {
        listsKeys = true;
        listsMissing = true;
      } else if (isSliced && undo.rules.findsCauses() && words.tryTake("withcauses")) {
        listsCauses = true;
      } else if (isSliced && keyspace.has(Feature.UNDO_HOLDS) && words.tryTake("space", 1)) {
        earlierBytes =
            Numbers.requireRange(words.takeLong(), 0, MAX_SPACE_BYTES, Errors.OUT_OF_RANGE);
      } else if (isSliced && keyspace.has(Feature.PATCHES) && words.tryTake("withplan")) {
        undo.asksForPlan = true;
      } else if (isSliced && words.tryTake("onlyrewound")) {
        isOnlyRewound = true;
      } else if (canMerge && words.tryTake("exclude", 1)) {
        page.exclude(words.takeBytes());
      } else if (canMerge && undo.tryTake(words)) {
        listsKeys = true;
      } else {
        page.takeCursorOrCount(words);
      }
    }
    if (listsCauses && undo.isEmpty()) {
      throw new CommandException("ERR WITHCAUSES needs ONCONFLICT, BY or CLIENT");
    }

    if (earlierBytes != RewindJob.NONE && !isDryRun) {
      throw new CommandException("ERR SPACE needs DRYRUN");
    }
    Moments.requireFixed(moment, page.cursor);
    if (until != null) {
      Moments.requireFixed(until, page.cursor);
    }
  }

  private static Moment.Revision revision(String text) {
    return (Moment.Revision) Moment.parse(text.startsWith("@") ? text : "@" + text);
  }
}
