package heartwood.engine.search.schema;

import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.search.schema.FieldValues.Numbers;
import heartwood.engine.search.schema.FieldValues.Points;
import heartwood.engine.search.schema.FieldValues.Tags;
import heartwood.engine.search.schema.FieldValues.Texts;
import heartwood.engine.search.schema.FieldValues.Vectors;
import heartwood.storage.history.Varint;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The values of one field as bytes. Equal values have equal bytes. Stateless.
 *
 * <pre>
 *   strings   count │ (length │ bytes) …                  counts and lengths are varints
 *
 *   TAG       strings: the sort text, if any │ strings: the tags
 *   TEXT      strings: the sort text, if any │ (strings: the tokens of one text) …
 *   NUMERIC   (double 8) …                                big-endian
 *   GEO       (longitude 8 │ latitude 8) …                big-endian
 *   VECTOR    (vector) …                                  little-endian
 * </pre>
 */
final class ValuesCodec {
  private ValuesCodec() {}

  public static byte[] encode(FieldValues values) {
    if (values instanceof Tags tags) {
      return encodeLists(tags.sortText(), List.of(tags.tags()));
    } else if (values instanceof Texts texts) {
      return encodeLists(texts.sortText(), texts.texts());
    } else if (values instanceof Numbers numbers) {
      ByteBuffer out = ByteBuffer.allocate(Double.BYTES * numbers.numbers().size());
      numbers.numbers().forEach(out::putDouble);
      return out.array();
    } else if (values instanceof Points points) {
      ByteBuffer out = ByteBuffer.allocate(2 * Double.BYTES * points.points().size());
      points.points().forEach(each -> out.putDouble(each.longitude()).putDouble(each.latitude()));
      return out.array();
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ((Vectors) values).vectors().forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] encodeLists(@Nullable String sortText, List<List<String>> lists) {
    List<String> head = sortText == null ? List.of() : List.of(sortText);
    int length = lengthOf(head);
    for (List<String> list : lists) {
      length += lengthOf(list);
    }
    ByteBuffer out = ByteBuffer.allocate(length);
    putStrings(out, head);
    lists.forEach(list -> putStrings(out, list));
    return out.array();
  }

  /** Reads a part of an array, which must never change afterwards. */
  static FieldValues decode(Field field, byte[] encoded, int offset, int length) {
    ByteBuffer in = ByteBuffer.wrap(encoded, offset, length);
    return switch (field.type()) {
      case TAG, TEXT -> {
        List<String> head = getStrings(in);
        String sortText = head.isEmpty() ? null : head.get(0);
        yield field.type() == FieldType.TAG
            ? new Tags(getStrings(in), sortText)
            : new Texts(untilEnd(in, () -> new StoredTokens(in)), sortText);
      }
      case NUMERIC -> new Numbers(untilEnd(in, in::getDouble));
      case GEO -> new Points(untilEnd(in, () -> new GeoPoint(in.getDouble(), in.getDouble())));
      case VECTOR -> new Vectors(untilEnd(in, () -> getBytes(in, field.vector().vectorBytes())));
    };
  }

  private static <T> List<T> untilEnd(ByteBuffer in, Supplier<T> next) {
    List<T> values = new ArrayList<>(1);
    while (in.hasRemaining()) {
      values.add(next.get());
    }
    return values;
  }

  static int lengthOf(List<String> strings) {
    int length = Varint.length(strings.size());
    for (String string : strings) {
      length += Varint.length(string.length()) + string.length();
    }
    return length;
  }

  static void putStrings(ByteBuffer out, List<String> strings) {
    Varint.put(out, strings.size());
    for (String string : strings) {
      Varint.put(out, string.length());
      out.put(ByteStrings.bytes(string));
    }
  }

  static List<String> getStrings(ByteBuffer in) {
    int count = (int) Varint.get(in);
    List<String> strings = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      strings.add(ByteStrings.of(getBytes(in, (int) Varint.get(in))));
    }
    return strings;
  }

  private static byte[] getBytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
