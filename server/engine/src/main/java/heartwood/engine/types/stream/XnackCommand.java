package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.List;

/** XNACK, which gives pending entries back to their group, so that any consumer can claim them. */
final class XnackCommand {
  private static final long NOT_GIVEN = -1;

  /** What a release does to the delivery count. */
  private enum Mode {
    /** Lowers the count by one, as if the last delivery had not happened. */
    SILENT,
    FAIL,
    /** Sets the count to its maximum, which marks an entry that no consumer can process. */
    FATAL;

    long apply(long deliveryCount) {
      return switch (this) {
        case SILENT -> Math.max(0, deliveryCount - 1);
        case FAIL -> deliveryCount;
        case FATAL -> Long.MAX_VALUE;
      };
    }
  }

  private XnackCommand() {}

  static void register(CommandTable table) {
    table.write("xnack", XnackCommand::xnack);
  }

  /**
   * XNACK key group SILENT | FAIL | FATAL IDS numids id [id ...] [RETRYCOUNT count] [FORCE]:
   * replies with the number of entries released. FORCE also releases entries that are not pending.
   */
  private static void xnack(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamGroup group = StreamGroupCommands.requireGroupOfKey(args, keyspace);
    Mode mode = args.constant(3, Mode.values());
    if (mode == null) {
      throw new CommandException("ERR mode must be SILENT, FAIL, or FATAL");
    }
    Options options = Options.parse(args);
    long released = 0;
    for (StreamId id : options.ids) {
      PendingEntry pending = group.pending(id);
      if (pending != null || (options.isForced && group.stream().contains(id))) {
        long count = mode.apply(pending == null ? 0 : pending.deliveryCount());
        group.release(
            id, pending, options.deliveryCount == NOT_GIVEN ? count : options.deliveryCount);
        released++;
      }
    }
    group.save();
    reply.integer(released);
  }

  private record Options(List<StreamId> ids, long deliveryCount, boolean isForced) {
    static Options parse(Arguments args) {
      int firstId = 0;
      int idCount = 0;
      long deliveryCount = NOT_GIVEN;
      boolean isForced = false;
      for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
        if (words.tryTake("ids", 1)) {
          idCount =
              StreamIds.takeCount(
                  words,
                  "ERR numids must be a positive integer",
                  "ERR number of IDs doesn't match numids");
          firstId = words.take(idCount);
        } else if (words.tryTake("retrycount", 1)) {
          deliveryCount = words.takeLong();
          Errors.require(deliveryCount >= 0, "ERR Invalid RETRYCOUNT value, must be >= 0");
        } else if (words.tryTake("force")) {
          isForced = true;
        } else {
          throw new CommandException("ERR Unrecognized XNACK option '" + words.takeText() + "'");
        }
      }
      Errors.require(idCount != 0, "ERR syntax error, expected IDS keyword");
      return new Options(
          StreamCommands.requireIds(args, firstId, firstId + idCount), deliveryCount, isForced);
    }
  }
}
