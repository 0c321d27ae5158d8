package heartwood.engine.history.rewind;

import heartwood.engine.history.MissingKeys;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.RewindTarget.Phase;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.history.rewind.ValueRestorer.Result;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.KeyCopy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rewinds keys of any size. Each revision compares or copies one <i>slice</i>, a limited amount of
 * their elements, and no client sees the copies. The last revision gives all keys their new values
 * at once. Confined to the thread of its keyspace, valid within one revision.
 *
 * <p>The job locks nothing. It remembers names, and looks them up again in each slice. So the
 * result is that of a {@link ValueRestorer} in the last revision, whatever was written, flushed or
 * swapped before. Each lookup in the past also checks that the old value was not purged.
 *
 * <p>Its bytes in the head of the {@link Job}, big endian. Each key is a {@link RewindTarget}:
 *
 * <pre>
 *   flags 1 │ more flags 1 │ cursor 8 │ until 8 │ confirmed revision 8 │ first stamp 8 │
 *   number of keys 4 │ next key 4 │ with MEASURES_SPACE: earlier bytes 8 │
 *   what an {@code UndoJob} adds
 * </pre>
 *
 * <p>A {@link RestoreJob} gives keys their values of a moment. An {@code UndoJob} undoes an {@link
 * UndoScope}.
 */
public abstract class RewindJob {
  /** Stands for a cursor or a revision that the command does not have. */
  public static final long NONE = -1;

  private static final int HEAD_BYTES = 42;

  /** The rows that one revision may read to find {@link MemberEdits}. Further keys are copied. */
  private static final int EDIT_SEARCH_ROWS = 20_000;

  private static final int IS_DRY_RUN = 1;

  /**
   * The flags from here to TREATS_EXPIRED_VALUES store the job's {@link UndoRules}, except
   * RESTORES_INDEXES and LISTS_CAUSES.
   */
  private static final int READS_MARKS = 2;

  private static final int RESTORES_INDEXES = 4;
  private static final int KNOWS_UNDOS = 8;
  private static final int LISTS_CAUSES = 16;
  private static final int CHECKS_SEQUENCES = 32;
  private static final int SKIPS_FINISHED_UNDOS = 64;
  private static final int TREATS_EXPIRED_VALUES = 128;

  /** The flags in the second byte. The bit 4 marks a {@code PatchJob}. */
  private static final int LISTS_KEYS = 1;

  private static final int MEASURES_SPACE = 2;
  private static final int SELECTS_SENDERS = 64;
  private static final int SELECTS_PARTS = 128;

  /**
   * What a command asks for.
   *
   * @param moments the past state to restore for each key, from {@link Keyspace#at}
   * @param missing further keys that lack history, so that the reply only names them
   * @param confirmedRevision the database must not change after it; or {@link #NONE}
   * @param indexRevision the revision whose dropped search indexes come back too; or {@link #NONE}
   */
  public record Plan(
      List<byte[]> keys,
      List<Keyspace> moments,
      List<MissingKeys.Key> missing,
      Mode mode,
      long confirmedRevision,
      long indexRevision) {}

  /**
   * The options of a job. A <i>page</i> is one call of a REWIND that walks the keys with a cursor.
   *
   * @param listsKeys whether the reply of a page names its keys
   * @param listsCauses whether it also has the causes of conflicts, and the dropped indexes
   * @param cursor the cursor of the next page, for the reply; or {@link #NONE}
   * @param untilRevision keys that were written after it keep their values; or {@link #NONE}
   * @param scope null if the command is a plain restore, without a selector or a policy for
   *     conflicts
   * @param earlierBytes the space that the earlier pages of a dry run need; or {@link #NONE}
   */
  public record Mode(
      boolean isDryRun,
      boolean listsKeys,
      boolean listsCauses,
      long cursor,
      long untilRevision,
      @Nullable UndoScope scope,
      long earlierBytes) {
    /** Whether the reply says how much space the undo needs. */
    public boolean measuresSpace() {
      return earlierBytes != NONE;
    }
  }

