package heartwood.engine.search.command;

import static heartwood.engine.search.command.QueryOptions.number;
import static heartwood.engine.search.command.QueryOptions.word;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.query.ParsedQuery;
import heartwood.engine.search.query.Query;
import heartwood.engine.search.query.QueryParser;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.schema.SearchSyntax;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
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

  /** The fields of RETURN. If the list is empty, the reply has all fields. */
  final List<Returned> returned = new ArrayList<>();

  boolean hasContent = true;
  boolean hasScores;
  boolean hasSortKeys;
  @Nullable String sortBy;
  boolean isDescending;
  int offset;
  int count = 10;

  private final SearchMeter meter;

  /**
   * The options FILTER and GEOFILTER. They are parsed after all options, because DIALECT may follow
   * them.
   */
  private final List<Function<QueryParser, Query>> filters = new ArrayList<>();

  private List<String> inFields = List.of();
  private @Nullable Set<String> inKeys;

  SearchRequest(Arguments args, IndexDefinition index, Keyspace keyspace, SearchMeter meter) {
    this.index = index;
    this.meter = meter;
    options = new QueryOptions(keyspace, meter);
    for (OptionCursor words = new OptionCursor(args, QUERY + 1); words.hasNext(); ) {
      meter.collect(BYTES_AN_ITEM);
      if (!options.tryTake(words)) {
        takeOption(words);
      }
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

  private void takeOption(OptionCursor words) {
    if (words.tryTake("limit")) {
      offset = number(words);
      count = number(words);
    } else if (words.tryTake("return")) {
      takeReturn(words);
    } else if (words.tryTake("sortby")) {
      takeSortBy(words);
    } else if (words.tryTake("filter")) {
      Supplier<String> next = takeDeferred(words, 3);
      filters.add(parser -> parser.numericFilter(next.get(), next.get(), next.get()));
    } else if (words.tryTake("geofilter")) {
      Supplier<String> next = takeDeferred(words, 5);
      filters.add(
          parser -> parser.geoFilter(next.get(), next.get(), next.get(), next.get(), next.get()));
    } else if (meter.has(Feature.SEARCH_OPTIONS) && words.tryTake("inkeys")) {
      inKeys = new TreeSet<>(takeNames(words));
    } else if (meter.has(Feature.SEARCH_OPTIONS) && words.tryTake("infields")) {
      inFields = takeNames(words);
    } else if (words.tryTake("nocontent")) {
      hasContent = false;
    } else if (words.tryTake("withscores")) {
      hasScores = true;
    } else if (words.tryTake("withsortkeys")) {
      hasSortKeys = true;
    } else if (!words.tryTake("withcount") && !words.tryTake("withoutcount")) { // Totals are exact.
      int at = words.take();
      String option = ByteStrings.shown(ByteStrings.of(words.args(), at));
      throw new CommandException(
          UNSUPPORTED.stream().anyMatch(each -> words.args().is(at, each))
              ? "ERR " + option + " is not supported"
              : "Unknown argument `" + option + "` at position " + (at - QUERY) + " for <main>");
    }
  }

  private List<String> takeNames(OptionCursor words) {
    Arguments values = QueryOptions.counted(words);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < values.count(); i++) {
      meter.collect(BYTES_AN_ITEM + 2L * values.length(i));
      names.add(ByteStrings.of(values, i));
    }
    return names;
  }

  /**
   * Takes the values of a filter, and returns a supplier of one after the other. Only the supplier
   * fails for a missing value, so an error in the query is reported first.
   */
  private static Supplier<String> takeDeferred(OptionCursor words, int count) {
    String option = words.keyword();
    OptionCursor values =
        new OptionCursor(words.args(), words.take(Math.min(count, words.remaining())));
    return () -> SearchSyntax.word(values, option);
  }

  private void takeSortBy(OptionCursor words) {
    Errors.require(sortBy == null, "Multiple SORTBY steps are not allowed");
    String name = word(words);
    sortBy = name.startsWith("@") && index.field(name) == null ? name.substring(1) : name;
    isDescending = !words.tryTake("asc") && words.tryTake("desc");
  }

  private void takeReturn(OptionCursor words) {
    Arguments values = QueryOptions.counted(words);
    hasContent &= values.count() > 0;
    for (OptionCursor fields = new OptionCursor(values, 0); fields.hasNext(); ) {
      int source = fields.take();
      int name = source;
      if (fields.tryTake("as")) {
        Errors.require(fields.hasNext(), "RETURN path AS name - must be accompanied with NAME");
        name = fields.take();
      }
      meter.collect((long) BYTES_AN_ITEM + values.length(source) + values.length(name));
      returned.add(new Returned(ByteStrings.of(values, source), ByteStrings.of(values, name)));
    }
  }
}
