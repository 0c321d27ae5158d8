package heartwood.engine.history.rewind;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.KeyChange;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.limit.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Lists in pages what the writes that an undo selects did to one key, newest first, and which other
 * keys they wrote. Confined to the thread of its keyspace, for one page.
 */
public final class UndoneWrites {
  /** The most changes and other keys that are shown of one write. */
  private static final int MAX_SHOWN = 100;

  private static final int MAX_VALUE_BYTES = 4096;

  /** A page ends once it has read this many rows. A shown name or value counts by its length. */
  private static final int PAGE_ROWS = 10_000;

  public record Key(int database, byte[] name) {}

  /**
   * What one selected write did to the key, and which other keys it wrote.
   *
   * @param isCut whether changes are left out, as all those of a flush are
   * @param otherCount how many other keys it wrote that the user may read
   */
  public record Write(
      long revision,
      int command,
      List<Change> changes,
      boolean isCut,
      long otherCount,
      List<Key> others) {}

  private final KeyPast past;
  private final UndoScope scope;
  private final Keyspace keyspace;
  private final Predicate<byte[]> mayRead;
  private final Slice slice = Slice.ofRows(PAGE_ROWS);
  private final List<Write> found = new ArrayList<>();
  private long next;

  private final LongPredicate isSelected;

  /**
   * @param isSelected tests the revisions of the key
   */
  public UndoneWrites(
      KeyPast past, UndoScope scope, Predicate<byte[]> mayRead, LongPredicate isSelected) {
    this.past = past;
    this.scope = scope;
    this.keyspace = past.keyspace;
    this.mayRead = mayRead;
    this.isSelected = isSelected;
  }

  /** What {@link #page} has found. */
  public List<Write> found() {
    return found;
  }

  /**
   * Finds at most {@code count} writes, and returns the next cursor. A cursor is the revision at
   * which to continue. It is 0 for the first page, and after the last.
   */
  public long page(long cursor, long count) {
    long until = scope.untilRevision();
    next = cursor == 0 ? until : Math.min(cursor, until);
    boolean isWhole =
        next <= scope.toRevision()
            || past.walk(
                scope.toRevision(),
                next,
                (newer, older) -> {
                  next = newer.revision();
                  if (found.size() >= count || slice.isOverdrawn()) {
                    return false;
                  }
                  spend(1);
                  if (isSelected.test(next)) {
                    found.add(describe(next));
                  }
                  return true;
                });
    return isWhole ? 0 : next;
  }

  private Write describe(long revision) {
    List<Key> others = new ArrayList<>();
    long otherCount = 0;
    boolean isReset = false;
    try (ChangeScan scan = new ChangeScan(keyspace, new ChangeId(revision, 0), revision)) {
      while (scan.next()) {
        spend(1);
        boolean isHere = scan.database() == keyspace.databases().selected();
        if (scan.isReset()) {
          isReset |= isHere;
        } else if (!(isHere && Arrays.equals(scan.key(), past.key))
            && isShown(scan)
            && ++otherCount <= MAX_SHOWN) {
          byte[] name = ShownValue.cutName(scan.key());
          slice.takeRows(0, name.length);
          others.add(new Key(scan.database(), name));
        }
      }
    }
    DiffPage page = new DiffPage(MAX_SHOWN, MAX_VALUE_BYTES);
    boolean isComplete = !isReset && diff(revision, page);
    spend(page.work() / DiffPage.ROW_WORK);
    List<Change> changes = page.take();
    changes.forEach(each -> each.fields().values().forEach(text -> slice.takeRows(0, text.length)));
    return new Write(revision, past.commandOf(revision), changes, !isComplete, otherCount, others);
  }

  /** Whether the user may see the current key. Rights cannot be checked for a truncated name. */
  private boolean isShown(ChangeScan scan) {
    return scan.database() != Namespaces.NO_DATABASE
        && !scan.isTruncated()
        && mayRead.test(scan.key());
  }

  private boolean diff(long revision, DiffPage page) {
    byte[] rawKey = keyspace.at(revision, 0).rowKey(keyspace.databases().selected(), past.key);
    KeyChange change = new KeyChange(keyspace, revision, past.key, rawKey);
    if (change.mayScanLong()) {
      // Nodes may disagree on this test. So it may move a read to another thread, but must not
      // change the reply.
      keyspace.budget().requireShort(Integer.MAX_VALUE);
    }
    return change.unknown() == null && change.diff(page);
  }

  private void spend(long rows) {
    slice.takeRows(rows, 0);
    keyspace.budget().willVisit(rows);
  }
}