  /**
   * The result for a key.
   *
   * @param isInPlace whether only a few of its members are written
   * @param sources the revisions whose values an undo copies, if the job measures space. Empty
   *     before version 12, whose entries must keep their reads
   */
  public record KeyResult(byte[] key, Result result, boolean isInPlace, List<Long> sources) {
    public KeyResult(byte[] key, Result result) {
      this(key, result, false, List.of());
    }
  }

  /**
   * What a job begins with.
   *
   * @param firstStampMillis fields that had expired by then are not copied
   */
  public record Head(
      Mode mode,
      UndoRules rules,
      boolean restoresIndexes,
      long confirmedRevision,
      long firstStampMillis,
      int keyCount) {}

  /** Makes the jobs of the undos from before cluster version 13. */
  public interface Undos {
    RewindJob begin(Keyspace keyspace, Job job, Head head, UndoScope.Operations operations);

    /**
     * @param rest the part of the stored head after the scope
     */
    RewindJob resume(
        Keyspace keyspace,
        Job job,
        Head head,
        UndoScope.Operations operations,
        long credit,
        ByteBuffer rest);
  }

  protected final Keyspace keyspace;
  protected final Job job;
  protected final Head head;
  protected final Mode mode;
  protected final UndoScope.Operations operations;
  private final ValueRestorer rewinding;
  private final Slice editSearch = Slice.ofRows(EDIT_SEARCH_ROWS);

  /** The job's keys. Each is null until this revision has read it from the stored job. */
  private final @Nullable RewindTarget[] targets;

  private long confirmedRevision;

  /** The position of the key at which the next slice begins. */
  private int next;

  protected RewindJob(Keyspace keyspace, Job job, Head head, UndoScope.Operations operations) {
    this.keyspace = keyspace;
    this.job = job;
    this.head = head;
    this.mode = head.mode();
    this.operations = operations;
    this.confirmedRevision = head.confirmedRevision();
    this.targets = new RewindTarget[head.keyCount()];
    this.rewinding = new ValueRestorer(keyspace, mode.isDryRun());
  }

  /** Begins a job in the selected database. */
  public static RewindJob begin(
      Keyspace keyspace,
      Plan plan,
      JobLimits limits,
      UndoScope.Operations operations,
      Undos undos) {
    boolean restoresIndexes = plan.indexRevision() != NONE;
    long oldest = restoresIndexes ? plan.indexRevision() : keyspace.history().lastRevision();
    for (Keyspace moment : plan.moments()) {
      oldest = Math.min(oldest, moment.context().revision());
    }
    Job job = Job.begin(keyspace, oldest, limits);
    Head head =
        new Head(
            plan.mode(),
            UndoRules.of(keyspace),
            restoresIndexes,
            plan.confirmedRevision(),
            keyspace.context().stampMillis(),
            plan.keys().size() + plan.missing().size());
    RewindJob begun =
        plan.mode().scope() == null
            ? new RestoreJob(keyspace, job, head, operations)
            : undos.begin(keyspace, job, head, operations);
    Set<ByteBuffer> named = new HashSet<>();
    for (int i = 0; i < plan.keys().size(); i++) {
      byte[] key = plan.keys().get(i);
      CommandContext then = plan.moments().get(i).context();
      Phase phase =
          plan.mode().isDryRun() || named.add(ByteBuffer.wrap(key)) ? Phase.NEW : Phase.REPEATED;
      RewindTarget target = new RewindTarget(key, then.revision(), then.stampMillis(), phase);
      begun.onNewTarget(target, i);
      begun.targets[i] = target;
    }
    for (int i = 0; i < plan.missing().size(); i++) {
      begun.targets[plan.keys().size() + i] = RewindTarget.of(plan.missing().get(i));
    }
    return begun;
  }

