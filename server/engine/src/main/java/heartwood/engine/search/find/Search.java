package heartwood.engine.search.find;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.index.Catalog;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.index.IndexRows;
import heartwood.engine.search.index.IndexSummary;
import heartwood.engine.search.index.Rebuild;
import heartwood.engine.search.query.ParsedQuery;
import heartwood.engine.search.query.Query;
import heartwood.engine.search.query.Scorer;
import heartwood.engine.search.query.Scores;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.schema.IndexedType;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Answers queries on one index, as a keyspace shows its keys. That may be a view of the past.
 * Confined to one command, valid until the next write.
 */
public final class Search {
  /** Above all real document numbers. */
  private static final long FIRST_UNNUMBERED = 1L << 62;

  private static final int BYTES_A_TAG = 96;

  /** The first matches, and the count of all. */
  public record Page(long total, List<Ranked> matches) {}

  /** The exact counts of an index, and its first failures. */
  public record Census(long documents, long failureCount, List<Failure> failures) {}

  /** A key that could not be indexed. */
  public record Failure(byte[] key, String reason) {}

  private final SearchMeter meter;
  private final KeyReader keys;

  /** Gives stale keys their document numbers. Null if all keys were stale from the start. */
  private final @Nullable IndexRows rows;

  /** See {@link Rebuild#readyFields}. */
  private final int readyFields;

  private StaleKeys stale;

  /** Null if all keys are stale. */
  private @Nullable IndexedDocuments indexed;

  public Search(Keyspace keyspace, Index index) {
    meter = new SearchMeter(keyspace);
    keys = new KeyReader(keyspace, index.definition(), meter);
    keys.requireHistory();
    ReadTxn latest = keyspace.present().history().latest();
    readyFields = Rebuild.of(keyspace, index).readyFields();
    // New fields can change scores and failures, and an answer about the past must never change.
    boolean hasRows =
        !keys.isPast()
            || (new Catalog(latest, keys.namespace()).has(index)
                && readyFields == index.definition().fields().size());
    IndexRows stored = new IndexRows(latest, index, meter::steps);
    IndexSummary head = hasRows ? stored.head() : null;
    stale = new StaleKeys(keys, head);
    indexed =
        head == null || stale.areAll()
            ? null
            : new IndexedDocuments(keys, index, head, stale.listed());
    rows = indexed == null ? null : stored;
  }

  public SearchMeter meter() {
    return meter;
  }

  /**
   * Whether {@link Match#document} may stand in for the key, for the value of a field. A JSON path
   * shows more than its indexed values, and a logged search must count the lookup of the key.
   */
  public boolean mayLoadFromIndex(Field field) {
    return keys.definition().keyType() == IndexedType.HASH
        && field.position() < readyFields
        && !meter.isLogged();
  }

  /** Reads the keys directly from now on, if FT.ALTER is still adding the rows of a field. */
  private void willRead(Field field) {
    if (field.position() >= readyFields && indexed != null) {
      stale = new StaleKeys(keys, null);
      indexed = null;
    }
  }

  private Filter filterOf(ParsedQuery query) {
    Filter filter = new Filter(query.filter(), query.keys(), meter);
    filter.fields().forEach(this::willRead);
    query.distances().forEach(distance -> willRead(distance.target().field()));
    return filter;
  }

  /**
   * Visits at least the wanted matches, and returns the count of all. Their order is the same on
   * all nodes, and in the past it never changes.
   */
  public long forEach(ParsedQuery query, Wanted wanted, Consumer<Match> visitor) {
    if (!keys.isPast() || query.nearest() != null) {
      return visit(query, wanted, visitor);
    }
    Page page = first(query, wanted.field() == null ? wanted.count() : Long.MAX_VALUE);
    visitKept(page.matches(), each -> visitor.accept(each.match()));
    return page.total();
  }

  /** The first matches by document number, or in the past by key. */
  public Page first(ParsedQuery query, long count) {
    TopMatches top = new TopMatches(count, false, meter);
    Wanted wanted = keys.isPast() && count > 0 ? Wanted.ALL : Wanted.first(count);
    long total = visit(query, wanted, match -> top.offer(Ranked.by(match, Double.NaN)));
    return new Page(total, top.sorted());
  }

  /** The first matches by a field. */
  public Page first(ParsedQuery query, long count, Field field, boolean isDescending) {
    TopMatches top = new TopMatches(count, isDescending, meter);
    Wanted wanted = new Wanted(count, field, isDescending, keys.isPast());
    long total = visit(query, wanted, match -> top.offer(Ranked.by(match, field)));
    return new Page(total, top.sorted());
  }

