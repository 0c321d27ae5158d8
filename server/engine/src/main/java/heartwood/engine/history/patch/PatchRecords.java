package heartwood.engine.history.patch;

import heartwood.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The patches of the selected database, newest first. Each is read once, when it is first needed.
 * Confined to the thread of its keyspace, valid within one command.
 */
public final class PatchRecords {
  private final Keyspace keyspace;
  private final List<PatchRecord> known = new ArrayList<>();

  /** All patches after this revision are known. */
  private long searchedRevision;

  public PatchRecords(Keyspace keyspace) {
    this.keyspace = keyspace;
    searchedRevision = keyspace.history().lastRevision();
  }

  /** The patches after a revision. */
  public List<PatchRecord> after(long revision) {
    while (searchedRevision > revision) {
      PatchRecord next = PatchRecord.last(keyspace, revision, searchedRevision);
      searchedRevision = next == null ? revision : next.revision - 1;
      if (next != null && next.isOf(keyspace)) {
        keyspace.meter().keep(next.heapBytes());
        known.add(next);
      }
    }
    int count = known.size();
    while (count > 0 && known.get(count - 1).revision <= revision) {
      count--;
    }
    return known.subList(0, count);
  }

  /** The patches in {@code after < r <= last}. */
  public Stream<PatchRecord> between(long after, long last) {
    return after(after).stream().filter(each -> each.revision <= last);
  }
}
