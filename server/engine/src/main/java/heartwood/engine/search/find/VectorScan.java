package heartwood.engine.search.find;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.index.IndexRows;
import heartwood.engine.search.index.IndexRows.VectorVisitor;
import heartwood.engine.search.index.IndexSummary;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.VectorOptions;
import heartwood.engine.search.vector.Points;
import heartwood.engine.search.vector.Sample;
import heartwood.engine.search.vector.Segment;
import heartwood.engine.search.vector.VectorBlock;
import heartwood.engine.search.vector.VectorCopy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of the vectors that may be near a target, and skips the others with the help of
 * the {@link VectorCopy}. It also builds and refreshes that copy. Confined to one command.
 */
final class VectorScan {
  /** Fewer documents are not worth a new block. */
  private static final int MIN_NEW_DOCUMENTS = 32;

  /** Preparing the target for a block costs about as much as reading so many rows. */
  private static final int MIN_CANDIDATES = 4;

  /** A filter that passes fewer than one in so many documents gains too little from the copy. */
  private static final int NARROW_SHARE = 24;

  /**
   * A search may copy one in so many of its candidates, and more for the time that the copy has
   * saved it. So no search takes much longer than without a copy, however often that is lost.
   */
  private static final int BUILD_SHARE = 32;

  /** Copying a vector, with its work for the collector, costs about as much as so many rows. */
  private static final int ROWS_A_COPY = 4;

  /** So many rows of a segment are always looked up, because the limit of KNN must first fall. */
  private static final int FREE_LOOKUPS = 64;

  /** While the bounds exclude too little, only one in so many segments is tried. */
  private static final int PROBE_INTERVAL = 8;

  private static final int CODES_A_STEP = 4;

  /** An index, and the copy for the same snapshot. */
  record Source(VectorCopy.Snapshot copy, Index index, IndexSummary head) {
    /** Null except in a long read of the present. Short reads take a millisecond at most. */
    static @Nullable Source of(Keyspace keyspace, Index index, IndexSummary head) {
      return keyspace.participants().indexes() instanceof VectorCopy.Snapshot copy
              && copy.isOn()
              && keyspace.budget().maxRows() == Long.MAX_VALUE
          ? new Source(copy, index, head)
          : null;
    }
  }

  /**
   * What a scan looks for.
   *
   * @param limit the greatest wanted distance. It may fall with each visit
   * @param visitor gets at least the candidates within the limit, each once, in any order
   */
  record Request(
      VectorTarget target, Candidates candidates, DoubleSupplier limit, VectorVisitor visitor) {}

  private final IndexRows rows;
  private final LongConsumer steps;
  private final Request request;
  private final Candidates candidates;
  private final Field field;
  private final VectorOptions options;
  private final Points points;
  private final VectorCopy.Reader copy;
  private final long documents;
  private final long end;

  /** How many more vectors this search may copy. It always finishes a block. */
  private long credit;

  private boolean isCopyFull;

  /** The number of consecutive segments whose bounds did not help, or were not tried. */
  private int misses;

  VectorScan(Source source, IndexRows rows, LongConsumer steps, Request request) {
    this.rows = rows;
    this.steps = steps;
    this.request = request;
    candidates = request.candidates;
    field = request.target.field();
    options = field.vector();
    points = new Points(options);
    copy = source.copy.open(source.index.idOf(field), points);
    documents = source.head.documents();
    end = source.head.nextNumber();
    credit = 1 + candidates.size(documents) / BUILD_SHARE;
  }

  void run() {
    double[] point = request.target.point();
    if (point == null || candidates.size(documents) <= documents / NARROW_SHARE) {
      readRows(1, end);
      return;
    }
    long copiedDocuments = 0;
    long copiedVectors = 0;
    for (long from = 1, to; from < end; from = to) {
      Segment old = copy.find(from);
      boolean isNew = tryBuild(from, old == null ? from : old.to());
      Segment segment = isNew ? copy.find(from) : old;
      if (segment == null) {
        to = copy.nextSegment(from, end);
        readRows(from, to);
      } else {
        to = Math.min(end, segment.to());
        long savedRows = readSegment(segment, from, to, point);
        credit += isNew ? 0 : savedRows / ROWS_A_COPY;
        copiedVectors += segment.numbers().length;
        copiedDocuments += Math.min(to - from, segment.numbers().length);
      }
    }
    long uncopied = (documents - copiedDocuments) * (1 + copiedVectors) / (1 + copiedDocuments);
    copy.reportMissing(isCopyFull ? VectorBlock.bytes(options, Math.max(1, uncopied)) : 0);
  }

