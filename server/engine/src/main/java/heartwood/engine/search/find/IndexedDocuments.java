package heartwood.engine.search.find;

import heartwood.engine.search.index.Index;
import heartwood.engine.search.index.IndexRows;
import heartwood.engine.search.index.IndexSummary;
import heartwood.engine.search.query.Query;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.text.TermPattern;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The documents in an index's rows, without stale and hidden keys. Confined to one command. */
final class IndexedDocuments {
  private final KeyReader keys;
  private final SearchMeter meter;
  private final IndexRows rows;
  private final IndexSummary head;
  private final Planner planner;
  private final VectorScan.@Nullable Source copy;
  private final SortedSet<byte[]> staleKeys;

  /** The complement of the stale keys' numbers. */
  private final Candidates fresh;

  IndexedDocuments(KeyReader keys, Index index, IndexSummary head, SortedSet<byte[]> staleKeys) {
    this.keys = keys;
    this.head = head;
    this.staleKeys = staleKeys;
    meter = keys.meter();
    ReadTxn latest = keys.keyspace().present().history().latest();
    rows = new IndexRows(latest, index, meter::steps);
    copy = VectorScan.Source.of(keys.keyspace(), index, head);
    planner = new Planner(latest, index, meter, copy);
    fresh = numbersOf(staleKeys).complement();
  }

  private Candidates numbersOf(Iterable<byte[]> rawKeys) {
    Candidates.Builder numbers = new Candidates.Builder(meter);
    for (byte[] rawKey : rawKeys) {
      long number = rows.numberOf(rawKey);
      if (number != IndexRows.NONE) {
        numbers.add(number);
      }
    }
    return numbers.build();
  }

  long count(Query query) {
    return visit(new Filter(query, meter), Wanted.first(0), match -> {});
  }

  /** Visits at least the wanted matches by number, and returns the count of all. */
  long visit(Filter filter, Wanted page, Consumer<Match> visitor) {
    Candidates candidates = candidates(filter);
    boolean isCounted = candidates.isExact() && !keys.mayHide();
    Field order = page.field();
    long wanted = order == null ? page.count() : Long.MAX_VALUE;
    long[] count = {0};
    visitWhile(
        order != null && isCounted && meter.has(Feature.SEARCH_PAGES)
            ? new SortedWalk(keys, rows, candidates, page, order).run(head.documents())
            : candidates,
        match -> {
          if (isMatch(match, candidates, filter) && count[0]++ < wanted) {
            visitor.accept(match);
          }
          return !isCounted || count[0] < wanted;
        });
    return isCounted ? candidates.size(head.documents()) : count[0];
  }

  /** Offers at least the nearest matches. Those without a vector may be left out. */
  void offerNearest(Filter filter, VectorTarget target, TopMatches top) {
    Candidates candidates = candidates(filter);
    IndexRows.VectorVisitor visitor =
        (number, vectors) -> {
          Match match = new Match(keys, rows, number);
          if (isMatch(match, candidates, filter)) {
            meter.steps(vectors.remaining());
            top.offer(Ranked.by(match, target.distanceTo(vectors)));
          }
        };
    if (copy != null) {
      VectorScan.Request request = new VectorScan.Request(target, candidates, top::limit, visitor);
      new VectorScan(copy, rows, meter::steps, request).run();
    } else if (candidates.size(head.documents()) < head.documents() / IndexRows.ROWS_A_SEEK) {
      visitWhile(
          candidates,
          match -> {
            if (isMatch(match, candidates, filter)) {
              top.offer(Ranked.by(match, match.distanceTo(target)));
            }
            return true;
          });
    } else {
      rows.forEachVector(
          target.field(),
          (number, vectors) -> {
            if (candidates.contains(number)) {
              visitor.vectors(number, vectors);
            }
          });
    }
  }

  private Candidates candidates(Filter filter) {
    Set<String> named = filter.keys();
    Candidates all =
        named == null
            ? planner.candidates(filter.query())
            : numbersOf(named.stream().map(ByteStrings::bytes).map(keys::rawKey).toList())
                .inexact();
    return staleKeys.isEmpty() ? all : all.intersect(fresh, meter);
  }

  private void visitWhile(Candidates candidates, Predicate<Match> visitor) {
    if (candidates.isComplement()) {
      rows.forEachDocument(row -> !candidates.contains(row.number()) || visitor.test(matchOf(row)));
      return;
    }
    long[] numbers = candidates.numbers();
    for (int i = 0; i < numbers.length; i++) {
      Match match = new Match(keys, rows, numbers[i]);
      if (!visitor.test(match)) {
        return;
      }
      // The first match shows whether the visitor needs the documents.
      if (i == 0 && match.hasReadDocument() && isDense(numbers) && !meter.isLogged()) {
        rows.forEachDocumentOf(
            Arrays.copyOfRange(numbers, 1, numbers.length), row -> visitor.test(matchOf(row)));
        return;
      }
    }
  }

  /** Whether one scan of these documents is quicker than a lookup of each. */
  private static boolean isDense(long[] numbers) {
    return numbers.length > IndexRows.ROWS_A_SEEK
        && numbers[numbers.length - 1] - numbers[0] < 2L * numbers.length;
  }

  private Match matchOf(IndexRows.Stored row) {
    return new Match(keys, rows, row.number()).with(row.key(), row.document());
  }

  private boolean isMatch(Match candidate, Candidates candidates, Filter filter) {
    return !isHidden(candidate)
        && (candidates.isExact() || filter.matches(filter.documentOf(candidate)));
  }

  private boolean isHidden(Match candidate) {
    return keys.mayHide() && keys.isHidden(candidate.key());
  }

  /** The number of tokens in all documents. */
  long textLength() {
    if (keys.mayHide()) {
      long[] sum = {0};
      Filter all = new Filter(Query.ALL, meter);
      visit(all, Wanted.ALL, match -> sum[0] += keys.definition().textLength(match.document()));
      return sum[0];
    }
    return head.textLength()
        - Arrays.stream(fresh.numbers())
            .map(stale -> keys.definition().textLength(rows.document(stale).document()))
            .sum();
  }

  /** Visits each tag at least once. */
  void visitTags(Field field, Consumer<String> visitor) {
    rows.forEachTerm(
        field,
        new TermPattern.Prefix(""),
        (tag, number) -> {
          boolean isShown = fresh.contains(number) && !isHidden(new Match(keys, rows, number));
          if (isShown) {
            visitor.accept(tag);
          }
          return !isShown;
        });
  }

  /** Visits the first keys that could not be indexed, and returns the count of all. */
  long visitFailures(int wanted, BiConsumer<byte[], String> visitor) {
    boolean isCounted = staleKeys.isEmpty() && !keys.mayHide();
    long[] count = {0};
    rows.forEachFailure(
        (key, reason) -> {
          if (!staleKeys.contains(keys.rawKey(key)) && !keys.isHidden(key) && count[0]++ < wanted) {
            visitor.accept(key, reason);
          }
          return !isCounted || count[0] < wanted;
        });
    return isCounted ? head.failures() : count[0];
  }
}
