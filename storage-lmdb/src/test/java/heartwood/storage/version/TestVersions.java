package heartwood.storage.version;

import heartwood.storage.Applied;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;

/** Gives new tables their cluster version, as if a checkpoint had stored it. */
public final class TestVersions {
  private TestVersions() {}

  public static Tables latest(Tables tables) {
    return atVersion(VersionedStore.LAST_RULES, tables);
  }

  /** Leaves tables that already hold a state as they are. */
  static Tables atVersion(int rules, Tables tables) {
    if (VersionedStore.appliedIndexOf(tables) == null) {
      VersionedStore.initialize(tables, new Applied(0, 0, 0, 0, 0, new byte[0]));
      Tables checked = new CheckedTables(tables);
      Table meta = checked.open("meta");
      try (TablesWriter writer = checked.write()) {
        MetaRows.putFormat(writer, meta, rules);
        writer.commit();
      }
    }
    return tables;
  }
}
