package heartwood.engine.search.schema;

import heartwood.engine.command.data.common.GeoPoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an index takes from one key: the values of each field, or why the key cannot be indexed. A
 * missing field has empty lists. Confined to one thread.
 */
public final class Document {
  /** Returns null if the field is missing. */
  interface Decoder {
    @Nullable FieldValues decode(Field field);
  }

  private final @Nullable FieldValues[] values;
  private final @Nullable String failure;

  /** Fills {@link #values} on demand. Null if they are complete. */
  private final @Nullable Decoder decoder;

  private Document(
      @Nullable FieldValues[] values, @Nullable String failure, @Nullable Decoder decoder) {
    this.values = values;
    this.failure = failure;
    this.decoder = decoder;
  }

  /** Takes over an array with the values of each field by its position; null if it is missing. */
  public static Document of(@Nullable FieldValues... values) {
    return new Document(values, null, null);
  }

  static Document decodedOnDemand(int fieldCount, Decoder decoder) {
    return new Document(new FieldValues[fieldCount], null, decoder);
  }

  public static Document failed(String reason) {
    return new Document(new FieldValues[0], reason, null);
  }

  /** Why the key is not indexed, or null. It never contains a stored value. */
  public @Nullable String failure() {
    return failure;
  }

  /** Null if the field is missing. */
  public @Nullable FieldValues values(Field field) {
    int position = field.position();
    if (position >= values.length) {
      return null;
    }
    if (values[position] == null && decoder != null) {
      values[position] = decoder.decode(field);
    }
    return values[position];
  }

  public boolean isMissing(Field field) {
    return values(field) == null;
  }

  public List<String> tags(Field field) {
    return values(field) instanceof FieldValues.Tags found ? found.tags() : List.of();
  }

  public List<List<String>> texts(Field field) {
    return field.type() == FieldType.TEXT && values(field) instanceof FieldValues.Texts found
        ? found.texts()
        : List.of();
  }

  public List<Double> numbers(Field field) {
    return values(field) instanceof FieldValues.Numbers found ? found.numbers() : List.of();
  }

  public List<GeoPoint> points(Field field) {
    return values(field) instanceof FieldValues.Points found ? found.points() : List.of();
  }

  public List<byte[]> vectors(Field field) {
    return values(field) instanceof FieldValues.Vectors found ? found.vectors() : List.of();
  }
}