  /** Builds a block, if that covers enough documents beyond those that are covered already. */
  private boolean tryBuild(long from, long coveredUntil) {
    if (isCopyFull || credit <= 0) {
      return false;
    }
    long to = copy.freeUntil(from, end);
    if (to - coveredUntil < MIN_NEW_DOCUMENTS || !copy.mayAdd()) {
      return false;
    }
    isCopyFull = !copy.tryFree(VectorBlock.bytes(options, VectorBlock.capacity(options)));
    if (isCopyFull) {
      return false;
    }
    Sample sample = new Sample(options);
    rows.visitVectorsWhile(field, from, to, (number, row) -> sample.add(row));
    VectorBlock block = new VectorBlock(options, sample);
    long reached =
        rows.visitVectorsWhile(
            field,
            from,
            to,
            (number, row) -> {
              steps.accept(row.remaining() / 2);
              credit -= row.remaining() / options.vectorBytes();
              return block.tryAdd(number, row, points);
            });
    copy.offer(from, reached, block);
    return true;
  }

  /** Returns how many vectors it did not have to read. */
  private long readSegment(Segment segment, long from, long to, double[] point) {
    long[] numbers = segment.numbers();
    int[] positions = candidates.positionsIn(numbers, from, to);
    boolean isPaused = misses > 1 && misses++ % PROBE_INTERVAL != 0;
    Segment.Bounds bounds =
        isPaused || (positions.length < MIN_CANDIDATES && isNarrow())
            ? null
            : copy.bounds(segment, from, point, positions);
    if (bounds == null) {
      readRows(from, to);
      return 0;
    }
    steps.accept(positions.length * (1L + options.dimensions() / CODES_A_STEP));
    double limit = request.limit.getAsDouble();
    long last = IndexRows.NONE;
    int lookups = 0;
    for (int i = 0; i < positions.length; i++) {
      long number = numbers[positions[i]];
      // Rounding keeps the order, so a rounded bound holds for the rounded distance.
      if (request.target.rounded(bounds.distances()[i]) <= limit
          && number != last
          && Arrays.binarySearch(bounds.outdated(), number) < 0) {
        if (isScanCheaper(++lookups, i, positions.length)) {
          readOutdated(segment, bounds, from, number);
          readRows(number, to);
          misses++;
          return 0;
        }
        visit(number, rows.checkedVectors(field, number));
        last = number;
        limit = request.limit.getAsDouble();
      }
    }
    readOutdated(segment, bounds, from, to);
    misses = 0;
    return Math.max(0, positions.length - lookups - 2 * bounds.outdated().length);
  }

  private boolean isScanCheaper(int lookups, int passed, int count) {
    long scanSteps = (long) ReadBudget.STEPS_A_ROW + options.vectorBytes();
    long lookupSteps = scanSteps + IndexRows.ROWS_A_SEEK * ReadBudget.STEPS_A_ROW;
    return (lookups - Math.min(FREE_LOOKUPS, count / 4)) * lookupSteps > passed * scanSteps * 3 / 4;
  }

  private void readOutdated(Segment segment, Segment.Bounds bounds, long from, long to) {
    for (int position : candidates.positionsIn(bounds.outdated(), from, to)) {
      long number = bounds.outdated()[position];
      ByteBuffer row = rows.checkedVectors(field, number);
      copy.refresh(segment, number, row);
      visit(number, row);
    }
  }

  private boolean isNarrow() {
    return !candidates.isComplement()
        && candidates.size(documents) < documents / IndexRows.ROWS_A_SEEK;
  }

  private void readRows(long from, long to) {
    if (isNarrow()) {
      long[] all = candidates.numbers();
      for (int i = VectorBlock.firstFrom(all, from); i < all.length && all[i] < to; i++) {
        visit(all[i], rows.vectors(field, all[i]));
      }
      return;
    }
    rows.visitVectorsWhile(
        field,
        from,
        to,
        (number, row) -> {
          if (candidates.contains(number)) {
            request.visitor.vectors(number, row);
          }
          return true;
        });
  }

  private void visit(long number, @Nullable ByteBuffer row) {
    if (row != null) {
      request.visitor.vectors(number, row);
    }
  }
}
