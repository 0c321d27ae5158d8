package heartwood.engine.history.rewind;

import java.math.BigDecimal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What an undo would do with one key, for TIMELINE CONFLICTS and for previews. It only reads.
 * Confined to the thread of its keyspace, valid within one command.
 */
public interface UndoReport {

  /** What a page lists. */
  enum Form {
    CONFLICTS,
    WITH_SUMS,
    WITH_CAUSES,
    /** The parts that the undo would change, each with its new value in {@code before}. */
    PREVIEW;

    public boolean hasSums() {
      return this == WITH_SUMS || this == WITH_CAUSES;
    }
  }

  /**
   * A part with its values before the selected writes, after them, and now. A null value means that
   * it is absent.
   *
   * @param sum what the selected writes have added to its number; null if that is unknown or not
   *     wanted
   */
  record Conflict(
      String kind,
      byte @Nullable [] name,
      @Nullable ShownValue before,
      @Nullable ShownValue after,
      @Nullable ShownValue now,
      @Nullable BigDecimal sum,
      Cause cause) {}

  /**
   * @param next the cursor of the next page. A cursor is empty at both ends
   */
  record Page(List<Conflict> rows, byte[] next) {}

  /**
   * What REWIND has replied for the key. Immutable.
   *
   * @param loss how many of its elements still hold bad data
   * @param cause {@link Cause#NONE} if the reply has none
   */
  record Result(
      ValueRestorer.Outcome outcome, String type, long conflictCount, long loss, Cause cause) {}

  /**
   * Whether the key is possibly wrong after the undo. Immutable.
   *
   * @param problem null if the key's value is right
   * @param isRepairable whether a merge, a subtraction or a requeue would repair the whole key
   * @param damaged the first conflicts of a merge that no good write has overwritten
   * @param example a part that stays wrong
   * @param groups the consumer groups that miss entries, although the value may be right
   */
  record Finding(
      @Nullable Problem problem,
      boolean isRepairable,
      List<Conflict> damaged,
      @Nullable Conflict example,
      @Nullable Obstacle obstacle,
      List<PassedGroups.Group> groups) {}

  /** Whether a client's cursor has a form that {@link #page} can have returned. */
  boolean accepts(byte[] cursor);

  /** A page of the form for which the report was opened. */
  Page page(byte[] cursor, long count);

  /**
   * Visits the rows of all pages of {@link Form#PREVIEW}, where no text is cut. Returns false if
   * they are too many.
   */
  boolean forEachChange(Consumer<Conflict> visitor);

  /** The earlier undo that prevents this one from repairing the key; null if there is none. */
  @Nullable Obstacle obstacle();

  Finding judge(Result result);

  List<PassedGroups.Group> groups();

  UndoneWrites writes(Predicate<byte[]> mayRead);
}
