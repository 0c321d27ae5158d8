package heartwood.engine.command.data.history;

import static heartwood.engine.command.ReplyParts.field;
import static heartwood.engine.command.ReplyParts.fieldOrNull;
import static heartwood.engine.command.ReplyParts.textOrNull;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffCursor;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.RevisionDiff;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** TIMELINE SHOW: what a revision changed, with old and new values. */
public final class ShowCommand {
  private static final int PAGE_CHANGES = 1000;

  private ShowCommand() {}

  public static void register(CommandTable table) {
    table.read("timeline|show", (args, keyspace, reply) -> show(args, keyspace, table, reply));
  }

  private record Options(String cursor, byte @Nullable [] key, boolean hasSender) {
    static Options of(Arguments args, Keyspace keyspace) {
      String cursor = DiffCursor.NONE;
      byte[] key = null;
      boolean hasSender = false;
      for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
        if (words.tryTake("cursor", 1)) {
          cursor = words.takeText();
        } else if (words.tryTake("key", 1)) {
          key = words.takeBytes();
        } else if (keyspace.has(Feature.SENDERS) && words.tryTake("withconnection")) {
          hasSender = true;
        } else {
          throw Errors.syntax();
        }
      }
      return new Options(cursor, key, hasSender);
    }
  }

  /** TIMELINE SHOW time [KEY key] [CURSOR cursor] [WITHCONNECTION] */
  private static void show(Arguments args, Keyspace keyspace, CommandTable table, ReplySink reply) {
    Options options = Options.of(args, keyspace);
    long revision = requireRevision(args, options, keyspace);
    DiffCursor cursor = DiffCursor.tryDecode(options.cursor, revision);
    if (cursor == null) {
      throw new CommandException(Errors.INVALID_CURSOR);
    }
    DiffPage page =
        new DiffPage(
            PAGE_CHANGES,
            DiffPage.MAX_VALUE_BYTES,
            cursor.positions(),
            work -> keyspace.budget().requireShort(work / DiffPage.ROW_WORK));
    int selected = keyspace.databases().selected();
    RevisionDiff.Filter filter =
        (database, key) ->
            (options.key == null || (database == selected && Arrays.equals(key, options.key)))
                && keyspace.rights().mayRead(args, key);
    RevisionDiff diff = new RevisionDiff(keyspace, revision, filter, page);
    DiffCursor next = diff.collect(cursor, options.key);

    Author author = diff.author();
    reply.map(options.hasSender ? 8 : 6);
    field(reply, "revision", revision);
    field(reply, "time", keyspace.history().stampOf(revision));
    fieldOrNull(reply, "user", author == null ? null : author.user().getBytes(UTF_8));
    fieldOrNull(
        reply,
        "client",
        author == null || author.client() == null ? null : RedisText.ascii(author.client()));
    if (options.hasSender) {
      reply.bulk("address");
      textOrNull(reply, keyspace.rights().shown(diff.sender()).address());
      reply.bulk("connection");
      textOrNull(reply, SenderText.connectionOf(diff.sender()));
    }
    field(reply, "cursor", next == null ? DiffCursor.NONE : next.encode(revision));
    reply.bulk("keys");
    reply.array(diff.items().size());
    diff.items().forEach(each -> replyItem(each, table, reply));
  }

  private static long requireRevision(Arguments args, Options options, Keyspace keyspace) {
    Moments moments = new Moments(keyspace);
    Moment moment = moments.parse(args.text(2));
    Moments.requireFixed(moment, options.cursor.equals(DiffCursor.NONE) ? 0 : 1);
    long revision = moments.find(moment).revision();
    if (revision <= keyspace.history().past().horizon()) {
      throw new CommandException(
          "COMPACTED the history begins at @" + revision + ", so it lacks the values before it");
    }
    return revision;
  }

  private static void replyItem(RevisionDiff.Item item, CommandTable table, ReplySink reply) {
    reply.map(7);
    field(reply, "db", item.database());
    fieldOrNull(reply, "key", item.key());
    field(reply, "event", item.event());
    fieldOrNull(
        reply, "type", item.type() == null ? null : RedisText.ascii(item.type().redisName()));
    field(reply, "command", RevisionCauses.name(item.operation(), table));
    fieldOrNull(
        reply, "unknown", item.unknown() == null ? null : RedisText.ascii(item.unknown().word()));
    reply.bulk("changes");
    reply(item.changes(), reply);
  }

  /** Replies with an array that has a map for each change. */
  public static void reply(List<Change> changes, ReplySink reply) {
    reply.array(changes.size());
    for (Change change : changes) {
      Map<String, byte[]> fields = change.fields();
      reply.map(fields.size());
      fields.forEach((name, value) -> fieldOrNull(reply, name, value));
    }
  }
}
