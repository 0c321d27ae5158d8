package heartwood.engine.keyspace.statistics;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.NamespaceCounts;
import java.util.ArrayList;
import java.util.List;

/**
 * The number of keys in a database, and the numbers of those that expire and that have expiring
 * fields. Expired keys count until they are swept, as in Redis. Immutable.
 */
public record KeyspaceSizes(int database, long keys, long expiring, long withExpiringFields) {

  /**
   * The sizes of all databases that have keys, in the order of their numbers.
   *
   * @param keyspace a keyspace on which a read has begun
   * @param before the result of the last call. It is returned again if nothing has changed, which
   *     avoids allocation
   */
  public static List<KeyspaceSizes> of(Keyspace keyspace, List<KeyspaceSizes> before) {
    int same = 0;
    for (int database = 0; database < keyspace.databases().count(); database++) {
      NamespaceCounts counts = keyspace.databases().counts(database);
      if (counts.keys() > 0) {
        if (same == before.size() || !before.get(same).is(database, counts)) {
          return count(keyspace);
        }
        same++;
      }
    }
    return same == before.size() ? before : List.copyOf(before.subList(0, same));
  }

  private boolean is(int otherDatabase, NamespaceCounts counts) {
    return database == otherDatabase
        && keys == counts.keys()
        && expiring == counts.expiring()
        && withExpiringFields == counts.elementsExpiring();
  }

  private static List<KeyspaceSizes> count(Keyspace keyspace) {
    List<KeyspaceSizes> sizes = new ArrayList<>();
    for (int database = 0; database < keyspace.databases().count(); database++) {
      NamespaceCounts counts = keyspace.databases().counts(database);
      if (counts.keys() > 0) {
        sizes.add(
            new KeyspaceSizes(
                database, counts.keys(), counts.expiring(), counts.elementsExpiring()));
      }
    }
    return List.copyOf(sizes);
  }
}
