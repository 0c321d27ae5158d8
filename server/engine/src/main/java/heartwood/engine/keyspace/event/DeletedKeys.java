package heartwood.engine.keyspace.event;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the keys with history that one revision deletes, and counts its other writes, so that a
 * node can notice a mass deletion. It only observes, so no result depends on it. Confined to the
 * thread of its keyspace.
 */
public final class DeletedKeys {
  private static final int FIRST_CAPACITY = 16;

  /** Larger arrays are not kept for the next revision. */
  private static final int MAX_KEPT_CAPACITY = 1024;

  /** A pattern does not depend on the rest of a name. */
  private static final int MAX_NAME_BYTES = 256;

  /** What the revision did in one database. Valid until the next revision begins. */
  public static final class Counts {
    public final int database;
    public long otherWrites;

    /** The keys of the database after the last deletion. */
    public long keysLeft;

    private byte[][] keys = new byte[FIRST_CAPACITY][];
    private int[] commands = new int[FIRST_CAPACITY];
    private int deletedCount;

    private Counts(int database) {
      this.database = database;
    }

    public int deletedCount() {
      return deletedCount;
    }

    /** The name of a deleted key. A long one is cut. */
    public byte[] key(int position) {
      return keys[position];
    }

    /** The id of the command that deleted it. */
    public int command(int position) {
      return commands[position];
    }
  }

  /** By the number of the database. They are reused, because every write passes here. */
  private final List<Counts> all = new ArrayList<>();

  private final List<Counts> written = new ArrayList<>();

  public DeletedKeys() {}

  /** The key's bytes must not change afterwards. */
  public void onDeleted(int database, byte[] key, int commandId, long keysLeft) {
    Counts counts = countsOf(database);
    int position = counts.deletedCount++;
    if (position == counts.keys.length) {
      counts.keys = Arrays.copyOf(counts.keys, 2 * position);
      counts.commands = Arrays.copyOf(counts.commands, 2 * position);
    }
    counts.keys[position] = key.length > MAX_NAME_BYTES ? Arrays.copyOf(key, MAX_NAME_BYTES) : key;
    counts.commands[position] = commandId;
    counts.keysLeft = keysLeft;
  }

  public void onOtherWrite(int database) {
    countsOf(database).otherWrites++;
  }

  private Counts countsOf(int database) {
    while (all.size() <= database) {
      all.add(new Counts(all.size()));
    }
    Counts counts = all.get(database);
    if (counts.deletedCount + counts.otherWrites == 0) {
      written.add(counts);
    }
    return counts;
  }

  /** The counts of each database that the revision has written. */
  public List<Counts> counts() {
    return written;
  }

  public void clear() {
    for (int i = 0; i < written.size(); i++) {
      Counts counts = written.get(i);
      if (counts.keys.length > MAX_KEPT_CAPACITY) {
        counts.keys = new byte[FIRST_CAPACITY][];
        counts.commands = new int[FIRST_CAPACITY];
      }
      counts.deletedCount = 0;
      counts.otherWrites = 0;
    }
    written.clear();
  }
}
