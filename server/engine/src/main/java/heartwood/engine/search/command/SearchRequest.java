package heartwood.engine.search.command;

import static heartwood.engine.search.command.QueryOptions.number;
import static heartwood.engine.search.command.QueryOptions.word;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.query.ParsedQuery;
import heartwood.engine.search.query.Query;
import heartwood.engine.search.query.QueryParser;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The query and the options of FT.SEARCH and FT.EXPLAIN. Confined to one command. */
final class SearchRequest {
  private static final int QUERY = 2;
  private static final int BYTES_AN_ITEM = 160;

  private static final List<String> UNSUPPORTED =
      List.of(
          "expander",
          "explainscore",
          "format",
          "highlight",
          "infields",
          "inkeys",
          "inorder",
          "nostopwords",
          "payload",
          "slop",
          "summarize",
          "withcursor",
          "withpayloads");

  /** A field of RETURN: an attribute, a distance or an identifier, and its name in the reply. */
  record Returned(String source, String name) {}

  final IndexDefinition index;
  final QueryOptions options;
  final ParsedQuery query;

  /** Empty for all fields. */
  final List<Returned> returned = new ArrayList<>();

  boolean hasContent = true;
  boolean hasScores;
  boolean hasSortKeys;
  @Nullable String sortBy;
  boolean isDescending;
  int offset;
  int count = 10;

  private final Arguments args;
  private final SearchMeter meter;

  /** They are parsed last, because the dialect may follow them. */
  private final List<Function<QueryParser, Query>> filters = new ArrayList<>();

  private List<String> inFields = List.of();
  private @Nullable Set<String> inKeys;

  SearchRequest(Arguments args, IndexDefinition index, Keyspace keyspace, SearchMeter meter) {
    this.args = args;
    this.index = index;
    this.meter = meter;
    options = new QueryOptions(keyspace, meter);
    for (int position = QUERY + 1; position < args.count(); ) {
      meter.collect(BYTES_AN_ITEM);
      int next = options.read(args, position);
      position = next > position ? next : read(position);
    }
    QueryParser parser = options.parser(index);
    ParsedQuery parsed = parser.parse(args.bytes(QUERY), inFields);
    List<Query> parts = new ArrayList<>(List.of(parsed.filter()));
    filters.forEach(filter -> parts.add(filter.apply(parser)));
    Query filter = filters.isEmpty() ? parsed.filter() : new Query.And(parts);
    query = new ParsedQuery(filter, parsed.nearest(), parsed.distances(), inKeys);
  }

  /** The target of the distance that has this name, or null. */
  @Nullable VectorTarget distance(String name) {
    for (ParsedQuery.Distance distance : query.distances()) {
      if (distance.name().equals(name)) {
        return distance.target();
      }
    }
    return null;
  }

  /** Reads one option, and returns the position after it. */
  private int read(int at) {
    if (args.is(at, "limit")) {
      offset = number(args, at, 1);
      count = number(args, at, 2);
      return at + 3;
    } else if (args.is(at, "return")) {
      return readReturn(at);
    } else if (args.is(at, "sortby")) {
      return readSortBy(at);
    } else if (args.is(at, "filter")) {
      filters.add(
          parser -> parser.numericFilter(word(args, at, 1), word(args, at, 2), word(args, at, 3)));
      return at + 4;
    } else if (args.is(at, "geofilter")) {
      filters.add(parser -> geoFilter(parser, at));
      return at + 6;
    } else if (args.is(at, "inkeys") && meter.has(Feature.SEARCH_OPTIONS)) {
      inKeys = new TreeSet<>(counted(at));
      return QueryOptions.endOfCounted(args, at);
    } else if (args.is(at, "infields") && meter.has(Feature.SEARCH_OPTIONS)) {
      inFields = counted(at);
      return QueryOptions.endOfCounted(args, at);
    } else if (args.is(at, "nocontent")) {
      hasContent = false;
    } else if (args.is(at, "withscores")) {
      hasScores = true;
    } else if (args.is(at, "withsortkeys")) {
      hasSortKeys = true;
    } else if (!args.is(at, "withcount") && !args.is(at, "withoutcount")) { // Totals are exact.
      String option = ByteStrings.shown(ByteStrings.of(args, at));
      throw new CommandException(
          UNSUPPORTED.stream().anyMatch(each -> args.is(at, each))
              ? "ERR " + option + " is not supported"
              : "Unknown argument `" + option + "` at position " + (at - QUERY) + " for <main>");
    }
    return at + 1;
  }

  private List<String> counted(int at) {
    List<String> words = new ArrayList<>();
    for (int i = at + 2, end = QueryOptions.endOfCounted(args, at); i < end; i++) {
      meter.collect(BYTES_AN_ITEM + 2L * args.length(i));
      words.add(ByteStrings.of(args, i));
    }
    return words;
  }

  private Query geoFilter(QueryParser parser, int at) {
    return parser.geoFilter(
        word(args, at, 1),
        word(args, at, 2),
        word(args, at, 3),
        word(args, at, 4),
        word(args, at, 5));
  }

  private int readSortBy(int at) {
    Errors.require(sortBy == null, "Multiple SORTBY steps are not allowed");
    String name = word(args, at, 1);
    sortBy = name.startsWith("@") && index.field(name) == null ? name.substring(1) : name;
    int next = at + 2;
    isDescending = next < args.count() && args.is(next, "desc");
    return isDescending || (next < args.count() && args.is(next, "asc")) ? next + 1 : next;
  }

  private int readReturn(int at) {
    int end = QueryOptions.endOfCounted(args, at);
    hasContent &= end > at + 2;
    for (int source = at + 2; source < end; ) {
      int name = source + 1 < end && args.is(source + 1, "as") ? source + 2 : source;
      Errors.require(name < end, "RETURN path AS name - must be accompanied with NAME");
      meter.collect((long) BYTES_AN_ITEM + args.length(source) + args.length(name));
      returned.add(new Returned(ByteStrings.of(args, source), ByteStrings.of(args, name)));
      source = name + 1;
    }
    return end;
  }
}
