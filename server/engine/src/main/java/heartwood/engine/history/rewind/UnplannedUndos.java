package heartwood.engine.history.rewind;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.LaterWrites;
import heartwood.engine.keyspace.Keyspace;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The undos from before cluster version 13. They have left no trace in a key whose value was right
 * already, so a plan cannot know which of its writes they have taken back. Confined to the thread
 * of its keyspace, valid within one command.
 */
public final class UnplannedUndos {
  private final Keyspace keyspace;
  private final UndoScope scope;
  private final IntPredicate isRewind;

  /** Those that have selected other writes than this undo; null until they are needed. */
  private @Nullable List<UndoRecord> others;

  public UnplannedUndos(Keyspace keyspace, UndoScope scope, IntPredicate isRewind) {
    this.keyspace = keyspace;
    this.scope = scope;
    this.isRewind = isRewind;
  }

  /**
   * Whether one of them came after a revision, may have selected a write of the key, and has not
   * written it.
   */
  public boolean mayHaveTakenSilently(byte[] key, long afterRevision) {
    if (others == null) {
      others =
          UndoRecord.after(keyspace, scope.toRevision()).stream()
              .filter(each -> !each.isPlanned() && !scope.contains(each.scope()))
              .toList();
    }
    return others.stream()
        .anyMatch(
            undo ->
                undo.revision() > afterRevision
                    && undo.covers(key, keyspace)
                    && LaterWrites.last(
                            keyspace, key, undo.scope().toRevision(), undo.scope().untilRevision())
                        != 0
                    && !hasWritten(undo, key));
  }

  private boolean hasWritten(UndoRecord undo, byte[] key) {
    long last = LaterWrites.last(keyspace, key, undo.first() - 1, undo.revision());
    return last != 0 && isRewind.test(KeyHistory.firstOperationOf(keyspace, last));
  }
}
