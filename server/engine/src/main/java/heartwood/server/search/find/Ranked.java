package heartwood.server.search.find;

import heartwood.server.search.schema.Document;
import heartwood.server.search.schema.Field;
import java.util.List;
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
    Document document = match.document();
    List<Double> numbers = document.numbers(field);
    return new Ranked(
        match, numbers.isEmpty() ? Double.NaN : numbers.get(0), document.sortText(field));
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
