package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.history.PurgedSlots;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.aggregate.Aggregation;
import heartwood.engine.search.aggregate.Datum;
import heartwood.engine.search.find.Search;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.query.ParsedQuery;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** FT.AGGREGATE and FT.CURSOR. Stateless. */
final class AggregateCommand implements CursorCommand {
  private static final int QUERY = 2;

  private AggregateCommand() {}

  static void register(CommandTable table) {
    table.read("ft.aggregate", new AggregateCommand());
    table.read("ft.cursor|read", (CursorCommand) AggregateCommand::read);
    table.read("ft.cursor|del", (CursorCommand) AggregateCommand::delete);
  }

  @Override
  public boolean mayUseCursor(Request request) {
    return IntStream.range(QUERY + 1, request.count())
        .anyMatch(i -> AsciiWords.equal(request, i, "withcursor"));
  }

  /** FT.AGGREGATE index query [option | step ...]: replies with a total, and the rows. */
  @Override
  public void run(Arguments args, Keyspace keyspace, @Nullable Cursors cursors, ReplySink reply) {
    Index index = IndexAccess.readable(args, keyspace);
    Search search = new Search(keyspace, index);
    QueryOptions options = new QueryOptions(keyspace, search.meter());
    Aggregation aggregation = new Aggregation(search, keyspace.random());
    Cursors used = null;
    int pageRows = Cursors.DEFAULT_PAGE_ROWS;
    int maxIdleMillis = Cursors.MAX_IDLE_MILLIS;
    for (OptionCursor words = new OptionCursor(args, QUERY + 1); words.hasNext(); ) {
      if (keyspace.has(Feature.SEARCH_OPTIONS) && words.tryTake("withcursor")) {
        used = CursorCommand.require(cursors, keyspace);
      } else if (used != null && words.tryTake("count")) {
        pageRows = positive(words);
      } else if (used != null && words.tryTake("maxidle")) {
        maxIdleMillis = positive(words);
      } else if (!options.tryTake(words)) {
        aggregation.takeStep(words);
      }
    }
    ParsedQuery query = options.parser(index.definition()).parse(args.bytes(QUERY));
    Aggregation.Result result =
        aggregation.run(index.definition(), query, options.scorer(), options.showsArrays());
    if (used == null) {
      write(result.total(), result.rows(), reply);
    } else {
      write(
          used.open(ownerOf(index, keyspace), result, pageRows, maxIdleMillis, keyspace.random()),
          reply);
    }
  }

  private static int positive(OptionCursor words) {
    int number = QueryOptions.number(words);
    Errors.require(number > 0, "Bad arguments for " + words.keyword() + ": Expected at least 1");
    return number;
  }

  /** FT.CURSOR READ index id [COUNT rows]: replies with a page, and the id or 0. */
  private static void read(
      Arguments args, Keyspace keyspace, @Nullable Cursors cursors, ReplySink reply) {
    OptionCursor words = new OptionCursor(args, 4);
    boolean hasCount = words.remaining() == 2 && words.tryTake("count");
    Errors.require(hasCount || args.count() == 4, Errors.SYNTAX);
    int pageRows = hasCount ? QueryOptions.number(words) : 0;
    write(
        CursorCommand.require(cursors, keyspace)
            .read(ownerOf(args, keyspace), idOf(args), pageRows),
        reply);
  }

  /** FT.CURSOR DEL index id. */
  private static void delete(
      Arguments args, Keyspace keyspace, @Nullable Cursors cursors, ReplySink reply) {
    CursorCommand.require(cursors, keyspace).delete(ownerOf(args, keyspace), idOf(args));
    reply.ok();
  }

  private static long idOf(Arguments args) {
    return Numbers.requireLong(args, 3, "Bad cursor ID");
  }

  private static Cursors.Owner ownerOf(Arguments args, Keyspace keyspace) {
    return ownerOf(IndexAccess.current(args, 2, keyspace, IndexAccess.UNKNOWN, false), keyspace);
  }

  private static Cursors.Owner ownerOf(Index index, Keyspace keyspace) {
    return new Cursors.Owner(
        keyspace.rights().user(),
        index.id(),
        PurgedSlots.lastPurge(keyspace.history().latest(), PurgedSlots.ANY));
  }

  private static void write(Cursors.Page page, ReplySink reply) {
    reply.array(2);
    write(page.total(), page.rows(), reply);
    reply.integer(page.id());
  }

  private static void write(long total, List<Map<String, Datum>> rows, ReplySink reply) {
    SearchReply.frame(reply, total, rows.size(), 1, () -> rows.forEach(row -> write(row, reply)));
  }

  private static void write(Map<String, Datum> row, ReplySink reply) {
    if (reply.version() != RespVersion.RESP3) {
      writeProperties(row, reply);
      return;
    }
    reply.map(2);
    reply.simpleString("extra_attributes");
    writeProperties(row, reply);
    reply.simpleString("values");
    reply.array(0);
  }

  private static void writeProperties(Map<String, Datum> row, ReplySink reply) {
    reply.map(row.size());
    row.forEach(
        (name, value) -> {
          reply.bulk(ByteStrings.bytes(name));
          value.reply(reply);
        });
  }
}
