package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.HistoryPurge;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.StoredNames;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.keyspace.usage.Orphan;
import heartwood.engine.keyspace.usage.UsageScan;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import heartwood.storage.Store;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * TIMELINE PURGE: removes the history of a key, for example when a person's data must be deleted.
 * TIMELINE KEYS and TIMELINE USAGE find such keys.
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
    table.read("timeline|usage", PurgeCommand::usage);
  }

  /** TIMELINE KEYS pattern [CURSOR cursor] [COUNT count]: replies like SCAN. */
  private static void keys(Arguments args, Keyspace keyspace, ReplySink reply) {
    Page page = new Page(args, keyspace, DEFAULT_COUNT, 1, KeyLayout.DIRECTORY_HEAD);
    keyspace.budget().willVisit(ROWS_A_NAME * page.count);
    List<byte[]> keys = new ArrayList<>();
    PageNames names = new PageNames(keyspace);
    byte[] next =
        new StoredNames(keyspace)
            .page(
                page.cursor,
                (int) page.count,
                key -> {
                  if (page.isWanted.test(key)) {
                    keys.add(key);
                    names.add(key);
                  }
                },
                names::isFull);
    beginPage(next, keys.size(), reply);
    keys.forEach(reply::bulk);
  }

  /** TIMELINE USAGE pattern [CURSOR cursor] [COUNT count]: replies with a cursor and groups. */
  private static void usage(Arguments args, Keyspace keyspace, ReplySink reply) {
    int minBytes = UsageScan.MIN_CURSOR_BYTES;
    Page page = new Page(args, keyspace, MAX_COUNT, minBytes, minBytes + Store.MAX_KEY_BYTES);
    keyspace.budget().willVisit(MAX_COUNT); // So every page runs on a reader thread.
    PrefixGroups prefixes = new PrefixGroups();
    byte[] next =
        new UsageScan(keyspace, page.isWanted, prefixes::add).page(page.cursor, page.count);
    List<UsageScan.Usage> groups = prefixes.finish();
    beginPage(next, groups.size(), reply);
    for (UsageScan.Usage group : groups) {
      reply.array(6);
      reply.bulk(group.name);
      reply.integer(group.keyCount);
      reply.integer(group.bytes);
      reply.integer(group.deletedCount);
      reply.integer(group.historyBytes);
      reply.integer(group.kind.code);
    }
  }

  private static void beginPage(byte[] next, int count, ReplySink reply) {
    reply.array(2);
    reply.bulk(next.length == 0 ? "0" : HexFormat.of().formatHex(next));
    reply.array(count);
  }

  /** The arguments of KEYS and USAGE. */
  private static final class Page {
    final Predicate<byte[]> isWanted;
    byte[] cursor = {};
    long count;

    Page(
        Arguments args,
        Keyspace keyspace,
        int defaultCount,
        int minCursorBytes,
        int maxCursorBytes) {
      GlobPattern pattern = new GlobPattern(args.bytes(2));
      isWanted =
          key -> pattern.matches(key, keyspace.budget()) && keyspace.rights().mayRead(args, key);
      count = defaultCount;
      for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
        if (words.tryTake("cursor", 1)) {
          cursor = cursorIn(args, words.take(), minCursorBytes, maxCursorBytes);
        } else if (words.tryTake("count", 1)) {
          count = HistoryCommand.takeCount(words, MAX_COUNT);
        } else {
          throw Errors.syntax();
        }
      }
    }
  }

  private static byte[] cursorIn(Arguments args, int argument, int minBytes, int maxBytes) {
    if (args.is(argument, "0")) {
      return new byte[0];
    } else if (args.length(argument) < 2 * minBytes
        || args.length(argument) > 2 * maxBytes
        || !args.text(argument).matches("([0-9a-f]{2})++")) {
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
    reply.integer(keyspace.history().stampOf(first));
    reply.bulk(Timeline.iso(keyspace.history().stampOf(first)));
  }

  /**
   * TIMELINE PURGE * ORPHANS [id ...]: purges the orphans that RAFT ERASE has listed. They may
   * belong to any key, so the caller needs the right to read and write all keys.
   */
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