  /** The first matches by a computed value. */
  public Page first(
      ParsedQuery query, long count, Function<Match, Ranked> ranking, boolean isDescending) {
    TopMatches top = new TopMatches(count, isDescending, meter);
    long total = visit(query, Wanted.ALL, match -> top.offer(ranking.apply(match)));
    return new Page(total, top.sorted());
  }

  /** Visits matches that stay in memory, and drops the values that the visitor has read. */
  public static void visitKept(List<Ranked> kept, Consumer<Ranked> visitor) {
    for (Ranked each : kept) {
      visitor.accept(each);
      each.match().shrink();
    }
  }

  /** Visits at least the wanted matches, and returns the count of all. */
  private long visit(ParsedQuery query, Wanted wanted, Consumer<Match> visitor) {
    if (wanted.field() != null) {
      willRead(wanted.field());
    }
    Filter filter = filterOf(query);
    ParsedQuery.Nearest nearest = query.nearest();
    if (nearest != null) {
      List<Ranked> found = nearest(filter, nearest);
      visitKept(found, each -> visitor.accept(each.match()));
      return found.size();
    }
    long count = indexed == null ? 0 : indexed.visit(filter, wanted, visitor);
    return count + visitStale(filter, visitor);
  }

  private List<Ranked> nearest(Filter filter, ParsedQuery.Nearest nearest) {
    TopMatches top = new TopMatches(nearest.count(), false, meter);
    if (indexed != null) {
      indexed.offerNearest(filter, nearest.target(), top);
    }
    visitStale(filter, match -> top.offer(Ranked.by(match, match.distanceTo(nearest.target()))));
    return top.sorted().stream().filter(each -> !each.isMissing()).toList();
  }

  /** Keys without a number come in the order in which the backfill will number them. */
  private long visitStale(Filter filter, Consumer<Match> visitor) {
    long[] count = {0};
    stale.forEach(
        (key, document) -> {
          if (filter.allows(key) && filter.matches(document)) {
            long number = rows == null ? IndexRows.NONE : rows.numberOf(keys.rawKey(key));
            number = number == IndexRows.NONE ? FIRST_UNNUMBERED + count[0] : number;
            count[0]++;
            visitor.accept(new Match(keys, null, number).with(key, document));
          }
        });
    return count[0];
  }

  /** Whether the matches of a query can have different scores. */
  public boolean ranks(ParsedQuery query) {
    return Scores.ranks(query.filter(), meter.has(Feature.CORRECTED_QUERIES));
  }

  /** Scores the matches of a query. */
  public ToDoubleFunction<Match> scores(ParsedQuery query, Scorer scorer) {
    IndexDefinition definition = keys.definition();
    if (!ranks(query)) {
      return match -> definition.score();
    }
    Filter filter = filterOf(query);
    boolean isCorrected = meter.has(Feature.CORRECTED_QUERIES);
    List<Query.Text> words = new ArrayList<>(filter.words());
    if (isCorrected) {
      filter.words().forEach(word -> words.add(word.verbatim()));
    }
    ScoreStatistics statistics = new ScoreStatistics(words, indexed, stale, keys);
    Scores scores =
        new Scores(scorer, query.filter(), definition, statistics, isCorrected, meter::steps);
    return match -> scores.of(filter.documentOf(match));
  }

  /** The distinct tags of an indexed TAG field. */
  public SortedSet<String> tags(Field field) {
    willRead(field);
    SortedSet<String> tags = new TreeSet<>();
    Consumer<String> add =
        tag -> {
          if (tags.add(tag)) {
            meter.collect(BYTES_A_TAG + tag.length());
          }
        };
    if (indexed != null) {
      indexed.visitTags(field, add);
    }
    stale.forEach((key, document) -> document.tags(field).forEach(add));
    return tags;
  }

  public Census census(int maxFailures) {
    List<Failure> failures = new ArrayList<>();
    BiConsumer<byte[], String> list =
        (key, reason) -> {
          if (failures.size() < maxFailures) {
            meter.collect(key.length);
            failures.add(new Failure(key, reason));
          }
        };
    long[] documents = {indexed == null ? 0 : indexed.count(Query.ALL)};
    long[] failureCount = {indexed == null ? 0 : indexed.visitFailures(maxFailures, list)};
    stale.forEach(
        (key, document) -> {
          String reason = document.failure();
          if (reason == null) {
            documents[0]++;
          } else {
            failureCount[0]++;
            list.accept(key, reason);
          }
        });
    return new Census(documents[0], failureCount[0], failures);
  }
}
