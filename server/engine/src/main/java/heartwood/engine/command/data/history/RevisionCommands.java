package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.KeyWatch;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import org.jspecify.annotations.Nullable;

/** TIMELINE REVISION, and the query of TIMELINE WATCH. Stateless. */
public final class RevisionCommands {

  private RevisionCommands() {}

  public static void register(CommandTable table) {
    table.read("timeline|revision", RevisionCommands::revision);
    table.register(InternalCommand.WATCH_VERSIONS_SINCE, new Read(RevisionCommands::versionsSince));
  }

  /** TIMELINE REVISION key [key ...]: replies with the revision that wrote each key last, or 0. */
  private static void revision(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      reply.integer(new KeyWatch(keyspace, args.bytes(i)).revision());
    }
  }

  /**
   * TIMELINE WATCH time key [key ...]: replies with the mark of each key, or with {@link
   * KeyWatch#CHANGED} unless the key is known to be unchanged since the time. EXEC then compares
   * these as after WATCH.
   */
  private static void versionsSince(Arguments args, Keyspace keyspace, ReplySink reply) {
    Moment moment = Moment.parsePlausible(args.text(2));
    Keyspace then = openIfKept(keyspace, moment);
    reply.array(args.count() - 3);
    for (int i = 3; i < args.count(); i++) {
      KeyWatch is = new KeyWatch(keyspace, args.bytes(i));
      boolean isUnchanged =
          moment instanceof Moment.Now
              || (moment instanceof Moment.Revision asked && asked.revision() == is.state())
              || (then != null && isUnchangedSince(is, then, args.bytes(i)));
      reply.integer(isUnchanged ? is.mark() : KeyWatch.CHANGED);
    }
  }

  private static @Nullable Keyspace openIfKept(Keyspace keyspace, Moment moment) {
    try {
      Timeline.Point point = new Moments(keyspace).find(moment);
      return keyspace.at(point.revision(), point.stampMillis());
    } catch (CommandException e) {
      if (e.reply().startsWith("COMPACTED ")) {
        return null;
      }
      throw e;
    }
  }

  /**
   * Whether a key has not been written since a moment. Comparing its two states is not enough,
   * because it may have been created and deleted in between.
   */
  private static boolean isUnchangedSince(KeyWatch is, Keyspace then, byte[] key) {
    try {
      return new KeyWatch(then, key).state() == is.state()
          && is.isUnwrittenSince(then.context().revision());
    } catch (BelowFloorException e) {
      return false;
    }
  }
}
