package heartwood.server.admin;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Formats records, maps, lists, strings, enums, numbers, booleans and null as one line of JSON. The
 * members of a record keep their names. Stateless.
 */
public final class JsonText {
  /**
   * Caches each record's accessors, because looking them up costs more than the formatting itself.
   */
  private static final ClassValue<List<Method>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return Arrays.stream(type.getRecordComponents())
              .map(RecordComponent::getAccessor)
              .toList();
        }
      };

  private JsonText() {}

  public static String of(@Nullable Object value) {
    StringBuilder out = new StringBuilder();
    append(out, value);
    return out.toString();
  }

  private static void append(StringBuilder out, @Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      out.append('{');
      Iterator<? extends Map.Entry<?, ?>> entries = map.entrySet().iterator();
      while (entries.hasNext()) {
        Map.Entry<?, ?> entry = entries.next();
        quote(out, String.valueOf(entry.getKey()));
        out.append(':');
        append(out, entry.getValue());
        out.append(entries.hasNext() ? "," : "");
      }
      out.append('}');
    } else if (value instanceof Record parts) {
      append(out, fields(parts));
    } else if (value instanceof List<?> list) {
      out.append('[');
      for (int i = 0; i < list.size(); i++) {
        out.append(i == 0 ? "" : ",");
        append(out, list.get(i));
      }
      out.append(']');
    } else if (value instanceof String text) {
      quote(out, text);
    } else if (value instanceof Enum<?> word) {
      quote(out, word.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    } else {
      out.append(value);
    }
  }

  /** The components of a record, in their order. */
  static Map<String, @Nullable Object> fields(Record parts) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (Method accessor : ACCESSORS.get(parts.getClass())) {
      try {
        fields.put(accessor.getName(), accessor.invoke(parts));
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException(accessor + " cannot be called", e);
      }
    }
    return fields;
  }

  private static void quote(StringBuilder out, String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      switch (letter) {
        case '"', '\\' -> out.append('\\').append(letter);
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        case '\b' -> out.append("\\b");
        case '\f' -> out.append("\\f");
        default -> {
          if (letter < ' ') {
            // Not String.format, which takes seconds for a value of a few million zero bytes.
            out.append("\\u00").append(HexFormat.of().toHexDigits((byte) letter));
          } else {
            out.append(letter);
          }
        }
      }
    }
    out.append('"');
  }
}
