package heartwood.server.command.data.history;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.RevisionCauses;
import heartwood.server.command.Timeline;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.Orphan;
import heartwood.server.keyspace.history.HistoryPurge;
import heartwood.server.keyspace.history.KeyHistory;
import heartwood.server.keyspace.history.StoredNames;
import heartwood.server.keyspace.name.GlobPattern;
import heartwood.server.version.Feature;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * TIMELINE PURGE: removes the history of a key, for example when a person's data must be deleted.
 * TIMELINE KEYS finds such keys.
 */
public final class PurgeCommand {
  private static final Set<String> RENAMES = Set.of("rename", "renamenx", "move");

  private static final int DEFAULT_COUNT = 100;
  private static final int MAX_COUNT = 10_000;
  private static final int ROWS_A_NAME = 4;

  private final CommandTable table;

  private PurgeCommand(CommandTable table) {
    this.table = table;
  }

  public static void register(CommandTable table) {
    table.write("timeline|purge", new PurgeCommand(table)::purge);
    table.read("timeline|keys", PurgeCommand::keys);
  }

  /** TIMELINE KEYS pattern [CURSOR cursor] [COUNT count]: replies like SCAN. */
  private static void keys(Arguments args, Keyspace keyspace, ReplySink reply) {
    GlobPattern pattern = new GlobPattern(args.bytes(2));
    byte[] cursor = {};
    long count = DEFAULT_COUNT;
    for (int i = 3; i < args.count(); i += 2) {
      if (i + 1 < args.count() && args.is(i, "cursor")) {
        cursor = cursorIn(args, i + 1);
      } else if (i + 1 < args.count() && args.is(i, "count")) {
        count = HistoryCommand.requireCount(args, i + 1, MAX_COUNT);
      } else {
        throw Errors.syntax();
      }
    }

    keyspace.budget().willVisit(ROWS_A_NAME * count);
    List<byte[]> keys = new ArrayList<>();
    byte[] next =
        new StoredNames(keyspace)
            .page(
                cursor,
                (int) count,
                key -> {
                  if (pattern.matches(key, keyspace.budget())
                      && keyspace.rights().mayRead(args, key)) {
                    keys.add(key);
                  }
                });
    reply.array(2);
    reply.bulk(next.length == 0 ? "0" : HexFormat.of().formatHex(next));
    reply.array(keys.size());
    keys.forEach(reply::bulk);
  }

  private static byte[] cursorIn(Arguments args, int argument) {
    if (args.is(argument, "0")) {
      return new byte[0];
    } else if (args.length(argument) > 2 * KeyLayout.DIRECTORY_HEAD
        || !args.text(argument).matches("([0-9a-f]{2})+")) {
      throw new CommandException(Errors.INVALID_CURSOR);
    }
    return HexFormat.of().parseHex(args.text(argument));
  }

  /**
   * TIMELINE PURGE key [BEFORE time]: replies in the format of RESOLVE, with the first moment of
   * the key that can still be read. Without a time, this is the revision of the command itself.
   */
  private void purge(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() > 3 && args.is(3, "orphans") && keyspace.has(Feature.PURGED_ORPHANS)) {
      purgeOrphans(args, keyspace, reply);
      return;
    }
    boolean hasTime = args.count() == 5 && args.is(3, "before");
    if (!hasTime && args.count() != 3) {
      throw Errors.syntax();
    }
    byte[] key = args.bytes(2);
    Moments moments = new Moments(keyspace);
    long revision = hasTime ? moments.find(args, 4).revision() : keyspace.context().revision();
    if (!new HistoryPurge(keyspace).purge(key, revision, this::isRename)) {
      throw new CommandException(
          "ERR more than "
              + HistoryPurge.MAX_VERSIONS
              + " versions or "
              + HistoryPurge.MAX_OBJECTS
              + " values: purge the oldest ones first, with BEFORE");
    }
    long first = new KeyHistory(keyspace, key).horizon();
    reply.array(3);
    reply.integer(first);
    reply.integer(keyspace.stampOf(first));
    reply.bulk(Timeline.iso(keyspace.stampOf(first)));
  }

  /** TIMELINE PURGE * ORPHANS [id ...]: the ids are from RAFT ERASE, and may be of any key. */
  private static void purgeOrphans(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (!args.text(2).equals("*") || args.count() - 4 > Orphan.MAX_PAGE) {
      throw Errors.syntax();
    } else if (!keyspace.rights().mayUsePrefixes(args, List.of(new byte[0]), true)) {
      throw new CommandException(keyspace.rights().refuseKey(args.bytes(2)));
    }
    List<Orphan> orphans = new ArrayList<>();
    for (int i = 4; i < args.count(); i++) {
      Orphan orphan = Orphan.parse(args.text(i));
      if (orphan == null) {
        throw new CommandException("ERR invalid id of an orphan");
      }
      orphans.add(orphan);
    }
    orphans.forEach(orphan -> orphan.purge(keyspace));
    reply.simpleString("OK");
  }

  private boolean isRename(int operation) {
    return RENAMES.contains(RevisionCauses.name(operation, table));
  }
}
