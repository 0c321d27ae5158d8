package heartwood.engine.search.query;

import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.text.TermPattern;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Scores the matches of one query. All terms that match one word of the query count as that word.
 * Other conditions count only if the query weights one of them, or makes one optional. Confined to
 * the thread of its meter.
 */
public final class Scores {
  /** Facts about all documents of the index. Each is asked at most once, and only if needed. */
  public interface Statistics {
    long documentCount();

    /** The number of terms in all indexed TEXT fields, with repeats. */
    long termCount();

    long matchCount(Query.Text word);
  }

  // The usual constants of BM25.
  private static final double K1 = 1.2;
  private static final double B = 0.75;

  private static final double WEIGHT_OF_OTHER_FORM = 0.5;
  private static final int STEPS_A_COUNTED_TERM = 50;

  private final Scorer scorer;
  private final Query query;
  private final IndexDefinition index;
  private final List<Field> textFields;
  private final Statistics statistics;
  private final LongConsumer meter;
  private final Matcher matcher;
  private final boolean canDiffer;
  private final boolean isCorrected;
  private final boolean countsConditions;
  private final long documentCount;
  private final double averageLength;
  private final IdentityHashMap<Query.Text, Double> idfs = new IdentityHashMap<>();
  private final IdentityHashMap<Query.Text, Boolean> occursVerbatim = new IdentityHashMap<>();
  private final IdentityHashMap<Query.Phrase, Query> wordsOfPhrases = new IdentityHashMap<>();

  /**
   * @param isCorrected false in cluster version 5, where only text counts, and all its forms alike
   */
  public Scores(
      Scorer scorer,
      Query query,
      IndexDefinition index,
      Statistics statistics,
      boolean isCorrected,
      LongConsumer meter) {
    this.isCorrected = isCorrected;
    this.scorer = scorer;
    this.query = query;
    this.statistics = statistics;
    this.meter = meter;
    this.index = index;
    textFields = Query.Text.fieldsOf(index);
    matcher = new Matcher(meter);
    countsConditions = isCorrected && boostsCondition(query, false);
    canDiffer = scorer != Scorer.DOCSCORE && ranks(query, isCorrected);
    documentCount = canDiffer ? Math.max(1, statistics.documentCount()) : 1;
    averageLength = canDiffer ? (double) Math.max(1, statistics.termCount()) / documentCount : 1;
  }

  /** Whether a query has parts that count. Otherwise all its matches have the index's score. */
  public static boolean ranks(Query query, boolean isCorrected) {
    return hasText(query) || (isCorrected && boostsCondition(query, false));
  }

  private static boolean boostsCondition(Query query, boolean isBoosted) {
    boolean boosts = isBoosted || query instanceof Query.Weighted || query instanceof Query.Maybe;
    for (Query part : scoringParts(query)) {
      if (boostsCondition(part, boosts)) {
        return true;
      }
    }
    return isBoosted && isCondition(query);
  }

  private static boolean isCondition(Query query) {
    return query instanceof Query.OnField || query instanceof Query.Not;
  }

  private static boolean hasText(Query query) {
    for (Query part : scoringParts(query)) {
      if (hasText(part)) {
        return true;
      }
    }
    return query instanceof Query.Text || query instanceof Query.Phrase;
  }

  /** The score of a document that matches. Never NaN. */
  public double of(Document document) {
    if (!canDiffer) {
      return index.score();
    }
    double size = scorer == Scorer.TFIDF ? highestFrequency(document) : index.textLength(document);
    double score = sum(query, document, size) * (scorer == Scorer.DISMAX ? 1 : index.score());
    return Double.isNaN(score) ? 0 : score; // Weights can be 0, or overflow.
  }

  private static List<Query> scoringParts(Query query) {
    if (query instanceof Query.And and) {
      return and.parts();
    } else if (query instanceof Query.Or or) {
      return or.parts();
    } else if (query instanceof Query.Maybe maybe) {
      return List.of(maybe.part());
    } else if (query instanceof Query.Weighted weighted) {
      return List.of(weighted.part());
    }
    return List.of();
  }

  private double sum(Query matched, Document document, double size) {
    if (matched instanceof Query.Text word) {
      return score(word, document, size);
    } else if (matched instanceof Query.Phrase phrase) {
      return sum(wordsOfPhrases.computeIfAbsent(phrase, Query.Phrase::words), document, size);
    } else if (matched instanceof Query.Weighted weighted) {
      return weighted.weight() * sum(weighted.part(), document, size);
    } else if (countsConditions && isCondition(matched)) {
      return 1;
    }
    boolean takesBest = scorer == Scorer.DISMAX && matched instanceof Query.Or;
    double sum = 0;
    for (Query part : scoringParts(matched)) {
      meter.accept(10);
      if (matched instanceof Query.And || matcher.matches(part, document)) {
        double score = sum(part, document, size);
        sum = takesBest ? Math.max(sum, score) : sum + score;
      }
    }
    return sum;
  }

  private double score(Query.Text word, Document document, double size) {
    double frequency = frequency(word, document);
    if (isCorrected && word.pattern() instanceof TermPattern.Stemmed) {
      double exact = frequency(word.verbatim(), document);
      if (exact < frequency
          && occursVerbatim.computeIfAbsent(
              word, each -> statistics.matchCount(each.verbatim()) > 0)) {
        frequency = exact + WEIGHT_OF_OTHER_FORM * (frequency - exact);
      }
    }
    if (scorer == Scorer.DISMAX) {
      return frequency;
    }
    double idf = idfs.computeIfAbsent(word, this::inverseDocumentFrequency);
    return scorer == Scorer.BM25STD
        ? idf * frequency * (K1 + 1) / (frequency + K1 * (1 - B + B * size / averageLength))
        : idf * frequency / size;
  }

  private double frequency(Query.Text word, Document document) {
    double frequency = 0;
    for (Field field : word.fields()) {
      frequency += field.weight() * matcher.frequency(word, field, document);
    }
    return frequency;
  }

  private double inverseDocumentFrequency(Query.Text word) {
    double matches = (double) Math.max(1, statistics.matchCount(word));
    return scorer == Scorer.BM25STD
        ? StrictMath.log(1 + (documentCount - matches + 0.5) / (matches + 0.5))
        : StrictMath.log(1 + documentCount / matches) / StrictMath.log(2);
  }

  private int highestFrequency(Document document) {
    meter.accept((long) STEPS_A_COUNTED_TERM * index.textLength(document));
    Map<String, Integer> frequencies = new HashMap<>();
    for (Field field : textFields) {
      for (List<String> terms : document.texts(field)) {
        terms.forEach(term -> frequencies.merge(term, 1, Integer::sum));
      }
    }
    return frequencies.values().stream().reduce(1, Math::max);
  }
}
