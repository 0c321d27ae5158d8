package heartwood.engine.keyspace.statistics;

import heartwood.engine.keyspace.ExpiryIndex;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyScan;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.NamespaceCounts;
import heartwood.storage.Cursor;

/**
 * Estimates the average remaining time of the expiring keys of each database, for INFO. The result
 * is exact if there are few keys. Otherwise each sample reads only some rows. Metadata rows are in
 * the order of a hash, so neighbouring rows are as good as a random sample. Confined to one thread.
 */
public final class TtlSampler {
  private static final int SAMPLE_ROWS = 256;

  /** The weight of one sample in the average of a large database. */
  private static final double WEIGHT = 1.0 / 16;

  private final Average[] averages = new Average[Keyspace.DEFAULT_DATABASES];

  /** The average of one database. */
  private static final class Average {
    /** The cursor of {@link KeyScan} where the next sample begins. */
    long cursor;

    double ttlMillis;
  }

  public TtlSampler() {
    for (int i = 0; i < averages.length; i++) {
      averages[i] = new Average();
    }
  }

  /**
   * Samples some keys of a database and returns the average, in milliseconds; 0 if no key expires.
   *
   * @param keyspace a keyspace on which a read has begun
   */
  public long sample(Keyspace keyspace, int database, long nowMillis) {
    Average average = averages[database];
    NamespaceCounts counts = keyspace.databases().counts(database);
    if (counts.expiring() == 0) {
      average.ttlMillis = 0;
    } else if (counts.expiring() + counts.elementsExpiring() <= SAMPLE_ROWS) {
      average.ttlMillis =
          Math.max(0, ExpiryIndex.KEYS.meanExpiry(keyspace.reads(), counts) - nowMillis);
    } else {
      sampleRows(keyspace, counts.namespace, average, nowMillis);
    }
    return Math.round(average.ttlMillis);
  }

  private static void sampleRows(
      Keyspace keyspace, int namespace, Average average, long nowMillis) {
    double sum = 0;
    int found = 0;
    int visited = 0;
    long next = 0;
    try (Cursor cursor = KeyScan.rows(keyspace, namespace, average.cursor)) {
      while (next == 0 && cursor.next()) {
        if (visited++ == SAMPLE_ROWS) {
          next = KeyScan.cursorValue(cursor.key());
        } else {
          long expiry = MetadataRow.expiryOf(cursor.value());
          if (expiry != KeyEntry.NO_EXPIRY) {
            sum += Math.max(0, expiry - nowMillis);
            found++;
          }
        }
      }
    }
    average.cursor = next;
    if (found > 0) {
      double mean = sum / found;
      boolean isFirst = average.ttlMillis == 0;
      average.ttlMillis += (mean - average.ttlMillis) * (isFirst ? 1 : WEIGHT);
    }
  }
}
