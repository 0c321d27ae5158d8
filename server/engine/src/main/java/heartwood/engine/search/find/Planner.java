package heartwood.engine.search.find;

import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.index.IndexRows;
import heartwood.engine.search.query.Query;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.text.TermPattern;
import heartwood.storage.ReadTxn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the candidates of a query in the rows of an index. Confined to one command.
 *
 * <p>An intersection should cost about as much as its narrowest part, but no statistics say which
 * that is. So each part is tried with an allowance of steps, which grows until one part fits. A
 * part that is much wider than the candidates so far is left out, and checked in their documents
 * instead.
 */
final class Planner {
  private static final long FIRST_ALLOWANCE_STEPS = 32L * ReadBudget.STEPS_A_ROW;
  private static final int ALLOWANCE_GROWTH = 4;
  private static final long STEPS_A_CANDIDATE = 2L * ReadBudget.STEPS_A_ROW;
  private static final int STEPS_A_PART = 500;
  private static final int STEPS_A_POINT = 300;

  /** Ends the scans of a part. Carries no stack trace. */
  private static final class OverAllowanceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OverAllowanceException() {
      super(null, null, false, false);
    }
  }

  private final IndexRows rows;
  private final SearchMeter meter;
  private final VectorScan.@Nullable Source copy;

  /** Scoring asks for each word again. */
  private final IdentityHashMap<Query, Candidates> words = new IdentityHashMap<>();

  private long spentSteps;
  private long maxSteps = Long.MAX_VALUE;

  Planner(ReadTxn txn, Index index, SearchMeter meter, VectorScan.@Nullable Source copy) {
    this.copy = copy;
    this.meter = meter;
    rows = new IndexRows(txn, index, this::onSteps);
  }

  Candidates candidates(Query query) {
    onSteps(STEPS_A_PART);
    if (query instanceof Query.All || query instanceof Query.Maybe) {
      return Candidates.ALL;
    } else if (query instanceof Query.And and) {
      return copy == null ? intersection(and.parts()) : withVectorsLast(and.parts());
    } else if (query instanceof Query.Or or) {
      return union(or.parts());
    } else if (query instanceof Query.Not not) {
      Candidates negated = candidates(not.part());
      return negated.isExact() ? negated.complement() : Candidates.ALL.inexact();
    } else if (query instanceof Query.Weighted weighted) {
      return candidates(weighted.part());
    } else if (query instanceof Query.Phrase phrase) {
      return candidates(phrase.words()).inexact(); // Postings have no positions.
    }
    return query instanceof Query.Text ? words.computeIfAbsent(query, this::scan) : scan(query);
  }

  /** With the copy, a range of vectors costs only as much as the other parts leave of it. */
  private Candidates withVectorsLast(List<Query> parts) {
    Candidates found =
        intersection(parts.stream().filter(part -> !(part instanceof Query.VectorRange)).toList());
    for (Query part : parts) {
      if (part instanceof Query.VectorRange range) {
        Candidates.Builder near = new Candidates.Builder(meter);
        scanVectors(range, found, near);
        found = found.intersect(near.build(), meter);
      }
    }
    return found;
  }

  private Candidates intersection(List<Query> parts) {
    Candidates found = Candidates.ALL;
    List<Query> open = parts;
    for (long allowance = FIRST_ALLOWANCE_STEPS; !open.isEmpty(); allowance *= ALLOWANCE_GROWTH) {
      List<Query> postponed = new ArrayList<>();
      for (Query part : open) {
        long steps = found.isComplement() ? allowance : STEPS_A_CANDIDATE * found.numbers().length;
        boolean hasNoRival = found.isComplement() && open.size() == 1;
        Candidates next = hasNoRival ? candidates(part) : tryWithin(steps, part);
        if (next == null) {
          postponed.add(part);
        } else {
          found = found.intersect(next, meter);
        }
      }
      if (!found.isComplement() && !postponed.isEmpty()) {
        return found.inexact();
      }
      open = postponed;
    }
    return found;
  }

  private @Nullable Candidates tryWithin(long allowanceSteps, Query part) {
    long outerMax = maxSteps;
    maxSteps = Math.min(outerMax, spentSteps + allowanceSteps);
    try {
      return candidates(part);
    } catch (OverAllowanceException e) {
      if (spentSteps > outerMax) {
        throw e;
      }
      return null;
    } finally {
      maxSteps = outerMax;
    }
  }

  private void onSteps(long steps) {
    meter.steps(steps);
    spentSteps += steps;
    if (spentSteps > maxSteps) {
      throw new OverAllowanceException();
    }
  }

  /** By De Morgan's law. Plain sets are joined first, so that many of them need only one sort. */
  private Candidates union(List<Query> parts) {
    Candidates.Builder listed = new Candidates.Builder(meter);
    Candidates inNone = Candidates.ALL;
    for (Query part : parts) {
      Candidates next = candidates(part);
      if (next.isComplement()) {
        inNone = inNone.intersect(next.complement(), meter);
      } else {
        Arrays.stream(next.numbers()).forEach(listed::add);
        inNone = next.isExact() ? inNone : inNone.inexact();
      }
    }
    return inNone.intersect(listed.build().complement(), meter).complement();
  }

  private Candidates scan(Query leaf) {
    Candidates.Builder found = new Candidates.Builder(meter);
    if (leaf instanceof Query.Text text) {
      text.fields().forEach(field -> scanTerms(field, text.patternIn(field), found));
    } else if (leaf instanceof Query.Tag tag) {
      scanTerms(tag.field(), tag.pattern(), found);
    } else if (leaf instanceof Query.Range range) {
      rows.forEachInRange(range.field(), range.min(), range.max(), found::add);
    } else if (leaf instanceof Query.Circle circle) {
      scanPoints(circle, found);
    } else if (leaf instanceof Query.VectorRange range) {
      scanVectors(range, Candidates.ALL, found);
    } else if (leaf instanceof Query.Missing missing) {
      rows.forEachMissing(missing.field(), found::add);
    } else {
      throw new AssertionError(leaf);
    }
    return found.build();
  }

  private void scanTerms(Field field, TermPattern pattern, Candidates.Builder found) {
    rows.forEachTerm(
        field,
        pattern,
        (term, number) -> {
          found.add(number);
          return true;
        });
  }

  private void scanPoints(Query.Circle circle, Candidates.Builder found) {
    rows.forEachPoint(
        circle.field(),
        circle.latitude() - circle.radiusDegrees(),
        circle.latitude() + circle.radiusDegrees(),
        (longitude, latitude, number) -> {
          onSteps(STEPS_A_POINT);
          if (circle.contains(longitude, latitude)) {
            found.add(number);
          }
        });
  }

  /** Finds at least the matches among some documents. */
  private void scanVectors(Query.VectorRange range, Candidates among, Candidates.Builder found) {
    IndexRows.VectorVisitor visitor =
        (number, vectors) -> {
          onSteps(vectors.remaining());
          if (range.target().distanceTo(vectors) <= range.radius()) {
            found.add(number);
          }
        };
    if (copy == null) {
      rows.forEachVector(range.target().field(), visitor);
    } else {
      VectorScan.Request request =
          new VectorScan.Request(range.target(), among, range::radius, visitor);
      new VectorScan(copy, rows, this::onSteps, request).run();
    }
  }
}