  /** The job with an id, whose database must be selected; null if it is not running. */
  public static @Nullable RewindJob find(
      Keyspace keyspace, long id, UndoScope.Operations operations, Undos undos) {
    Job job = Job.find(keyspace, id);
    if (job == null) {
      return null;
    }
    ByteBuffer in = job.storedBytes();
    ByteBuffer rest = in.duplicate().position(HEAD_BYTES);
    int flags = in.get();
    int moreFlags = in.get();
    long earlierBytes = (moreFlags & MEASURES_SPACE) != 0 ? rest.getLong() : NONE;
    UndoRules rules = rulesIn(flags, moreFlags);
    long credit = rest.hasRemaining() ? rest.getLong() : 0;
    UndoScope scope = rest.hasRemaining() ? UndoScope.decode(rest, rules) : null;
    Mode mode =
        new Mode(
            (flags & IS_DRY_RUN) != 0,
            (moreFlags & LISTS_KEYS) != 0,
            (flags & LISTS_CAUSES) != 0,
            in.getLong(),
            in.getLong(),
            scope,
            earlierBytes);
    boolean restoresIndexes = (flags & RESTORES_INDEXES) != 0;
    Head head = new Head(mode, rules, restoresIndexes, in.getLong(), in.getLong(), in.getInt());
    RewindJob found =
        scope == null
            ? new RestoreJob(keyspace, job, head, operations)
            : undos.resume(keyspace, job, head, operations, credit, rest);
    found.next = in.getInt();
    return found;
  }

  private static UndoRules rulesIn(int flags, int moreFlags) {
    if ((moreFlags & SELECTS_SENDERS) != 0) {
      return (moreFlags & SELECTS_PARTS) == 0 ? UndoRules.VERSION_11 : UndoRules.VERSION_12;
    } else if ((flags & TREATS_EXPIRED_VALUES) != 0) {
      return UndoRules.VERSION_10;
    } else if ((flags & CHECKS_SEQUENCES) != 0) {
      return (flags & SKIPS_FINISHED_UNDOS) == 0 ? UndoRules.VERSION_7 : UndoRules.VERSION_9;
    } else if ((flags & READS_MARKS) != 0) {
      return (flags & KNOWS_UNDOS) == 0 ? UndoRules.VERSION_5 : UndoRules.VERSION_6;
    }
    return UndoRules.VERSION_4;
  }

  /**
   * For REWIND AS: makes a new job copy the old value of another key to its only key, which must
   * not exist.
   *
   * @param isRenewed whether an expired value is copied too, with the TTLs that it had left
   */
  public void copyFrom(byte[] source, boolean isRenewed) {
    target(0).source = source;
    target(0).isRenewed = isRenewed;
  }

  /** Whether {@link #copyFrom} was called. */
  public boolean isCopy() {
    return targets.length == 1 && target(0).source != null;
  }

  public long oldestRevision() {
    return job.pinnedRevision();
  }

  public Mode mode() {
    return mode;
  }

  /** The revision after which the database must not change while the job runs; or {@link #NONE}. */
  public long confirmedRevision() {
    return confirmedRevision;
  }

  /** Notes that the database has not changed up to a revision, so that later checks begin there. */
  public void confirm(long revision) {
    confirmedRevision = revision;
  }

  /**
   * Does one slice of the work. Returns whether {@link #finish} can run in this revision.
   *
   * @throws BelowFloorException if an old value was purged or trimmed
   */
  public abstract boolean advance();

  /** The past state from which a key gets its whole value. */
  protected abstract Keyspace momentOf(RewindTarget target);

  /** The change to make to that old value because it has expired; null if there is none. */
  protected abstract @Nullable Substitute substituteOf(RewindTarget target);

  /** By how much a copy postpones the expiries of its fields. The same in each slice. */
  protected long delayMillis(RewindTarget target) {
    return 0;
  }

  /** Whether a key keeps its present value because of a later write. Once true, this stays true. */
  protected abstract boolean isKept(RewindTarget target);

  /**
   * Reads all history that a key still needs, and returns the step that writes the key. That step
   * returns null if the key has no result to report.
   */
  protected abstract Supplier<@Nullable Result> lastStepOf(RewindTarget target);

  protected abstract void savePart(RewindTarget target, int number);

  protected abstract RewindTarget readPart(int number);

  protected void onNewTarget(RewindTarget target, int number) {}

  /** Appends the subclass's state to the stored head. */
  protected void saveRest(StateWriter out) {}

