package heartwood.engine.keyspace.limit;

import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;

/**
 * Counts the steps of an entry's logged commands, and remembers whether the log is cut. Confined to
 * the thread of its keyspace.
 *
 * <p>An entry that passes its step budget <em>cuts</em> the log. All later commands are skipped,
 * until an entry resumes or a new term begins. The cut is stored, because a restart, a snapshot or
 * a backup may fall between the two.
 *
 * <p>A command may also have a <em>cap</em> on the steps of its scripts. If they pass it, the
 * command is discarded, and the cut falls before it.
 *
 * <p>Invariant: the steps are the same on every node. A change of a cost needs a cluster version.
 *
 * <p>A skipped command gets no revision, and its ticket and {@code ONCE} token stay unused. The
 * leader logs it again, in its client's order. The first command after a resume always runs, unless
 * it passes its cap.
 */
public final class EntrySteps implements RevisionParticipant {
  public static final long NO_CAP = Long.MAX_VALUE;

  private static final int STEPS_A_ROW = 100;
  private static final int WRITTEN_BYTES_A_STEP = 32;

  /** Among the COUNTER rows of {@code KeyLayout}. Its value is {@code format(1) term(8)}. */
  private static final byte[] CUT_KEY = {0x42, 4};

  private static final byte FORMAT = 1;

  /** The term in which the log is cut, or 0. Persistent. */
  private long cutTerm;

  private long storedCutTerm;
  private long term;
  private long stepsLeft;
  private long scriptSteps;
  private long capSteps = NO_CAP;

  @Override
  public void onLoad(ReadTxn txn) {
    Row row = txn.get(CUT_KEY);
    cutTerm = row == null ? 0 : row.value().getLong(row.value().position() + 1);
    storedCutTerm = cutTerm;
  }

  /** Stores the cut, if the entry has changed it. */
  @Override
  public void onEntryEnd(WriteTxn txn) {
    if (cutTerm != storedCutTerm) {
      txn.put(CUT_KEY, ByteBuffer.allocate(1 + Long.BYTES).put(FORMAT).putLong(cutTerm).array());
      storedCutTerm = cutTerm;
    }
  }

  public void beginEntry(long entryTerm, long budgetSteps, boolean resumes) {
    term = entryTerm;
    stepsLeft = budgetSteps;
    if (resumes || cutTerm != term) {
      cutTerm = 0;
    }
  }

  /** Whether further commands must be skipped. */
  public boolean isCut() {
    return cutTerm != 0;
  }

  public void beginCommand() {
    scriptSteps = 0;
  }

  /** Sets the cap of the next logged command. */
  public void cap(long steps) {
    capSteps = steps;
  }

  /**
   * Returns the steps that the cap leaves to the running script, which has used so many.
   *
   * @throws StoppedWriteException if the cap is passed
   */
  public long requireWithinCap(long usedSteps) {
    if (capSteps == NO_CAP) {
      return NO_CAP;
    }
    if (usedSteps > capSteps - scriptSteps) {
      throw new StoppedWriteException();
    }
    return capSteps - scriptSteps - usedSteps;
  }

  /** Cuts the log before a command that has passed its cap. */
  public void cut() {
    cutTerm = term;
  }

  /** The steps of the current command's scripts that have ended. */
  public long scriptSteps() {
    return scriptSteps;
  }

  /** Counts a script of the current command. */
  public void onScript(long steps) {
    scriptSteps += steps;
  }

  /** Charges for the logged command that was just committed or discarded. Returns its steps. */
  public long endCommand(long visitedRows, long writtenRows, long writtenBytes) {
    // A command announces its rows from a client's count, which may have any size.
    long visited = Math.max(0, Math.min(Integer.MAX_VALUE, visitedRows));
    long rowSteps = STEPS_A_ROW * (visited + writtenRows) + writtenBytes / WRITTEN_BYTES_A_STEP;
    long steps = Math.max(scriptSteps, rowSteps); // A script's steps include its rows.
    capSteps = NO_CAP;
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      cutTerm = term;
    }
    return steps;
  }
}
