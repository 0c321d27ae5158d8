package heartwood.engine.search.find;

import heartwood.engine.search.query.Matcher;
import heartwood.engine.search.query.Query;
import heartwood.engine.search.query.Scores;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What scores need to know about all documents. It is exact, so that a score depends neither on the
 * backfill nor on later writes. Reads the stale keys once for all words. Confined to one command.
 */
final class ScoreStatistics implements Scores.Statistics {
  private final @Nullable IndexedDocuments indexed;
  private final Map<Query.Text, Long> staleMatchCounts = new HashMap<>();
  private long staleCount;
  private long staleTermCount;

  ScoreStatistics(
      List<Query.Text> words, @Nullable IndexedDocuments indexed, StaleKeys stale, KeyReader keys) {
    this.indexed = indexed;
    Matcher matcher = new Matcher(keys.meter()::steps);
    long[] counts = new long[words.size()];
    stale.forEach(
        (key, document) -> {
          staleCount += document.failure() == null ? 1 : 0;
          staleTermCount += keys.definition().textLength(document);
          for (int i = 0; i < counts.length; i++) {
            counts[i] += matcher.matches(words.get(i), document) ? 1 : 0;
          }
        });
    for (int i = 0; i < counts.length; i++) {
      if (counts[i] > 0) {
        staleMatchCounts.put(words.get(i), counts[i]);
      }
    }
  }

  @Override
  public long documentCount() {
    return staleCount + (indexed == null ? 0 : indexed.count(Query.ALL));
  }

  @Override
  public long termCount() {
    return staleTermCount + (indexed == null ? 0 : indexed.textLength());
  }

  @Override
  public long matchCount(Query.Text word) {
    return staleMatchCounts.getOrDefault(word, 0L) + (indexed == null ? 0 : indexed.count(word));
  }
}