  /** Works on each key in turn. Returns the first one that is not ready, or null. */
  protected final @Nullable RewindTarget prepareAll(Predicate<RewindTarget> prepare) {
    int first = next;
    // The keys of earlier slices come last. Clients may have written them since.
    for (int i = 0; i < targets.length; i++) {
      next = (first + i) % targets.length;
      if (!prepare.test(target(next))) {
        return target(next);
      }
    }
    return null;
  }

  /** Compares and copies a key's old value. Returns false if the slice is used up. */
  protected final boolean prepareWhole(RewindTarget target, Slice slice) {
    if (target.isMissing()) {
      return true;
    }
    Keyspace then = momentOf(target);
    Substitute substitute = substituteOf(target);
    KeyEntry was = ValueRestorer.oldValue(target.oldKey(), then, substitute);
    if (!was.hasElementRows()
        || (substitute == null && rewinding.hasExpired(target.oldKey(), then))) {
      return true;
    }
    KeyEntry is = keyspace.find(target.key);
    if (head.rules().editsInPlace()
        && target.phase() == Phase.NEW
        && substitute == null
        && target.source == null) {
      target.edits = MemberEdits.toOldValue(keyspace, is, then, was, editSearch);
      if (target.edits != null) {
        return true;
      }
    }
    if (!target.compare(keyspace, is, then, was, slice)) {
      return false;
    }
    return mode.isDryRun()
        || target.phase() != Phase.DIFFERENT
        || isKept(target)
        || target.copy(
            keyspace,
            is,
            was,
            new KeyCopy(keyspace, was.linkedRows(then.reads()), head.firstStampMillis())
                .postponing(delayMillis(target)),
            slice);
  }

  /** Writes all keys and ends the job. {@link #advance} must have just returned true. */
  public List<KeyResult> finish() {
    List<Supplier<@Nullable Result>> lastSteps = new ArrayList<>();
    for (int i = 0; i < targets.length; i++) {
      lastSteps.add(lastStepOf(target(i))); // History is read before any key is written.
    }
    List<KeyResult> results = new ArrayList<>(droppedIndexes());
    for (int i = 0; i < targets.length; i++) {
      RewindTarget target = target(i);
      boolean isInPlace = target.edits != null || (target.undo != null && target.undo.isInPlace());
      List<Long> sources =
          target.undo != null && mode.measuresSpace() && head.rules().selectsParts()
              ? target.undo.sourceRevisions()
              : List.of();
      Result result = lastSteps.get(i).get();
      if (result != null) {
        results.add(new KeyResult(target.key, result, isInPlace, sources));
      } else if (mode.cursor() == NONE) {
        results.add(new KeyResult(target.key, new Result(Outcome.UNCHANGED, 0)));
      }
      if (target.objectId() != KeyEntry.NO_OBJECT) {
        job.drop(target.objectId()); // The key was skipped, or its old value has expired.
      }
    }
    if (head.restoresIndexes() && !mode.isDryRun()) {
      Keyspace until =
          mode.untilRevision() == NONE ? keyspace : keyspace.at(mode.untilRevision(), 0);
      keyspace.participants().indexes().restore(keyspace.at(oldestRevision(), 0), until);
    }
    job.end(targets.length);
    if (mode.cursor() != NONE && !mode.isDryRun()) {
      keyspace
          .participants()
          .destructiveWrites()
          .onLoss(
              keyspace.databases().selected(), results.stream().filter(this::staysDamaged).count());
    }
    keyspace.participants().destructiveWrites().endRewind(job.id());
    return results;
  }

  /**
   * Whether the undo has left bad data in a key, so that a flush does not count as undone. A key
   * that a client has overwritten does not count. Nor does an expired old value if the undo takes
   * the whole interval, because it would be gone without the flush too.
   */
  protected final boolean staysDamaged(KeyResult key) {
    UndoScope scope = mode.scope();
    return scope != null
        && (scope.isSelective() || key.result().outcome() != Outcome.EXPIRED)
        && scope.policy() != UndoScope.Policy.RESTORE
        && key.result().loss() > 0
        && key.result().cause() != Cause.OVERWRITTEN;
  }

