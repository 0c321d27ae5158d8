package heartwood.storage.version;

import heartwood.storage.Applied;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.history.StampList;

/**
 * Gives a state an earlier stamp. The stamps of its history must ascend, so the history begins
 * again at the last revision. Stateless.
 */
public final class StampReset {
  private StampReset() {}

  /**
   * Atomic, and durable on return.
   *
   * @param unchecked the tables of a state that no store has open, after a complete checkpoint
   */
  public static void run(Tables unchecked, long stampMillis) {
    Applied at = VersionedStore.appliedOf(unchecked);
    Tables tables = new CheckedTables(unchecked);
    Table meta = tables.open("meta");
    StampList stamps = new StampList(tables);
    try (TablesWriter writer = tables.write()) {
      long writtenBytes = MetaRows.history(writer, meta).writtenBytes();
      stamps.truncate(writer, 0);
      StampList.Appender appender = stamps.appender();
      appender.add(writer, new StampList.Stamp(stampMillis, at.revision(), writtenBytes));
      appender.end(writer);
      MetaRows.putHistory(writer, meta, new HistoryMark(at.revision(), writtenBytes));
      MetaRows.putApplied(
          writer,
          meta,
          new Applied(
              at.index(), at.term(), at.revision(), stampMillis, at.digest(), at.configuration()));
      writer.commit();
    }
  }
}
