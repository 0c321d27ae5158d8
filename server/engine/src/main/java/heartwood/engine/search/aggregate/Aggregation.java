package heartwood.engine.search.aggregate;

import static heartwood.engine.search.schema.SearchSyntax.counted;
import static heartwood.engine.search.schema.SearchSyntax.cursorOver;
import static heartwood.engine.search.schema.SearchSyntax.integer;
import static heartwood.engine.search.schema.SearchSyntax.unsupported;
import static heartwood.engine.search.schema.SearchSyntax.upperCase;
import static heartwood.engine.search.schema.SearchSyntax.word;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.CommandRandom;
import heartwood.engine.search.find.Search;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.find.Wanted;
import heartwood.engine.search.query.ParsedQuery;
import heartwood.engine.search.query.Scorer;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.schema.IndexedType;
import heartwood.engine.search.text.CaseFolding;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One pipeline: it reads its steps from a request, and then runs once. */
public final class Aggregation {
  /** Rows pass through the stages, and through the properties of a group, by recursion. */
  private static final int MAX_STAGES = 128;

  private static final int MAX_WORDS_OF_STAGE = 128;
  private static final int STAGE_STEPS = 20;

  /**
   * The cost of parsing one byte of a step, charged both as bytes of memory and as steps of work.
   */
  private static final int PARSED_BYTE_COST = 64;

  /**
   * @param total the rows that left the last FILTER or GROUPBY, or else the matches
   * @param bytes about the memory that the rows hold
   */
  public record Result(long total, List<Map<String, Datum>> rows, long bytes) {}

  private final Search search;
  private final SearchMeter meter;
  private final Reducers reducers;
  private final List<Stage> stages = new ArrayList<>();

  /** The fields that LOAD names, by their aliases. */
  private final Map<String, String> loaded = new LinkedHashMap<>();

  /** The properties that the stages so far give to a row. */
  private final Set<String> computed = new LinkedHashSet<>();

  /** The properties that stages need from the documents. */
  private final Set<String> needed = new LinkedHashSet<>();

  /** The properties that a stage up to the first GROUPBY uses as more than a number. */
  private final Set<String> spelled = new HashSet<>();

  /** The last SORTBY, until a LIMIT or a GROUPBY follows. */
  private @Nullable Ordering openSort;

  /**
   * The number of stages up to the last FILTER or GROUPBY. The total counts the rows that leave
   * them.
   */
  private int countedStages;

  private boolean isGrouped;
  private boolean loadsAll;
  private boolean addsScores;
  private long total;

  public Aggregation(Search search, CommandRandom random) {
    this.search = search;
    meter = search.meter();
    reducers = new Reducers(meter, random, this::property, this::numberProperty);
  }

  /** Takes one step of the pipeline. */
  public void takeStep(OptionCursor request) {
    Arguments args = request.args();
    OptionCursor words =
        new OptionCursor(
            args, request.position(), position -> chargeParsing(args.length(position)));
    String asTyped = ByteStrings.of(args, words.take());
    String step = upperCase(asTyped);
    switch (step) {
      case "LOAD" -> load(words);
      case "ADDSCORES" -> addsScores = true;
      case "APPLY" -> apply(words);
      case "FILTER" -> filter(words);
      case "GROUPBY" -> groupBy(words);
      case "SORTBY" -> sortBy(words);
      case "LIMIT" -> limit(count(words, step), count(words, step));
      case "WITHCOUNT", "WITHOUTCOUNT" -> {} // The total is always exact.
      case "WITHCURSOR", "FORMAT" -> throw unsupported(step);
      default ->
          throw new CommandException("Unknown argument `" + ByteStrings.shown(asTyped) + "`");
    }
    Errors.require(stages.size() <= MAX_STAGES, "A pipeline has at most " + MAX_STAGES + " steps");
    request.take(words.position() - request.position());
  }

  /** Charges the memory and the work that parsing an argument of this length takes. */
  private void chargeParsing(int length) {
    long cost = PARSED_BYTE_COST * (2L + length);
    meter.collect(cost);
    meter.steps(cost);
  }

  private void load(OptionCursor words) {
    Errors.require(!isGrouped, "LOAD cannot be applied after projectors or reducers");
    if (words.tryTake("*")) {
      loadsAll = true;
      return;
    }
    OptionCursor names = cursorOver(counted(words, "LOAD", Integer.MAX_VALUE));
    while (names.hasNext()) {
      String name = nameOf(word(names, "LOAD"));
      loaded.putIfAbsent(names.tryTake("as") ? word(names, "AS") : name, name);
    }
  }

  private void apply(OptionCursor words) {
    String text = word(words, "APPLY");
    Expression expression = ExpressionParser.parse(text, this::property);
    String name = words.tryTake("as") ? word(words, "AS") : text;
    computed.add(name);
    stages.add(
        (row, next) -> {
          row.put(name, expression.evaluate(row));
          next.accept(row);
        });
  }

  private void filter(OptionCursor words) {
    Expression condition = ExpressionParser.parse(word(words, "FILTER"), this::property);
    stages.add(
        (row, next) -> {
          if (condition.evaluate(row).isTrue()) {
            next.accept(row);
          }
        });
    countedStages = stages.size();
  }