  /**
   * The search indexes that were dropped in the interval, for the reply of the last page. The
   * selector does not filter them, because history does not record who dropped an index.
   */
  private List<KeyResult> droppedIndexes() {
    return droppedIndexes(keyspace, mode, head.restoresIndexes());
  }

  /** The same for any page. */
  public static List<KeyResult> droppedIndexes(
      Keyspace keyspace, Mode mode, boolean restoresIndexes) {
    UndoScope scope = mode.scope();
    if (scope == null
        || scope.isOnlyRewound()
        || scope.hasParts()
        || !mode.listsCauses()
        || mode.cursor() != 0) {
      return List.of();
    }
    Outcome outcome = restoresIndexes ? Outcome.REINDEXED : Outcome.DROPPED;
    return keyspace
        .participants()
        .indexes()
        .lost(keyspace, keyspace.at(scope.toRevision(), 0), keyspace.at(scope.untilRevision(), 0))
        .stream()
        .map(name -> new KeyResult(name, new Result(outcome, 0)))
        .toList();
  }

  protected final Result restoreWhole(RewindTarget target, boolean isKept) {
    if (target.isMissing()) {
      return new Result(Outcome.valueOf(target.phase().name()), 0);
    }
    Keyspace then = momentOf(target);
    Substitute substitute = substituteOf(target);
    if (target.source != null) {
      return rewinding.copy(target, then, substitute);
    }
    MemberEdits edits = target.edits;
    if (edits != null) {
      return rewinding.rewind(
          target.key,
          then,
          null,
          isKept,
          (is, was) -> edits.isEmpty() && is.expiry() == was.expiry(),
          (is, was) -> {
            is.setExpiry(was.expiry());
            keyspace.writer().touch(is);
            edits.applyTo(is);
          });
    }
    if (target.phase() == Phase.NEW) {
      // There are no elements to compare or copy.
      return rewinding.rewind(target.key, then, substitute, isKept);
    }
    return rewinding.rewind(
        target.key,
        then,
        substitute,
        isKept,
        (is, was) -> target.phase() == Phase.SAME || target.phase() == Phase.REPEATED,
        (is, was) -> target.installCopy(keyspace, is, was));
  }

  /** Stores the progress for the next slice. */
  public void save() {
    save(true);
  }

  /** Ends the job without writing any key. A sweep removes what it has copied. */
  public void abandon() {
    save(false);
  }

  private void save(boolean goesOn) {
    for (int i = 0; i < targets.length; i++) {
      RewindTarget target = targets[i];
      if (target != null) {
        savePart(target, i);
      }
    }
    StateWriter out = new StateWriter();
    out.flags(
        (mode.isDryRun() ? IS_DRY_RUN : 0)
            | (head.rules().readsMarks() ? READS_MARKS : 0)
            | (head.rules().knowsEarlierUndos() ? KNOWS_UNDOS : 0)
            | (head.rules().checksSequences() ? CHECKS_SEQUENCES : 0)
            | (head.rules().skipsFinishedUndos() ? SKIPS_FINISHED_UNDOS : 0)
            | (head.rules().treatsExpiredValues() ? TREATS_EXPIRED_VALUES : 0)
            | (mode.listsCauses() ? LISTS_CAUSES : 0)
            | (head.restoresIndexes() ? RESTORES_INDEXES : 0));
    out.flags(
        (mode.listsKeys() ? LISTS_KEYS : 0)
            | (mode.measuresSpace() ? MEASURES_SPACE : 0)
            | (head.rules().selectsSenders() ? SELECTS_SENDERS : 0)
            | (head.rules().selectsParts() ? SELECTS_PARTS : 0));
    out.number(mode.cursor()).number(mode.untilRevision());
    out.number(confirmedRevision).number(head.firstStampMillis()).count(targets.length).count(next);
    if (mode.measuresSpace()) {
      out.number(mode.earlierBytes());
    }
    saveRest(out);
    job.save(out.toBuffer(), goesOn);
  }

  public byte[] key(int number) {
    return target(number).key;
  }

  protected final RewindTarget target(int number) {
    RewindTarget target = targets[number];
    if (target == null) {
      target = readPart(number);
      targets[number] = target;
    }
    return target;
  }
}
