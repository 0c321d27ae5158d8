package heartwood.engine.search.query;

import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.text.TermPattern;
import java.util.List;

/**
 * A condition on a document, with its fields and parameters resolved and its terms folded. Each
 * field is indexed, and has the type that its condition needs. Confined to one thread.
 */
public sealed interface Query {
  Query ALL = new All();
  Query NONE = new Or(List.of());

  /** A condition on one field, other than a search for words. */
  sealed interface OnField extends Query {
    Field field();
  }

  /** {@code *} */
  record All() implements Query {}

  /** {@code a b} */
  record And(List<Query> parts) implements Query {}

  /** {@code a | b}. Without parts it matches nothing. */
  record Or(List<Query> parts) implements Query {}

  /** {@code -a} */
  record Not(Query part) implements Query {}

  /** {@code ~a}: matches every document. The part only adds to the score. */
  record Maybe(Query part) implements Query {}

  /** Matches what its part matches, and multiplies the score. */
  record Weighted(Query part, double weight) implements Query {}

  /** One of the fields has a matching term. */
  record Text(List<Field> fields, TermPattern pattern) implements Query {
    /** The fields in which a query searches a word, unless it names some. */
    static List<Field> fieldsOf(IndexDefinition index) {
      return index.fields().stream()
          .filter(field -> field.type() == FieldType.TEXT && !field.has(Field.Flag.NOINDEX))
          .toList();
    }

    /** The same word without its other forms. */
    public Text verbatim() {
      return pattern instanceof TermPattern.Stemmed forms
          ? new Text(fields, new TermPattern.Exact(forms.word()))
          : this;
    }

    /** The pattern for one of the fields, which may have NOSTEM. */
    public TermPattern patternIn(Field field) {
      return pattern instanceof TermPattern.Stemmed forms && field.has(Field.Flag.NOSTEM)
          ? new TermPattern.Exact(forms.word())
          : pattern;
    }
  }

  /** One value of one of the fields has exactly these two or more terms in a row. */
  record Phrase(List<Field> fields, List<String> terms) implements Query {
    /** The same terms in any order. */
    public Query words() {
      return new And(
          terms.stream()
              .<Query>map(term -> new Text(fields, new TermPattern.Exact(term)))
              .toList());
    }
  }

  /** The field has a matching tag. */
  record Tag(Field field, TermPattern pattern) implements OnField {}

  /** The field has a number in a range. Both ends are included, and neither is NaN or −0. */
  record Range(Field field, double min, double max) implements OnField {}

  /** The field has a point within a distance of the centre. */
  record Circle(Field field, double longitude, double latitude, double radiusMetres)
      implements OnField {
    public boolean contains(double otherLongitude, double otherLatitude) {
      return new GeoPoint(longitude, latitude).metresTo(new GeoPoint(otherLongitude, otherLatitude))
          <= radiusMetres;
    }

    /** The latitude of each point inside differs from the centre's by less than this. */
    public double radiusDegrees() {
      return GeoPoint.toDegrees((radiusMetres + 1) / GeoPoint.EARTH_RADIUS_METRES);
    }
  }

  /** The target's field has a vector within a distance of the target. */
  record VectorRange(VectorTarget target, double radius) implements OnField {
    @Override
    public Field field() {
      return target.field();
    }
  }

  /** {@code ismissing(@field)} */
  record Missing(Field field) implements OnField {}
}
