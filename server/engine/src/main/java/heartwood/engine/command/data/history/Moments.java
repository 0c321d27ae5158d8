package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;

/**
 * Finds the moments that a command names. Relative times are counted from the stamp of the
 * command's entry. Confined to the thread of its keyspace, valid within one command.
 */
final class Moments {

  private final Keyspace keyspace;
  private final Timeline timeline;

  /**
   * @throws CommandException if the command runs in a view of the past
   */
  Moments(Keyspace keyspace) {
    Errors.require(keyspace.history().hasPast(), "ERR this command cannot run in the past");
    this.keyspace = keyspace;
    this.timeline = new Timeline(keyspace);
  }

  /**
   * Finds the revision of a moment. If the moment is later than the command's timestamp but not in
   * the future, the command waits for the next entry.
   */
  Timeline.Point find(Moment asked) {
    Moment moment = inLogTime(asked);
    boolean isAgo = moment instanceof Moment.Ago;
    long nowMillis = isAgo ? keyspace.clock().nowMillis() : keyspace.context().clockMillis();
    if (moment instanceof Moment.Time time && !timeline.isClosed(time.millis())) {
      keyspace.clock().dependOn(Math.max(time.millis(), time.millis() + 1));
    } else if (moment instanceof Moment.Ago ago && !timeline.isClosed(nowMillis - ago.millis())) {
      keyspace.clock().dependOn(nowMillis);
    }
    return timeline.find(moment, nowMillis);
  }

  /**
   * Parses a moment. Before {@link Feature#MOMENT_HINTS} the error has no hint. A script can store
   * an error's text, so older entries must replay with the older text.
   */
  Moment parse(String text) {
    return keyspace.has(Feature.MOMENT_HINTS) ? Moment.parse(text) : Moment.parseWithoutHints(text);
  }

  Timeline.Point find(Arguments args, int argument) {
    return find(parse(args.text(argument)));
  }

  /** Finds the first revision that is not before a moment. */
  long findFirst(Arguments args, int argument) {
    Moment moment = inLogTime(parse(args.text(argument)));
    if (moment instanceof Moment.Ago ago) {
      moment = new Moment.Time(keyspace.clock().nowMillis() - ago.millis());
    }
    if (!(moment instanceof Moment.Time time)) {
      return find(moment).revision();
    }
    long horizon = keyspace.history().past().horizon();
    long before = keyspace.history().past().revisionAt(time.millis() - 1);
    if (before < horizon) {
      find(moment); // Throws COMPACTED if the moment is before the horizon.
      return horizon;
    } else if (keyspace.clock().offset().isSkipped(time.millis() - 1)) {
      return before + 1; // It is log time already, and find would add the offset to it.
    }
    return find(new Moment.Time(time.millis() - 1)).revision() + 1;
  }

  /** Whether a moment is older than the oldest revision that history still keeps. */
  boolean isBeforeHorizon(Moment given) {
    Moment moment = inLogTime(given);
    long horizon = keyspace.history().past().horizon();
    if (moment instanceof Moment.Ago ago) {
      return keyspace.history().past().revisionAt(keyspace.clock().nowMillis() - ago.millis())
          < horizon;
    } else if (moment instanceof Moment.Time time) {
      return keyspace.history().past().revisionAt(time.millis()) < horizon;
    }
    return moment instanceof Moment.Revision asked
        && !asked.isForeign(keyspace.history().incarnation())
        && asked.revision() < horizon;
  }

  private Moment inLogTime(Moment moment) {
    return timeline.inLogTime(
        moment, moment instanceof Moment.Ago ? keyspace.clock().nowMillis() : 0);
  }

  /** The keyspace at a moment. For the present, this is the command's own keyspace. */
  Keyspace open(Moment moment, Timeline.Point point) {
    return moment instanceof Moment.Now
        ? keyspace
        : keyspace.at(point.revision(), point.stampMillis());
  }

  /** Refuses a relative time for a later page, because all pages must read the same moment. */
  static void requireFixed(Moment moment, long cursor) {
    if (cursor != 0 && (moment instanceof Moment.Now || moment instanceof Moment.Ago)) {
      throw new CommandException(
          "ASOF a cursor belongs to one moment: give it as @revision, which TIMELINE RESOLVE"
              + " shows");
    }
  }
}
