package heartwood.engine.search.schema;

import static heartwood.engine.search.schema.NotIndexableException.require;

import heartwood.engine.command.data.DocumentType;
import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.search.schema.Field.Flag;
import heartwood.engine.search.schema.VectorOptions.ElementType;
import heartwood.engine.search.text.CaseFolding;
import heartwood.engine.search.text.Tokenizer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks and normalises the values that one key has for one field. A hash has only strings, which
 * are parsed. A JSON value must have the right kind. Confined to one extraction.
 */
final class FieldReader implements DocumentType.Visitor {
  private static final int MAX_HELD_BYTES = 16 << 20;
  private static final int STEPS_AN_ELEMENT = 20;
  private static final String WRONG_LENGTH = "the vector does not have the field's DIM and TYPE";

  private final IndexDefinition definition;
  private final Field field;
  private final DocumentLimits limits;
  private final Set<String> tags = new TreeSet<>();
  private final List<List<String>> texts = new ArrayList<>();
  private final List<Double> numbers = new ArrayList<>();
  private final List<GeoPoint> points = new ArrayList<>();
  private final List<byte[]> vectors = new ArrayList<>();
  private boolean isPresent;
  private @Nullable String sortText;
  private long heldBytes;

  /** The vector that a JSON array is filling. */
  private @Nullable ByteBuffer elements;

  FieldReader(IndexDefinition definition, Field field, DocumentLimits limits) {
    this.definition = definition;
    this.field = field;
    this.limits = limits;
  }

  /** Null if the field is missing. */
  @Nullable FieldValues read(DocumentType.Content content) {
    content.visit(ByteStrings.bytes(field.identifier()), this);
    if (elements != null) {
      endArray(); // The path selected the numbers one by one.
    }
    if (!isPresent) {
      return null;
    }
    return switch (field.type()) {
      case TAG -> new FieldValues.Tags(List.copyOf(tags), sortText);
      case TEXT -> new FieldValues.Texts(texts, sortText);
      case NUMERIC -> new FieldValues.Numbers(numbers);
      case GEO -> new FieldValues.Points(points);
      case VECTOR -> new FieldValues.Vectors(vectors);
    };
  }

  @Override
  public void string(ByteBuffer value) {
    accept("a string", definition.keyType() == IndexedType.HASH || !takesNumbers());
    limits.onBytes(value.remaining());
    byte[] bytes = KeyLayout.bytes(value);
    switch (field.type()) {
      case TAG -> addTags(ByteStrings.of(bytes));
      case TEXT -> addText(bytes);
      case NUMERIC -> addNumber(Decimals.parse(ByteStrings.of(bytes)));
      case GEO -> addPoint(ByteStrings.of(bytes).trim());
      case VECTOR -> addVector(bytes);
    }
  }

  @Override
  public void number(double value) {
    accept("a number", takesNumbers());
    if (field.type() == FieldType.NUMERIC) {
      addNumber(value + 0.0); // Turns -0 into 0.
      return;
    }
    if (elements == null) {
      limits.onBytes(field.vector().vectorBytes());
      elements = ByteBuffer.allocate(field.vector().vectorBytes()).order(ByteOrder.LITTLE_ENDIAN);
    }
    require(elements.hasRemaining(), WRONG_LENGTH);
    if (field.vector().elementType() == ElementType.FLOAT32) {
      elements.putFloat((float) value);
    } else {
      elements.putDouble(value);
    }
  }

  @Override
  public void bool(boolean value) {
    accept("a boolean", field.type() == FieldType.TAG);
    addTags(Boolean.toString(value));
  }

  @Override
  public void nullValue() {
    limits.onSteps(STEPS_AN_ELEMENT);
  }

  @Override
  public void container() {
    accept("an object or a nested array", false);
  }

  @Override
  public void endArray() {
    isPresent = true;
    if (field.type() == FieldType.VECTOR) {
      if (elements == null || elements.hasRemaining()) {
        throw new NotIndexableException(WRONG_LENGTH);
      }
      addVector(elements.array());
      elements = null;
    }
  }

  @Override
  public void cost(long steps, long bytes) {
    limits.onSteps(steps);
    heldBytes += bytes;
    require(heldBytes <= MAX_HELD_BYTES, "the path needs more than 16 MiB of memory");
  }

  private boolean takesNumbers() {
    return field.type() == FieldType.NUMERIC || field.type() == FieldType.VECTOR;
  }

  private void accept(String kind, boolean fits) {
    if (!fits) {
      throw new NotIndexableException(kind + " cannot be indexed as " + field.type());
    }
    limits.onSteps(STEPS_AN_ELEMENT);
    isPresent = true;
  }

  private void addTags(String value) {
    maybeSortBy(value);
    int from = 0;
    while (from <= value.length()) {
      int separator = field.separator().isEmpty() ? -1 : value.indexOf(field.separator(), from);
      int end = separator < 0 ? value.length() : separator;
      String tag = trimmed(value, from, end);
      if (!tag.isEmpty() || field.has(Flag.INDEXEMPTY)) {
        limits.onValue();
        tags.add(field.has(Flag.CASESENSITIVE) ? tag : CaseFolding.fold(tag));
      }
      from = end + 1;
    }
  }

  /**
   * A substring without its outer white space. {@link String#trim} would also remove control bytes,
   * which tell binary tags apart.
   */
  private static String trimmed(String value, int from, int to) {
    int first = from;
    int end = to;
    while (first < end && isSpace(value.charAt(first))) {
      first++;
    }
    while (first < end && isSpace(value.charAt(end - 1))) {
      end--;
    }
    return value.substring(first, end);
  }

  private static boolean isSpace(char letter) {
    return letter == ' ' || (letter >= '\t' && letter <= '\r');
  }

  private void addText(byte[] text) {
    limits.onValue();
    maybeSortBy(ByteStrings.of(text));
    List<String> tokens = new ArrayList<>();
    Tokenizer.forEach(
        text,
        definition.stopWords(),
        token -> {
          limits.onToken();
          tokens.add(token);
        });
    texts.add(text.length == 0 && field.has(Flag.INDEXEMPTY) ? List.of("") : tokens);
  }

  private void maybeSortBy(String value) {
    if (sortText != null) {
      return;
    }
    if (field.has(Flag.SORTABLE)) {
      sortText = field.sortsFolded() ? CaseFolding.fold(value) : value;
    } else {
      sortText = value.substring(0, Math.min(value.length(), Field.MAX_SORT_BYTES));
    }
  }

  private void addNumber(double number) {
    require(!Double.isNaN(number), "the value is not a number");
    limits.onValue();
    numbers.add(number);
  }

  private void addPoint(String text) {
    int separator = text.indexOf(text.contains(",") ? ',' : ' ');
    double longitude = Decimals.parse(text.substring(0, Math.max(0, separator)).trim());
    double latitude = Decimals.parse(text.substring(separator + 1).trim());
    GeoPoint point = new GeoPoint(longitude, latitude);
    require(point.isOnMap(), "the value is not a valid longitude,latitude");
    limits.onValue();
    points.add(point);
  }

  private void addVector(byte[] vector) {
    require(vector.length == field.vector().vectorBytes(), WRONG_LENGTH);
    ByteBuffer in = ByteBuffer.wrap(vector).order(ByteOrder.LITTLE_ENDIAN);
    boolean hasFloats = field.vector().elementType() == ElementType.FLOAT32;
    while (in.hasRemaining()) {
      double element = hasFloats ? in.getFloat() : in.getDouble();
      require(Double.isFinite(element), "the vector contains NaN or an infinity");
    }
    limits.onValue();
    vectors.add(vector);
  }
}
