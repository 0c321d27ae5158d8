package heartwood.server.search.query;

import heartwood.server.search.schema.Document;
import heartwood.server.search.schema.Field;
import heartwood.server.search.schema.IndexDefinition;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Scores the matches of one query. Only text counts, and all terms that match one word of the query
 * count as that word. Confined to the thread of its meter.
 */
public final class Scores {
  /** Facts about all documents of the index. Each is asked at most once, and only if needed. */
  public interface Statistics {
    long documentCount();

    /** The number of terms in all indexed TEXT fields, with repeats. */
    long termCount();

    /** The number of documents that match. */
    long matchCount(Query.Text word);
  }

  // The usual constants of BM25.
  private static final double K1 = 1.2;
  private static final double B = 0.75;

  private static final int STEPS_A_COUNTED_TERM = 50;

  private final Scorer scorer;
  private final Query query;
  private final IndexDefinition index;
  private final List<Field> textFields;
  private final Statistics statistics;
  private final LongConsumer meter;
  private final Matcher matcher;
  private final boolean canDiffer;
  private final long documentCount;
  private final double averageLength;
  private final IdentityHashMap<Query.Text, Double> idfs = new IdentityHashMap<>();
  private final IdentityHashMap<Query.Phrase, Query> wordsOfPhrases = new IdentityHashMap<>();

  public Scores(
      Scorer scorer,
      Query query,
      IndexDefinition index,
      Statistics statistics,
      LongConsumer meter) {
    this.scorer = scorer;
    this.query = query;
    this.statistics = statistics;
    this.meter = meter;
    this.index = index;
    textFields = Query.Text.fieldsOf(index);
    matcher = new Matcher(meter);
    canDiffer = scorer != Scorer.DOCSCORE && hasText(query);
    documentCount = canDiffer ? Math.max(1, statistics.documentCount()) : 1;
    averageLength = canDiffer ? (double) Math.max(1, statistics.termCount()) / documentCount : 1;
  }

  /** Whether a query has text that counts. Otherwise all its matches have the index's score. */
  public static boolean hasText(Query query) {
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
    double frequency = 0;
    for (Field field : word.fields()) {
      frequency += field.weight() * matcher.frequency(word, field, document);
    }
    if (scorer == Scorer.DISMAX) {
      return frequency;
    }
    double idf = idfs.computeIfAbsent(word, this::inverseDocumentFrequency);
    return scorer == Scorer.BM25STD
        ? idf * frequency * (K1 + 1) / (frequency + K1 * (1 - B + B * size / averageLength))
        : idf * frequency / size;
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
