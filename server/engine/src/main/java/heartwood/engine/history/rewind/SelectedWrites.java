package heartwood.engine.history.rewind;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the writes that an undo would take, for its preview. A write is a revision that changed a
 * selected key. It reads one page of the list of changes, and no value. Confined to the thread of
 * its keyspace, valid within one command.
 */
public final class SelectedWrites {
  /**
   * Which keys the undo selects.
   *
   * @param isVisible tests whether the user may read a key. Other keys are not counted at all
   */
  public record Keys(
      IntPredicate hasDatabase, Predicate<byte[]> isSelected, Predicate<byte[]> isVisible) {}

  public record Writer(@Nullable Author author, long connection) {}

  private final Keyspace keyspace;
  private final WriteSelector selector;
  private final Keys keys;
  private final UndoScope.Operations operations;
  private final Map<Writer, Long> writeCounts = new LinkedHashMap<>();
  private long unknownCount;
  private long partialCount;

  // What the changes of the current revision have shown so far.

  private @Nullable Writer taken;
  private boolean hasUnknownSender;
  private boolean hasKeyLeftOut;

  public SelectedWrites(
      Keyspace keyspace, WriteSelector selector, Keys keys, UndoScope.Operations operations) {
    this.keyspace = keyspace;
    this.selector = selector;
    this.keys = keys;
    this.operations = operations;
  }

  /**
   * Reads whole revisions in {@code after < r <= until}, until it has seen {@code count} changes.
   * Returns the revision after which to go on, or 0 at the end.
   */
  public long page(long after, long until, long count) {
    if (after >= until) {
      return 0;
    }
    long revision = after;
    try (ChangeScan scan = new ChangeScan(keyspace, ChangeId.endOf(after), until)) {
      WriteSelector.Write write = new ScannedWrite(scan, operations);
      for (long seen = 0; scan.next(); seen++) {
        keyspace.budget().onRow();
        if (scan.id().revision() != revision) {
          endRevision();
          if (seen >= count) {
            return revision;
          }
          revision = scan.id().revision();
        }
        take(scan, write);
      }
    }
    endRevision();
    return 0;
  }

  private void take(ChangeScan scan, WriteSelector.Write write) {
    if (!counts(scan)) {
      return;
    }
    boolean isSelected =
        keys.hasDatabase().test(scan.database())
            && (scan.isReset() || keys.isSelected().test(scan.key()));
    if (isSelected && selector.matches(write)) {
      taken = taken != null ? taken : new Writer(scan.author(), scan.sender().connection());
    } else {
      hasUnknownSender = hasUnknownSender || (isSelected && selector.mayMatch(write));
      hasKeyLeftOut |= !scan.isReset(); // FLUSHALL also lists databases that were empty.
    }
  }

  /** No undo takes an expiry, an eviction or the write of a key without history. */
  private boolean counts(ChangeScan scan) {
    if (scan.database() == Namespaces.NO_DATABASE || !operations.isCommand(scan.operation())) {
      return false;
    }
    return scan.isReset()
        || (scan.isKeyAccepted(keys.isVisible())
            && keyspace
                    .history()
                    .floorOfExclusion(scan.id().revision() - 1, scan.database(), scan.key())
                == null);
  }

  private void endRevision() {
    if (taken != null) {
      writeCounts.merge(taken, 1L, Long::sum);
      partialCount += hasKeyLeftOut ? 1 : 0;
    } else if (hasUnknownSender) {
      unknownCount++;
    }
    taken = null;
    hasUnknownSender = false;
    hasKeyLeftOut = false;
  }

  /** How many selected writes of the page each writer has made. */
  public Map<Writer, Long> writeCounts() {
    return writeCounts;
  }

  /** How many writes are not selected only because history lacks their address or connection. */
  public long unknownCount() {
    return unknownCount;
  }

  /** How many selected writes also changed a key in which they are not undone. */
  public long partialCount() {
    return partialCount;
  }

  /** The current change of a scan. */
  private record ScannedWrite(ChangeScan scan, UndoScope.Operations operations)
      implements WriteSelector.Write {
    @Override
    public @Nullable Author author() {
      return scan.author();
    }

    @Override
    public Sender sender() {
      return scan.sender();
    }

    @Override
    public int command() {
      return scan.operation();
    }

    @Override
    public List<Integer> commands() {
      return scan.commands();
    }

    @Override
    public Removal removal() {
      return Removal.in(scan);
    }

    @Override
    public boolean isRewind() {
      return operations.isRewind(scan.operation());
    }
  }
}
