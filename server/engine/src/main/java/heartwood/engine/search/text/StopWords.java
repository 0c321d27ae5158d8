package heartwood.engine.search.text;

import java.util.Arrays;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** The words that neither documents nor queries count. Stateless. */
public final class StopWords {
  /** The list in RediSearch's documentation. */
  public static final SortedSet<String> DEFAULT =
      Collections.unmodifiableSortedSet(
          new TreeSet<>(
              Arrays.asList(
                  "a", "an", "and", "are", "as", "at", "be", "but", "by", "for", "if", "in", "into",
                  "is", "it", "no", "not", "of", "on", "or", "such", "that", "the", "their", "then",
                  "there", "these", "they", "this", "to", "was", "will", "with")));

  private StopWords() {}
}