  private void groupBy(OptionCursor words) {
    List<String> properties =
        counted(words, "GROUPBY", MAX_WORDS_OF_STAGE).stream().map(this::property).toList();
    Map<String, Supplier<Reducer>> results = new LinkedHashMap<>();
    while (words.tryTake("reduce")) {
      String function = upperCase(word(words, "REDUCE"));
      List<String> arguments = counted(words, "REDUCE", MAX_WORDS_OF_STAGE);
      Supplier<Reducer> reducer = reducers.parse(function, cursorOver(arguments));
      String name = words.tryTake("as") ? word(words, "AS") : generatedName(function, arguments);
      if (results.put(name, reducer) != null || properties.contains(name)) {
        throw new CommandException(
            "Property `" + ByteStrings.shown(name) + "` specified more than once");
      }
    }
    stages.add(new Grouping(properties, results, meter));
    countedStages = stages.size();
    isGrouped = true;
    openSort = null;
    computed.clear();
    computed.addAll(properties);
    computed.addAll(results.keySet());
  }

  private static String generatedName(String function, List<String> arguments) {
    List<String> names = arguments.stream().map(Aggregation::nameOf).toList();
    return CaseFolding.fold("__generated_alias" + function + String.join(",", names));
  }

  private void sortBy(OptionCursor words) {
    // As in Redis, a LIMIT directly before a SORTBY applies after it.
    Stage last = stages.isEmpty() ? null : stages.get(stages.size() - 1);
    Ordering sort = last instanceof Ordering limit && !limit.sorts() ? limit : addOrdering();
    OptionCursor keys = cursorOver(counted(words, "SORTBY", MAX_WORDS_OF_STAGE));
    while (keys.hasNext()) {
      sort.sortBy(Ordering.Key.of(property(word(keys, "SORTBY")), keys));
    }
    int max = words.tryTake("max") ? count(words, "MAX") : 0;
    if (max > 0 && !sort.hasCount()) {
      sort.limit(0, max);
    }
    openSort = sort;
  }

  private void limit(int offset, int count) {
    Ordering sort = openSort;
    openSort = null;
    if (sort != null && stages.indexOf(sort) >= countedStages) {
      sort.limit(offset, count);
      return;
    }
    if (sort != null && !sort.hasCount()) {
      sort.limit(0, Integer.MAX_VALUE); // A FILTER lies between them, so any row may be needed.
    }
    addOrdering().limit(offset, count);
  }

  private Ordering addOrdering() {
    Ordering ordering = new Ordering(meter);
    stages.add(ordering);
    return ordering;
  }

  private static int count(OptionCursor words, String option) {
    return integer(words, option, 0, Integer.MAX_VALUE);
  }

  /** Notes that the stage being read uses a property, and returns its name. */
  private String property(String word) {
    String name = numberProperty(word);
    if (!isGrouped) {
      spelled.add(name);
    }
    return name;
  }

  /** The same for a stage that uses only the property's numeric value. */
  private String numberProperty(String word) {
    String name = nameOf(word);
    if (!computed.contains(name)) {
      if (isGrouped) {
        throw new CommandException(
            "Property `" + ByteStrings.shown(name) + "` not loaded nor in pipeline");
      }
      needed.add(name);
    }
    return name;
  }

  private static String nameOf(String word) {
    return word.startsWith("@") ? word.substring(1) : word;
  }

  public Result run(
      IndexDefinition definition, ParsedQuery query, Scorer scorer, boolean showsArrays) {
    Wanted wanted = wanted(definition);
    Loader loader =
        new Loader(
            definition,
            meter,
            showsArrays,
            field -> wanted.equals(Wanted.ALL) && search.mayLoadFromIndex(field),
            name -> !isGrouped || spelled.contains(name));
    for (ParsedQuery.Distance distance : query.distances()) {
      loader.compute(distance.name(), match -> match.distanceTo(distance.target()));
    }
    if (addsScores) {
      loader.compute("__score", search.scores(query, scorer));
    }
    if (loadsAll) {
      loader.loadAll();
    }
    loaded.forEach((alias, name) -> loader.load(name, alias));
    needed.forEach(loader::require);

    List<Row> rows = new ArrayList<>();
    stages.add(
        (row, next) -> {
          meter.collect(row.bytes());
          rows.add(row);
        });
    long matchCount = search.forEach(query, wanted, match -> pass(loader.rowOf(match), 0));
    for (int i = 0; i < stages.size(); i++) {
      int following = i + 1;
      stages.get(i).finish(row -> pass(row, following));
    }
    return new Result(
        countedStages == 0 ? matchCount : total,
        rows.stream().map(Row::finish).toList(),
        rows.stream().mapToLong(Row::bytes).sum());
  }

  /** The matches that can reach the reply. FILTER and GROUPBY need all, for an exact total. */
  private Wanted wanted(IndexDefinition definition) {
    if (countedStages == 0 && meter.has(Feature.SEARCH_PAGES)) {
      for (Stage stage : stages) {
        if (stage instanceof Ordering first) {
          return first.sorts() ? wantedBy(first, definition) : Wanted.first(first.end());
        }
      }
    }
    return Wanted.ALL;
  }

  /**
   * The matches that a first SORTBY needs. The index can preselect them only for a numeric field of
   * a hash, because other values sort differently in a row. A JSON array, for example, is a string
   * there.
   */
  private Wanted wantedBy(Ordering sort, IndexDefinition definition) {
    String name = sort.firstKey().property();
    Field field = definition.field(name);
    boolean isShadowed =
        computed.contains(name)
            || !loaded.getOrDefault(name, name).equals(name)
            || name.startsWith("__")
            || (loadsAll && field != null && !field.identifier().equals(name));
    return field == null
            || field.type() != FieldType.NUMERIC
            || definition.keyType() != IndexedType.HASH
            || isShadowed
        ? Wanted.ALL
        : new Wanted(sort.end(), field, sort.firstKey().isDescending(), true);
  }

  private void pass(Row row, int stage) {
    meter.steps(STAGE_STEPS);
    total += stage == countedStages ? 1 : 0;
    stages.get(stage).accept(row, passed -> pass(passed, stage + 1));
  }
}
