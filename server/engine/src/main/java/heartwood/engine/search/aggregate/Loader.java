package heartwood.engine.search.aggregate;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.data.DocumentType.Content;
import heartwood.engine.search.find.Match;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Decimals;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.schema.IndexedType;
import heartwood.engine.search.text.CaseFolding;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Makes the row of each match. */
final class Loader {
  private static final String KEY = "__key";
  private static final int LOAD_STEPS = 300;

  /** Gives null if the document lacks the property. */
  private interface Source {
    @Nullable Datum read(Match match, Content content);
  }

  private final IndexDefinition definition;
  private final SearchMeter meter;
  private final PeakMemory inFlight;
  private final boolean showsArrays;
  private final Map<String, Source> sources = new LinkedHashMap<>();
  private final Map<String, Source> computed = new LinkedHashMap<>();
  private boolean loadsAll;

  Loader(IndexDefinition definition, SearchMeter meter, boolean showsArrays) {
    this.definition = definition;
    this.meter = meter;
    inFlight = new PeakMemory(meter);
    this.showsArrays = showsArrays && definition.keyType() == IndexedType.JSON;
  }

  void loadAll() {
    loadsAll = true;
  }

  /** Adds a score or a distance, which is NaN for a match that has none. */
  void compute(String name, ToDoubleFunction<Match> function) {
    Source source =
        (match, content) -> {
          double number = function.applyAsDouble(match);
          return Double.isNaN(number) ? null : Datum.of(number);
        };
    computed.put(name, source);
    sources.put(name, source);
  }

  void load(String name, String alias) {
    sources.putIfAbsent(alias, computed.getOrDefault(name, sourceOf(name, false)));
  }

  /** Loads a property that a step uses, unless it is loaded already. */
  void require(String name) {
    if (!sources.containsKey(name)) {
      Field field = definition.field(name);
      if (field == null && !loadsAll && !name.equals(KEY)) {
        throw new CommandException(
            "Property `" + ByteStrings.shown(name) + "` not loaded nor in schema");
      }
      sources.put(name, sourceOf(name, field != null && field.sortsFolded() && !loadsAll));
    }
  }

  Row rowOf(Match match) {
    Row row = new Row(meter, inFlight);
    if (sources.isEmpty() && !loadsAll) {
      return row;
    }
    Content content = match.content();
    if (loadsAll) {
      content.forEachShown(
          showsArrays,
          (name, value) -> row.put(ByteStrings.of(name), Datum.of(ByteStrings.of(value))));
    }
    sources.forEach(
        (name, source) -> {
          Datum value = source.read(match, content);
          if (value != null) {
            row.put(name, value);
          }
        });
    return row;
  }

  private Source sourceOf(String name, boolean isFolded) {
    if (name.equals(KEY)) {
      return (match, content) -> Datum.of(ByteStrings.of(match.key()));
    }
    meter.steps((long) definition.fields().size() * name.length());
    Field field = definition.field(name);
    byte[] identifier = ByteStrings.bytes(field == null ? name : field.identifier());
    return (match, content) -> {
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
