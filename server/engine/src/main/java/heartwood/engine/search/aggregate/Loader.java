package heartwood.engine.search.aggregate;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.data.DocumentType.Content;
import heartwood.engine.search.find.Match;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Decimals;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.FieldValues;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.schema.IndexedType;
import heartwood.engine.search.text.CaseFolding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the row of each match. It takes a value from the index if that gives the same reply, and
 * otherwise from the key.
 */
final class Loader {
  private static final String KEY = "__key";
  private static final int LOAD_STEPS = 300;

  /** Gives null if the document lacks the property. */
  private interface Source {
    @Nullable Datum read(Match match);
  }

  private final IndexDefinition definition;
  private final SearchMeter meter;
  private final PeakMemory inFlight;
  private final boolean showsArrays;
  private final Map<String, Source> sources = new LinkedHashMap<>();
  private final Map<String, Source> computed = new LinkedHashMap<>();
  private final Predicate<Field> isInIndex;
  private final Predicate<String> needsSpelling;
  private boolean loadsAll;

  /** The value of the current match's key; null until it is needed. */
  private @Nullable Content opened;

  /**
   * @param isInIndex whether a field may be taken from {@link Match#document}
   * @param needsSpelling whether the reply may show a property as the key spells it. The index does
   *     not know whether a number was written as 1 or as 1.0
   */
  Loader(
      IndexDefinition definition,
      SearchMeter meter,
      boolean showsArrays,
      Predicate<Field> isInIndex,
      Predicate<String> needsSpelling) {
    this.definition = definition;
    this.meter = meter;
    this.isInIndex = isInIndex;
    this.needsSpelling = needsSpelling;
    inFlight = new PeakMemory(meter);
    this.showsArrays = showsArrays && definition.keyType() == IndexedType.JSON;
  }

  void loadAll() {
    loadsAll = true;
  }

  /** Adds a score or a distance, which is NaN for a match that has none. */
  void compute(String name, ToDoubleFunction<Match> function) {
    Source source =
        match -> {
          double number = function.applyAsDouble(match);
          return Double.isNaN(number) ? null : Datum.of(number);
        };
    computed.put(name, source);
    sources.put(name, source);
  }

  void load(String name, String alias) {
    sources.putIfAbsent(alias, computed.getOrDefault(name, sourceOf(name, alias, false)));
  }

  /** Loads a property that a step uses, unless it is loaded already. */
  void require(String name) {
    if (!sources.containsKey(name)) {
      Field field = definition.field(name);
      if (field == null && !loadsAll && !name.equals(KEY)) {
        throw new CommandException(
            "Property `" + ByteStrings.shown(name) + "` not loaded nor in schema");
      }
      sources.put(name, sourceOf(name, name, field != null && field.sortsFolded() && !loadsAll));
    }
  }

  Row rowOf(Match match) {
    Row row = new Row(meter, inFlight);
    if (sources.isEmpty() && !loadsAll) {
      return row;
    }
    opened = meter.isLogged() ? match.content() : null; // A write counts this, needed or not.
    if (loadsAll) {
      contentOf(match)
          .forEachShown(
              showsArrays,
              (name, value) -> row.put(ByteStrings.of(name), Datum.of(ByteStrings.of(value))));
    }
    sources.forEach(
        (name, source) -> {
          Datum value = source.read(match);
          if (value != null) {
            row.put(name, value);
          }
        });
    return row;
  }

  private Content contentOf(Match match) {
    if (opened == null) {
      opened = match.content();
    }
    return opened;
  }

  private Source sourceOf(String name, String alias, boolean isFolded) {
    if (name.equals(KEY)) {
      return match -> Datum.of(ByteStrings.of(match.key()));
    }
    meter.steps((long) definition.fields().size() * name.length());
    Field field = definition.field(name);
    Source ofKey = fromKey(name, field, isFolded);
    if (field == null || loadsAll || !isInIndex.test(field)) {
      return ofKey;
    }
    return switch (field.type()) {
      case NUMERIC -> needsSpelling.test(alias) ? ofKey : numberFromIndex(field);
      case TAG, TEXT -> field.sortsFolded() == isFolded ? textFromIndex(field, ofKey) : ofKey;
      case GEO, VECTOR -> ofKey;
    };
  }

  private static Source numberFromIndex(Field field) {
    return match -> {
      List<Double> numbers = match.document().numbers(field);
      return numbers.isEmpty() ? null : Datum.of(numbers.get(0));
    };
  }

  private static Source textFromIndex(Field field, Source ofKey) {
    return match -> {
      FieldValues values = match.document().values(field);
      if (values == null) {
        return null;
      }
      String text = values.sortText();
      return text != null && field.isWhole(text) ? Datum.of(text) : ofKey.read(match);
    };
  }

  private Source fromKey(String name, @Nullable Field field, boolean isFolded) {
    byte[] identifier = ByteStrings.bytes(field == null ? name : field.identifier());
    return match -> {
      Content content = contentOf(match);
      String text = shown(content, identifier, false);
      if (text == null) {
        return null;
      }
      String array = showsArrays ? shown(content, identifier, true) : null;
      double number =
          field == null || field.type() == FieldType.NUMERIC ? Decimals.parse(text) : Double.NaN;
      if (!Double.isNaN(number) && (field != null || !isString(content, identifier))) {
        return new Datum.Numeric(number, array == null ? text : array);
      }
      return isFolded
          ? Datum.of(CaseFolding.fold(text))
          : new Datum.Text(text, array == null ? text : array);
    };
  }

  private boolean isString(Content content, byte[] identifier) {
    return definition.keyType() == IndexedType.HASH
        || Objects.requireNonNull(shown(content, identifier, true)).startsWith("[\"");
  }

  private @Nullable String shown(Content content, byte[] identifier, boolean asArray) {
    meter.steps((long) LOAD_STEPS + identifier.length);
    byte[] shown = content.shown(identifier, asArray);
    return shown == null ? null : ByteStrings.of(shown);
  }
}
