package heartwood.server.disk.recovery;

import heartwood.engine.command.data.DataType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.LostRows;
import heartwood.rdb.RdbFormat;
import heartwood.rdb.RdbWriter;
import heartwood.storage.Hole;
import heartwood.storage.StorageException;
import heartwood.storage.version.VersionedStore;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the keys whose rows do not fit together, in a state with pages of different moments. Such a
 * key would fail its commands, and every export. Stateless.
 */
final class BrokenKeys {
  private static final int KEYS_PER_PAGE = 1000;

  private BrokenKeys() {}

  /** Reads every value, and counts each key that cannot be read as lost. */
  static void addTo(LostRows lost, VersionedStore store) {
    Keyspace keyspace = RestoredState.keyspaceAt(store, 0);
    for (int database = 0; database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      long cursor = 0;
      do {
        List<byte[]> keys = new ArrayList<>();
        cursor = keyspace.scan().page(cursor, KEYS_PER_PAGE, (key, type) -> keys.add(key));
        for (byte[] key : keys) {
          if (!isReadable(keyspace, keyspace.find(key))) {
            lost.add(Hole.of(keyspace.rowKey(database, key)));
          }
        }
      } while (cursor != 0);
    }
  }

  private static boolean isReadable(Keyspace keyspace, KeyEntry entry) {
    try {
      DataType type = DataType.of(entry);
      RdbWriter writer = RdbWriter.ofPayload(OutputStream.nullOutputStream(), RdbFormat.REDIS_8_8);
      boolean hasExpiries = type.hasFieldExpiries(keyspace, entry);
      type.dump(keyspace, entry, new DataType.Dump(writer, hasExpiries, bytes -> {}));
      writer.finish();
      return true;
    } catch (StorageException ofTheNewFiles) {
      throw ofTheNewFiles;
    } catch (RuntimeException brokenInvariant) {
      return false;
    }
  }
}
