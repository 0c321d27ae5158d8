package heartwood.server.command.data.history;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction.Read;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.InternalCommand;
import heartwood.server.command.Moment;
import heartwood.server.command.Timeline;
import heartwood.server.command.transaction.WatchedKey;
import heartwood.server.keyspace.BelowFloorException;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.Namespaces;
import heartwood.server.keyspace.history.KeyHistory;
import org.jspecify.annotations.Nullable;

/** TIMELINE REVISION, and the query of TIMELINE WATCH. Stateless. */
public final class RevisionCommands {
  /** The cost of a key's history in rows, for each namespace that its database had. */
  private static final int ROWS_A_NAMESPACE = 5;

  private RevisionCommands() {}

  public static void register(CommandTable table) {
    table.read("timeline|revision", RevisionCommands::revision);
    table.register(InternalCommand.WATCH_VERSIONS_SINCE, new Read(RevisionCommands::versionsSince));
  }

  /** TIMELINE REVISION key [key ...]: replies with the revision that wrote each key last, or 0. */
  private static void revision(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      reply.integer(keyspace.find(args.bytes(i)).version());
    }
  }

  /**
   * TIMELINE WATCH time key [key ...]: replies with the version of each key, or with {@link
   * WatchedKey#CHANGED} unless the key is known to be unchanged since the time. EXEC then compares
   * these as after WATCH, so it reads no history.
   */
  private static void versionsSince(Arguments args, Keyspace keyspace, ReplySink reply) {
    Moment moment = Moment.parsePlausible(args.text(2));
    Keyspace then = openIfKept(keyspace, moment);
    long rowsOfKey = then == null ? 0 : ROWS_A_NAMESPACE * namespacesSince(keyspace, then);
    reply.array(args.count() - 3);
    for (int i = 3; i < args.count(); i++) {
      KeyEntry is = keyspace.find(args.bytes(i));
      boolean isUnchanged =
          moment instanceof Moment.Now
              || (moment instanceof Moment.Revision asked && asked.revision() == is.version());
      if (!isUnchanged && then != null) {
        keyspace.budget().willVisit(rowsOfKey);
        isUnchanged = isUnchangedSince(keyspace, is, then);
      }
      reply.integer(isUnchanged ? is.version() : WatchedKey.CHANGED);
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

  private static long namespacesSince(Keyspace keyspace, Keyspace then) {
    int database = keyspace.databases().selected();
    long from = then.context().revision();
    return Namespaces.spans(keyspace.past(), database, from, keyspace.lastRevision()).size();
  }

  /**
   * Equal versions are not enough: a key may have been created and deleted, or swapped with
   * another. Each leaves an event with a value. The sweep of a key that had expired leaves none.
   */
  private static boolean isUnchangedSince(Keyspace keyspace, KeyEntry is, Keyspace then) {
    long revision = then.context().revision();
    KeyHistory history = new KeyHistory(keyspace, is.key);
    boolean[] isWritten = {false};
    try {
      history.requireAskable(revision);
      return then.find(is.key).version() == is.version()
          && history.walk(
              revision + 1,
              keyspace.lastRevision(),
              event -> {
                isWritten[0] = event.type() != null;
                return !isWritten[0];
              })
          && !isWritten[0];
    } catch (BelowFloorException e) {
      return false;
    }
  }
}
