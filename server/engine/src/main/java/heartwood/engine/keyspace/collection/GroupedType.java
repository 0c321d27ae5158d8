package heartwood.engine.keyspace.collection;

/**
 * A type whose units are ordered entries, and groups that read them in that order. The ids of the
 * entries begin with {@link #firstUnitKind}, and those of the groups with {@link #lastUnitKind}.
 */
public interface GroupedType extends UnitType {
  /** The unit id of the last entry that a group has passed. That entry need not exist. */
  byte[] positionOf(Unit group);

  /** The unit id of an entry as commands take it. */
  String textOf(byte[] entryId);
}
