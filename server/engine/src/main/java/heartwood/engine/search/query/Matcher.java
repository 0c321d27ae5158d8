package heartwood.engine.search.query;

import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.StoredTokens;
import heartwood.engine.search.text.TermPattern;
import java.util.List;
import java.util.function.LongConsumer;

/** Decides whether a query matches one document. Confined to the thread of its meter. */
public final class Matcher {
  private static final int STEPS_A_PART = 30;
  private static final int STEPS_A_VALUE = 10;
  private static final int STEPS_A_POINT = 300;

  private final LongConsumer meter;

  /**
   * @param meter counts steps of about a nanosecond; may throw
   */
  public Matcher(LongConsumer meter) {
    this.meter = meter;
  }

  /** A document that could not be indexed matches nothing, not even a negation. */
  public boolean matches(Query query, Document document) {
    meter.accept(STEPS_A_PART);
    if (document.failure() != null) {
      return false;
    } else if (query instanceof Query.All || query instanceof Query.Maybe) {
      return true;
    } else if (query instanceof Query.And and) {
      return !isAny(and.parts(), document, false);
    } else if (query instanceof Query.Or or) {
      return isAny(or.parts(), document, true);
    } else if (query instanceof Query.Not not) {
      return !matches(not.part(), document);
    } else if (query instanceof Query.Weighted weighted) {
      return matches(weighted.part(), document);
    } else if (query instanceof Query.Text text) {
      return text.fields().stream().anyMatch(field -> frequency(text, field, document) > 0);
    } else if (query instanceof Query.Phrase phrase) {
      return phrase.fields().stream().anyMatch(field -> hasPhrase(phrase.terms(), field, document));
    } else if (query instanceof Query.Tag tag) {
      return count(tag.pattern(), document.tags(tag.field())) > 0;
    } else if (query instanceof Query.Range range) {
      List<Double> numbers = document.numbers(range.field());
      meter.accept((long) STEPS_A_VALUE * numbers.size());
      return numbers.stream().anyMatch(number -> range.min() <= number && number <= range.max());
    } else if (query instanceof Query.Circle circle) {
      List<GeoPoint> points = document.points(circle.field());
      meter.accept((long) STEPS_A_POINT * points.size());
      return points.stream()
          .anyMatch(point -> circle.contains(point.longitude(), point.latitude()));
    } else if (query instanceof Query.VectorRange range) {
      document.vectors(range.target().field()).forEach(vector -> meter.accept(vector.length));
      return range.target().distanceTo(document) <= range.radius();
    } else if (query instanceof Query.Missing missing) {
      return document.isMissing(missing.field());
    }
    throw new AssertionError(query);
  }

  /** The number of a field's terms that match. */
  int frequency(Query.Text text, Field field, Document document) {
    meter.accept(STEPS_A_VALUE);
    int frequency = 0;
    for (List<String> terms : document.texts(field)) {
      frequency += count(text.patternIn(field), terms);
    }
    return frequency;
  }

  private boolean isAny(List<Query> parts, Document document, boolean outcome) {
    for (Query part : parts) {
      if (matches(part, document) == outcome) {
        return true;
      }
    }
    return false;
  }

  private int count(TermPattern pattern, List<String> terms) {
    if (terms instanceof StoredTokens stored && pattern.rejectsByPrefix()) {
      // The steps equal those below, because a logged search must count as it always has.
      int found = stored.count(pattern.prefix(), term -> pattern.matches(term, meter));
      meter.accept(STEPS_A_VALUE * (1L + stored.size()) + stored.tokenBytes());
      return found;
    }
    int count = 0;
    long steps = STEPS_A_VALUE;
    for (String term : terms) {
      steps += STEPS_A_VALUE + term.length();
      count += pattern.matches(term, meter) ? 1 : 0;
    }
    meter.accept(steps);
    return count;
  }

  private boolean hasPhrase(List<String> phrase, Field field, Document document) {
    meter.accept(STEPS_A_VALUE);
    for (List<String> terms : document.texts(field)) {
      meter.accept(STEPS_A_VALUE);
      for (int start = 0; start + phrase.size() <= terms.size(); start++) {
        if (hasPhraseAt(phrase, terms, start)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean hasPhraseAt(List<String> phrase, List<String> terms, int start) {
    for (int i = 0; i < phrase.size(); i++) {
      meter.accept(STEPS_A_VALUE + phrase.get(i).length());
      if (!phrase.get(i).equals(terms.get(start + i))) {
        return false;
      }
    }
    return true;
  }
}
