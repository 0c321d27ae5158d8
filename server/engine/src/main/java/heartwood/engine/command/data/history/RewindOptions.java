package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Numbers;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import org.jspecify.annotations.Nullable;

/** The options of REWIND MATCH and REWIND DB. Confined to one command. */
final class RewindOptions {
  /** Sums of sizes up to this cannot overflow. */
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

  /** The number after SPACE, or {@link RewindJob#NONE}. */
  long earlierBytes = RewindJob.NONE;

  /**
   * @param time the position of the moment, which the options follow
   * @param isSliced false in entries from before cluster version 3, which know fewer options
   */
  RewindOptions(Arguments args, int time, boolean isSliced, Keyspace keyspace, CommandTable table) {
    undo = new UndoOptions(keyspace, table);
    moment = Moment.parse(args.text(time));
    page.count = TimelineCommands.MAX_COUNT;
    boolean canMerge = isSliced && keyspace.has(Feature.MERGING_REWIND);
    for (int i = time + 1; i < args.count(); i++) {
      boolean hasNext = i + 1 < args.count();
      if (args.is(i, "dryrun")) {
        isDryRun = true;
      } else if (args.is(i, "confirm") && hasNext) {
        confirmed = revision(args.text(++i));
      } else if (isSliced && args.is(i, "until") && hasNext) {
        until = Moment.parse(args.text(++i));
      } else if (isSliced && args.is(i, "withkeys")) {
        listsKeys = true;
      } else if (isSliced && keyspace.has(Feature.MISSING_KEYS) && args.is(i, "withmissing")) {
        listsKeys = true;
        listsMissing = true;
      } else if (isSliced && undo.rules.findsCauses() && args.is(i, "withcauses")) {
        listsCauses = true;
      } else if (isSliced && keyspace.has(Feature.UNDO_HOLDS) && args.is(i, "space") && hasNext) {
        earlierBytes = Numbers.requireLong(args, ++i);
        if (earlierBytes < 0 || earlierBytes > MAX_SPACE_BYTES) {
          throw new CommandException(Errors.OUT_OF_RANGE);
        }
      } else if (isSliced && args.is(i, "onlyrewound")) {
        isOnlyRewound = true;
      } else if (canMerge && args.is(i, "exclude") && hasNext) {
        page.exclude(args.bytes(++i));
      } else if (canMerge && undo.startsAt(args, i)) {
        listsKeys = true;
        i = undo.take(args, i);
      } else {
        i = page.take(args, i);
        if (i == 0) {
          throw Errors.syntax();
        }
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
