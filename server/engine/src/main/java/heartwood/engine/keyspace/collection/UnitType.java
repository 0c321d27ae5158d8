package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyWriter;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A type whose values REWIND merges {@link Unit} by unit. A value of any other type is one unit.
 *
 * <p>Each unit has one element row, which every write of the unit must rewrite, delete or unlink.
 * Its raw key after the object id must be the same in every object. The merge finds the history of
 * a unit by that row. It builds the result in a draft, which is an entry that no key has yet.
 */
public interface UnitType extends ValueOperations {
  /** The units' rows are all rows whose kind is from this one to {@link #lastUnitKind}. */
  byte firstUnitKind();

  byte lastUnitKind();

  /**
   * The value has {@linkplain KeyWriter#unlinkElements unlinked} all units below this id, which is
   * a raw key after the object id. That is their last write. Within one object the id never falls.
   */
  default byte[] firstLinkedId(KeyEntry entry) {
    return new byte[0];
  }

  /** Copies a unit out of its row. */
  Unit unitIn(Keyspace keyspace, KeyEntry entry, ByteBuffer rawKey, ByteBuffer row);

  /** The content that a report of conflicts shows. */
  default List<ByteBuffer> shownContent(Unit unit, boolean hasLargeIntegers) {
    return unit.content();
  }

  /**
   * Adds a unit to a draft, or replaces it. Units come in the order of their rows, except for those
   * that clients write during the merge.
   *
   * @param source the value that has the unit, at the moment {@code then}
   * @return false, without a change, if the draft cannot take the unit out of order
   */
  boolean putUnit(Keyspace keyspace, KeyEntry draft, Unit unit, Keyspace then, KeyEntry source);

  /** Removes a unit that the draft has. */
  void removeUnit(Keyspace keyspace, KeyEntry draft, Unit unit);

  /**
   * Gives a draft what belongs to no unit, just before it replaces the present value. Each of the
   * three values may be absent.
   */
  default void finishDraft(Keyspace keyspace, KeyEntry draft, KeyEntry before, KeyEntry now) {}

  /**
   * Whether a write has changed what belongs to no unit, in a way that a merge leaves and clients
   * notice. Each value may be absent or have another type.
   *
   * @param next the value after the next write that added a unit and is not undone, or null
   * @param stampMillis the time of the write
   */
  default boolean outlastsMerge(
      KeyEntry before, KeyEntry after, @Nullable KeyEntry next, long stampMillis) {
    return false;
  }

  /** Whether a unit's content only sums it up, so that equal contents prove nothing. */
  default boolean isSummary(Unit unit) {
    return false;
  }
}
