package heartwood.engine.search.find;

import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldValues;
import org.jspecify.annotations.Nullable;

/**
 * A match with the value that it is sorted by: a number, a text or none. Confined to one command.
 *
 * @param number NaN if the value is no number
 */
public record Ranked(Match match, double number, @Nullable String text) {
  public static Ranked by(Match match, double number) {
    return new Ranked(match, number, null);
  }

  public static Ranked by(Match match, Field field) {
    FieldValues values = match.values(field);
    return values instanceof FieldValues.Numbers found && !found.numbers().isEmpty()
        ? by(match, found.numbers().get(0))
        : new Ranked(match, Double.NaN, values == null ? null : values.sortText());
  }

  public boolean isMissing() {
    return text == null && Double.isNaN(number);
  }

  /** Missing values come last in both directions. */
  int compareTo(Ranked other, boolean isDescending) {
    if (isMissing() != other.isMissing()) {
      return isMissing() ? 1 : -1;
    }
    int order = text == null ? Double.compare(number, other.number) : text.compareTo(other.text);
    order = order == 0 ? match.compareTo(other.match) : order;
    return isDescending ? -order : order;
  }
}
