package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.find.Match;
import heartwood.engine.search.find.Ranked;
import heartwood.engine.search.find.Search;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.query.Explanation;
import heartwood.engine.search.query.ParsedQuery;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;

/** FT.SEARCH, FT.EXPLAIN and FT.TAGVALS. Stateless. */
final class QueryCommands {
  private QueryCommands() {}

  static void register(CommandTable table) {
    table.read("ft.search", QueryCommands::search);
    table.read("ft.explain", QueryCommands::explain);
    table.read("ft.tagvals", QueryCommands::tagValues);
  }

  /** FT.SEARCH index query [option ...]: replies with the number of matches, and a page of them. */
  private static void search(Arguments args, Keyspace keyspace, ReplySink reply) {
    Index index = IndexAccess.readable(args, keyspace);
    Search search = new Search(keyspace, index);
    SearchRequest request = new SearchRequest(args, index.definition(), keyspace, search.meter());
    ParsedQuery query = request.query;
    String sortBy = request.sortBy;
    VectorTarget target = sortBy == null ? null : request.distance(sortBy);
    Field field = sortBy == null || target != null ? null : sortField(request.index, sortBy);
    long end = request.count == 0 ? 0 : (long) request.offset + request.count;
    boolean isByScore = end > 0 && sortBy == null && search.ranks(query);
    ToDoubleFunction<Match> scores =
        isByScore || request.hasScores ? search.scores(query, request.options.scorer()) : any -> 0;
    Search.Page page;
    if (isByScore) {
      page = search.first(query, end, each -> Ranked.by(each, -scores.applyAsDouble(each)), false);
    } else if (end > 0 && target != null) {
      page =
          search.first(
              query, end, each -> Ranked.by(each, each.distanceTo(target)), request.isDescending);
    } else if (end > 0 && field != null) {
      page = search.first(query, end, field, request.isDescending);
    } else {
      page = search.first(query, end);
    }
    new SearchReply(request, scores, search.meter(), reply).write(page);
  }

  private static Field sortField(IndexDefinition index, String name) {
    Field field = index.field(name);
    if (field == null) {
      throw new CommandException(
          "Property `" + ByteStrings.shown(name) + "` not loaded nor in schema");
    }
    Errors.require(
        field.type() != FieldType.GEO && field.type() != FieldType.VECTOR,
        "ERR SORTBY a " + field.type() + " field is not supported");
    return field;
  }

  /** FT.EXPLAIN index query [option ...]: replies with the parsed query as text. */
  private static void explain(Arguments args, Keyspace keyspace, ReplySink reply) {
    IndexDefinition index = IndexAccess.readable(args, keyspace).definition();
    SearchRequest request = new SearchRequest(args, index, keyspace, new SearchMeter(keyspace));
    reply.bulk(ByteStrings.bytes(Explanation.of(request.query)));
  }

  /** FT.TAGVALS index field: replies with the distinct tags. */
  private static void tagValues(Arguments args, Keyspace keyspace, ReplySink reply) {
    Index index = IndexAccess.readable(args, keyspace);
    Field field = index.definition().field(ByteStrings.of(args, 2));
    if (field == null) {
      throw new CommandException("No such field");
    }
    Errors.require(field.type() == FieldType.TAG, "Not a tag field");
    SortedSet<String> tags =
        field.has(Field.Flag.NOINDEX) ? new TreeSet<>() : new Search(keyspace, index).tags(field);
    if (keyspace.has(Feature.CHARGED_COMPUTING)) {
      keyspace.budget().willCompute(2L * tags.size()); // Each is sorted into a set.
    }
    reply.set(tags.size());
    tags.forEach(tag -> reply.bulk(ByteStrings.bytes(tag)));
  }
}
