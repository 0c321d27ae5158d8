package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.feed.FeedRequest;
import heartwood.engine.history.ChangeId;

/** Reads the arguments of an XREAD or XRANGE of the change feed. Stateless. */
public final class FeedArguments {
  private FeedArguments() {}

  /**
   * @throws CommandException if the arguments are wrong
   */
  public static FeedRequest parse(Arguments args) {
    if (args.is(0, "xrange")) {
      return new FeedRequest(
          changeId(StreamIds.requireStart(args, 2)).before(),
          changeId(StreamIds.requireEnd(args, 3)),
          StreamCommands.requireRangeCount(args));
    }
    StreamRequest request = StreamRequest.parse(args, true);
    int id = request.id(0);
    Errors.require(
        !args.is(id, "+") && !args.is(id, ">"), "ERR the change feed is read after an id, 0 or $");
    ChangeId after = args.is(id, "$") ? null : changeId(StreamIds.require(args, id));
    return new FeedRequest(after, null, request.count());
  }

  /**
   * Converts a stream id, whose parts are unsigned. A part above the signed range becomes {@link
   * Long#MAX_VALUE}, which no change exceeds.
   */
  private static ChangeId changeId(StreamId id) {
    return new ChangeId(
        id.millis() < 0 ? Long.MAX_VALUE : id.millis(),
        id.sequence() < 0 ? Long.MAX_VALUE : id.sequence());
  }
}
