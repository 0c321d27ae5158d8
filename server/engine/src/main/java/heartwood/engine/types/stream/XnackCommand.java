package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.List;
import java.util.Locale;

/** XNACK, which gives pending entries back to their group, so that any consumer can claim them. */
final class XnackCommand {
  private static final long NOT_GIVEN = -1;

  /** What a release does to the delivery count. */
  private enum Mode {
    /** The last delivery does not count. */
    SILENT,
    FAIL,
    /** Marks an entry that no consumer can process. */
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
    Mode mode = requireMode(args);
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

  private static Mode requireMode(Arguments args) {
    for (Mode each : Mode.values()) {
      if (args.is(3, each.name().toLowerCase(Locale.ROOT))) {
        return each;
      }
    }
    throw new CommandException("ERR mode must be SILENT, FAIL, or FATAL");
  }

  private record Options(List<StreamId> ids, long deliveryCount, boolean isForced) {
    static Options parse(Arguments args) {
      int firstId = 0;
      int idCount = 0;
      long deliveryCount = NOT_GIVEN;
      boolean isForced = false;
      for (int i = 4; i < args.count(); i++) {
        boolean hasNext = i + 1 < args.count();
        if (hasNext && args.is(i, "ids")) {
          idCount =
              StreamIds.requireCount(
                  args,
                  i + 1,
                  "ERR numids must be a positive integer",
                  "ERR number of IDs doesn't match numids");
          firstId = i + 2;
          i += 1 + idCount;
        } else if (hasNext && args.is(i, "retrycount")) {
          deliveryCount = Numbers.requireLong(args, ++i);
          if (deliveryCount < 0) {
            throw new CommandException("ERR Invalid RETRYCOUNT value, must be >= 0");
          }
        } else if (args.is(i, "force")) {
          isForced = true;
        } else {
          throw new CommandException("ERR Unrecognized XNACK option '" + args.text(i) + "'");
        }
      }
      if (idCount == 0) {
        throw new CommandException("ERR syntax error, expected IDS keyword");
      }
      return new Options(
          StreamCommands.requireIds(args, firstId, firstId + idCount), deliveryCount, isForced);
    }
  }
}
