package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;
import static heartwood.engine.search.schema.SearchSyntax.bad;
import static heartwood.engine.search.schema.SearchSyntax.integer;
import static heartwood.engine.search.schema.SearchSyntax.number;
import static heartwood.engine.search.schema.SearchSyntax.word;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.CommandRandom;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The functions of REDUCE. Those on numbers ignore other values. */
final class Reducers {
  private static final String REDUCE = "REDUCE";
  private static final int MAX_SAMPLE = 1000;
  private static final int SORTED_NUMBER_BYTES = 32;
  private static final int SORTED_NUMBER_STEPS = 500;

  private final SearchMeter meter;
  private final CommandRandom random;
  private final UnaryOperator<String> properties;
  private final UnaryOperator<String> numberProperties;

  /**
   * @param properties checks a word that names a property, and returns the name
   * @param numberProperties does the same for a reducer that uses only numeric values
   */
  Reducers(
      SearchMeter meter,
      CommandRandom random,
      UnaryOperator<String> properties,
      UnaryOperator<String> numberProperties) {
    this.meter = meter;
    this.random = random;
    this.properties = properties;
    this.numberProperties = numberProperties;
  }

  /**
   * Parses a reducer's arguments, and returns a factory that creates one reducer for each group.
   */
  Supplier<Reducer> parse(String name, OptionCursor words) {
    Supplier<Reducer> reducer =
        switch (name) {
          case "COUNT" -> Count::new;
          case "SUM" -> statistic(words, numbers -> numbers.sum);
          case "AVG" -> statistic(words, numbers -> numbers.sum / numbers.count);
          case "MIN" -> statistic(words, numbers -> numbers.min);
          case "MAX" -> statistic(words, numbers -> numbers.max);
          case "STDDEV" -> statistic(words, Statistic::deviation);
          case "COUNT_DISTINCT", "COUNT_DISTINCTISH" ->
              distinct(words, values -> Datum.of(values.size()));
          case "TOLIST" -> distinct(words, Datum.Items::new);
          case "QUANTILE" -> quantile(words);
          case "FIRST_VALUE" -> firstValue(words);
          case "RANDOM_SAMPLE" -> sample(words);
          default -> throw new CommandException("No such reducer: " + ByteStrings.shown(name));
        };
    if (words.hasNext()) {
      throw bad(name, "Too many arguments");
    }
    return reducer;
  }

  private Supplier<Reducer> statistic(OptionCursor words, ToDoubleFunction<Statistic> result) {
    String property = numberProperties.apply(word(words, REDUCE));
    boolean isLegacy = !meter.has(Feature.CORRECTED_QUERIES);
    return () ->
        new Statistic(
            property,
            numbers -> isLegacy && numbers.count == 0 ? 0 : result.applyAsDouble(numbers));
  }

  private Supplier<Reducer> distinct(
      OptionCursor words, Function<Collection<Datum>, Datum> result) {
    String property = properties.apply(word(words, REDUCE));
    return () ->
        new Reducer() {
          private final Map<String, Datum> values = new LinkedHashMap<>();

          @Override
          public void add(Row row) {
            for (Datum item : row.read(property).items()) {
              if (values.putIfAbsent(item.identity(), item) == null) {
                meter.collect(2 * item.bytes());
              }
            }
          }

          @Override
          public Datum result() {
            return result.apply(values.values());
          }
        };
  }

  /** Exact, by the nearest rank. */
  private Supplier<Reducer> quantile(OptionCursor words) {
    String property = numberProperties.apply(word(words, REDUCE));
    double share = number(words, "QUANTILE", 0, 1);
    return () ->
        new Reducer() {
          private final List<Double> numbers = new ArrayList<>();

          @Override
          public void add(Row row) {
            forEachNumber(
                row.read(property),
                number -> {
                  meter.collect(SORTED_NUMBER_BYTES);
                  meter.steps(SORTED_NUMBER_STEPS);
                  numbers.add(number);
                });
          }

          @Override
          public Datum result() {
            Collections.sort(numbers);
            // In doubles, 0.07 × 100 is just above 7.
            int rank = Math.max(1, (int) Math.ceil(Math.nextDown(share * numbers.size())));
            return Datum.of(numbers.isEmpty() ? Double.NaN : numbers.get(rank - 1));
          }
        };
  }

  private Supplier<Reducer> firstValue(OptionCursor words) {
    String property = properties.apply(word(words, REDUCE));
    Ordering.Key by =
        words.tryTake("by") ? Ordering.Key.of(properties.apply(word(words, "BY")), words) : null;
    boolean isDescending = by != null && by.isDescending();
    return () ->
        new Reducer() {
          private final PeakMemory memory = new PeakMemory(meter);
          private @Nullable Datum bestKey;
          private Datum value = NULL;

          @Override
          public void add(Row row) {
            Datum key = by == null ? NULL : row.read(by.property());
            if (bestKey == null || Datum.compare(key, bestKey, isDescending) < 0) {
              bestKey = key;
              value = row.read(property);
              memory.holds(key.bytes() + value.bytes());
            }
          }

          @Override
          public Datum result() {
            return value;
          }
        };
  }

  /** Reservoir sampling. */
  private Supplier<Reducer> sample(OptionCursor words) {
    String property = properties.apply(word(words, REDUCE));
    int size = integer(words, "RANDOM_SAMPLE", 0, MAX_SAMPLE);
    return () ->
        new Reducer() {
          private final List<Datum> sample = new ArrayList<>();
          private long seen;

          @Override
          public void add(Row row) {
            for (Datum item : row.read(property).items()) {
              long place = random.next(++seen);
              if (place < size) {
                meter.collect(item.bytes());
                if (seen <= size) {
                  sample.add(item);
                } else {
                  sample.set((int) place, item);
                }
              }
            }
          }

          @Override
          public Datum result() {
            return new Datum.Items(sample);
          }
        };
  }

  private static void forEachNumber(Datum value, DoubleConsumer action) {
    for (Datum item : value.items()) {
      double number = item.number();
      if (!Double.isNaN(number)) {
        action.accept(number);
      }
    }
  }

  private static final class Count implements Reducer {
    private double count;

    @Override
    public void add(Row row) {
      count++;
    }

    @Override
    public Datum result() {
      return Datum.of(count);
    }
  }

  private static final class Statistic implements Reducer {
    private final String property;
    private final ToDoubleFunction<Statistic> result;
    private double count;
    private double sum;
    private double min = Double.POSITIVE_INFINITY;
    private double max = Double.NEGATIVE_INFINITY;
    private double mean;
    private double squaredDeviations;

    Statistic(String property, ToDoubleFunction<Statistic> result) {
      this.property = property;
      this.result = result;
    }

    @Override
    public void add(Row row) {
      forEachNumber(row.read(property), this::addNumber);
    }

    private void addNumber(double number) {
      count++;
      sum += number;
      min = Math.min(min, number);
      max = Math.max(max, number);
      // Welford's method: a plain sum of squares loses small deviations of large numbers.
      double fromOldMean = number - mean;
      mean += fromOldMean / count;
      squaredDeviations += fromOldMean * (number - mean);
    }

    double deviation() {
      return count < 2 ? 0 : StrictMath.sqrt(squaredDeviations / (count - 1));
    }

    @Override
    public Datum result() {
      return Datum.of(result.applyAsDouble(this));
    }
  }
}
