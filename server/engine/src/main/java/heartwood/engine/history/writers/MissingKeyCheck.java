package heartwood.engine.history.writers;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Finds out whether any key of a mass deletion is still missing. It works in steps, and each step
 * resumes where the last one stopped. Confined to the thread of its keyspace.
 */
public final class MissingKeyCheck {
  /** At most this many later versions of a key are searched for an undo. */
  private static final int MAX_VERSIONS = 16;

  /** What has become of a removed key. */
  enum Outcome {
    MISSING,
    REWOUND,
    /**
     * There is nothing to restore: a client has written the key again, it would have expired, or
     * history no longer has it.
     */
    OBSOLETE
  }

  /** The result of a step. */
  public enum Progress {
    KEY_IS_MISSING,
    UNFINISHED,
    NONE_IS_MISSING
  }

  private final Deletion deletion;
  private final IntPredicate isRewind;

  /** The last change that was checked. No key that was removed up to it is missing. */
  private ChangeId checked;

  /**
   * @param isRewind whether the command with this id is an undo
   */
  public MissingKeyCheck(Deletion deletion, IntPredicate isRewind) {
    this.deletion = deletion;
    this.isRewind = isRewind;
    checked = ChangeId.endOf(deletion.firstRevision() - 1);
  }

  public Progress step(Keyspace present, int maxChanges) {
    long horizon = present.history().past().horizon();
    if (deletion.lastRevision() <= horizon) {
      return Progress.NONE_IS_MISSING;
    }
    List<Integer> commands = deletion.commands();
    List<GlobPattern> globs =
        deletion.patterns().stream().map(each -> new GlobPattern(each.glob())).toList();
    checked = checked.revision() <= horizon ? ChangeId.endOf(horizon) : checked;
    try (ChangeScan change = new ChangeScan(present, checked, deletion.lastRevision())) {
      for (int i = 0; change.next(); i++) {
        if (i == maxChanges) {
          return Progress.UNFINISHED;
        } else if (change.database() == deletion.database
            && commands.contains(change.operation())
            && deletion.connections.includes(change.sender().connection())
            && change.isRemoval()
            && globs.stream().anyMatch(each -> each.matches(change.key()))
            && outcomeOf(change, present, isRewind) == Outcome.MISSING) {
          return Progress.KEY_IS_MISSING;
        }
        checked = change.id();
      }
    }
    return Progress.NONE_IS_MISSING;
  }

  /**
   * What has become of a removed key since.
   *
   * @param removal a scan that is positioned on the change that removed the key
   */
  static Outcome outcomeOf(ChangeScan removal, Keyspace present, IntPredicate isRewind) {
    long revision = removal.id().revision();
    byte[] rawKey = removal.rawKey();
    Past past = present.history().past();
    try (Past.Versions versions =
        past.versions(rawKey, revision, present.history().lastRevision())) {
      boolean isWritten = false;
      for (int i = 0; i < MAX_VERSIONS && versions.next(); i++) {
        if (i == 0
            && versions.died() != Past.Versions.ALIVE
            && isRewind.test(KeyHistory.firstOperationOf(present, versions.died()))) {
          break; // An undo wrote this version, but a later undo took it back.
        } else if (isRewind.test(KeyHistory.firstOperationOf(present, versions.born()))) {
          return Outcome.REWOUND;
        }
        isWritten = true;
      }
      if (isWritten) {
        return Outcome.OBSOLETE;
      }
    }
    Row old = past.at(revision - 1).get(rawKey);
    long goneAt = old == null ? KeyEntry.NO_EXPIRY : MetadataRow.goneAtOf(old.value());
    boolean isLost =
        old == null
            || present.clock().isDue(goneAt)
            || new MomentGuard(present.history(), revision - 1)
                .hides(past.at(revision - 1), rawKey, removal.key());
    // A flush gives a database a new key prefix, so the key may exist again under another row.
    return isLost || present.find(removal.database(), removal.key()).exists()
        ? Outcome.OBSOLETE
        : Outcome.MISSING;
  }
}
