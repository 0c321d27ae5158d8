package heartwood.engine.search.schema;

import heartwood.engine.command.data.common.GeoPoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The normalised values that a document has in one field. Nothing may change their lists. */
public sealed interface FieldValues {
  /** What SORTBY compares, for a TAG or a TEXT. Otherwise null. */
  default @Nullable String sortText() {
    return null;
  }

  /** Distinct and sorted. The empty tag occurs only under INDEXEMPTY. */
  record Tags(List<String> tags, @Nullable String sortText) implements FieldValues {}

  /**
   * The tokens of each string, in lower case, unstemmed and without stop words. Under INDEXEMPTY,
   * an empty string has the empty token.
   */
  record Texts(List<List<String>> texts, @Nullable String sortText) implements FieldValues {}

  /** In the document's order, with repeats. SORTBY compares the first. Never NaN or -0. */
  record Numbers(List<Double> numbers) implements FieldValues {}

  /** In the document's order, with repeats. */
  record Points(List<GeoPoint> points) implements FieldValues {}

  /** Each has the field's length, and finite little-endian numbers. */
  record Vectors(List<byte[]> vectors) implements FieldValues {}
}
