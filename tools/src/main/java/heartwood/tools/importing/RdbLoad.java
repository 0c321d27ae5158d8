package heartwood.tools.importing;

import heartwood.rdb.FileVisitor;
import heartwood.rdb.SavedIndex;
import heartwood.rdb.ValueVisitor;
import heartwood.tools.client.Words;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Imports keys, indexes and function libraries, and counts them. Confined to one thread. */
final class RdbLoad implements FileVisitor {
  static final ValueVisitor IGNORED = new ValueVisitor() {};

  private final BatchWriter writer;
  private final int shard;
  private final Unsupported unsupported;
  private final IndexCheck indexes = new IndexCheck();
  private final long expiredUntilMillis;
  private final long recordsBefore;
  private long records;
  private long keyCount;
  private long expiredCount;
  private long libraryCount;
  private long indexCount;

  /**
   * Skips the records that the shard's mark counts as done.
   *
   * @param expiredUntilMillis keys with an expiry up to this time are left out. It must be 0 if
   *     commands follow, because they may extend a key's life
   */
  RdbLoad(BatchWriter writer, int shard, Unsupported unsupported, long expiredUntilMillis) {
    this.writer = writer;
    this.shard = shard;
    this.unsupported = unsupported;
    this.expiredUntilMillis = expiredUntilMillis;
    recordsBefore = writer.mark(shard).records();
  }

  @Override
  public void function(byte[] code) {
    libraryCount++;
    if (++records > recordsBefore) {
      writer.add(0, Words.of("FUNCTION", "LOAD", "REPLACE", code));
      onRecordDone();
    }
  }

  @Override
  public void index(SavedIndex index) {
    String skipped = indexes.unsupported(index);
    indexCount += skipped == null ? 1 : 0;
    if (++records > recordsBefore) {
      if (skipped == null) {
        index.commands().forEach(command -> writer.add(index.database(), command));
      } else {
        unsupported.skip(skipped);
      }
      onRecordDone();
    }
  }

  @Override
  public ValueVisitor key(int database, byte[] key, long expiry) {
    if (Unsupported.isReserved(key)) {
      unsupported(Unsupported.RESERVED, key, 0);
      records++;
      return IGNORED;
    }
    records++;
    if (expiry != ValueVisitor.NO_EXPIRY && expiry <= expiredUntilMillis) {
      expiredCount++;
      return IGNORED;
    }
    keyCount++;
    return records > recordsBefore
        ? new ValueCommands(
            key, expiry, new ImportedValue(writer, database, key, this::onRecordDone))
        : IGNORED;
  }

  private void onRecordDone() {
    writer.setMark(shard, writer.mark(shard).withRecords(records));
    writer.boundary();
  }

  @Override
  public void unsupported(String what, byte @Nullable [] key, long offset) {
    if (records >= recordsBefore) { // Otherwise the position counts it already.
      unsupported.skip(Unsupported.describe(what, key));
    }
  }

  /** Such as {@code 3 keys and 1 function library}. */
  String summary() {
    return count(keyCount, "key", "keys")
        + (indexCount == 0 ? "" : " and " + count(indexCount, "index", "indexes"))
        + (libraryCount == 0
            ? ""
            : " and " + count(libraryCount, "function library", "function libraries"))
        + (expiredCount == 0 ? "" : " (" + count(expiredCount, "key", "keys") + " had expired)");
  }

  static String count(long count, String one, String many) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? one : many);
  }
}
