package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A type whose units are ordered entries, and groups that read them in that order. The ids of the
 * entries begin with {@link #firstUnitKind}, and those of the groups with {@link #lastUnitKind}.
 */
public interface GroupedType extends UnitType {
  /** The unit id of the last entry that a group has passed. That entry need not exist. */
  byte[] positionOf(Unit group);

  /**
   * The value's last id as text. If it has idempotent producers, numbers that sum them up follow.
   */
  List<ByteBuffer> headOf(KeyEntry entry);

  /**
   * Gives a key the last id of an old value, unless it has a later entry. An absent key becomes an
   * empty value.
   */
  void takeHead(Keyspace keyspace, KeyEntry entry, KeyEntry old);

  /** The unit id of an entry as commands take it. */
  String textOf(byte[] entryId);
}
