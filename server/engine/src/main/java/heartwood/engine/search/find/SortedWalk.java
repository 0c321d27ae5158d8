package heartwood.engine.search.find;

import heartwood.engine.search.index.IndexRows;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.IndexedType;

/**
 * Finds the first matches of a sorted page in the postings of a NUMERIC field, which are in order.
 * So the other matches need not be read. Serves one walk.
 */
final class SortedWalk {
  private final KeyReader keys;
  private final IndexRows rows;
  private final Candidates matches;
  private final Wanted wanted;
  private final Field field;
  private final Candidates.Builder found;
  private long foundCount;
  private double lastValue;
  private long postingsLeft;

  SortedWalk(KeyReader keys, IndexRows rows, Candidates matches, Wanted wanted, Field field) {
    this.keys = keys;
    this.rows = rows;
    this.matches = matches;
    this.wanted = wanted;
    this.field = field;
    found = new Candidates.Builder(keys.meter());
  }

  /** A set with the wanted matches. It has all matches if reading those is cheaper. */
  Candidates run(long documentCount) {
    long matchCount = matches.size(documentCount);
    postingsLeft = IndexRows.ROWS_A_SEEK * matchCount;
    // The estimate assumes that the matches are spread evenly. If they are not, the walk gives up.
    if (field.type() != FieldType.NUMERIC
        || wanted.count() >= matchCount
        || wanted.count() * (documentCount / matchCount) > postingsLeft) {
      return matches;
    }
    rows.forEachInOrder(field, wanted.isDescending(), this::take);
    if (postingsLeft < 0 || foundCount < wanted.count()) {
      return matches; // The page may reach the matches without a value, which have no postings.
    }
    rows.forEachWithoutPostings(
        field,
        number -> {
          if (matches.contains(number)) {
            found.add(number);
          }
        });
    return found.build();
  }

  private boolean take(double value, long number) {
    if (foundCount >= wanted.count() && !(wanted.hasTies() && value == lastValue)) {
      return false;
    }
    if (matches.contains(number) && sortsBy(value, number)) {
      found.add(number);
      foundCount++;
      lastValue = value;
    }
    return --postingsLeft >= 0;
  }

  /** A JSON document has a posting for each of its numbers, but sorts by the first. */
  private boolean sortsBy(double value, long number) {
    return keys.definition().keyType() == IndexedType.HASH
        || Ranked.by(new Match(keys, rows, number), field).number() == value;
  }
}
