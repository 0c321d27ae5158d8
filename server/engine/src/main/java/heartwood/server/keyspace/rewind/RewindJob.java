package heartwood.server.keyspace.rewind;

import static java.util.Objects.requireNonNull;

import heartwood.server.keyspace.BelowFloorException;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.KeyCopy;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.history.LaterWrites;
import heartwood.server.keyspace.history.MissingKeys;
import heartwood.server.keyspace.job.Job;
import heartwood.server.keyspace.job.JobLimits;
import heartwood.server.keyspace.limit.Slice;
import heartwood.server.keyspace.rewind.RewindTarget.Phase;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rewinds keys of any size. Each revision compares or copies one slice of their elements, and no
 * client sees the copies. The last revision switches all keys at once. Confined to the thread of
 * its keyspace, valid within one revision.
 *
 * <p>The job locks nothing. It remembers names, and looks them up again in each slice. So the
 * result is that of a {@link ValueRestorer} in the last revision, whatever was written, flushed or
 * swapped before. Each lookup in the past also checks that the old value was not purged.
 *
 * <p>Its bytes in the head of the {@link Job}, big endian. Each key is a {@link RewindTarget}:
 *
 * <pre>
 *   dry run 1 │ lists keys 1 │ cursor 8 │ until 8 │ confirmed revision 8 │ first stamp 8 │
 *   number of keys 4 │ next key 4 │ only with a damage: credit 8 │ see {@link Damage}
 * </pre>
 *
 * <p>In the undo of a damage, each key also has a {@link KeyUndo}. Its part then begins with a
 * flag, the key's name and the progress of that undo.
 */
public final class RewindJob {
  /** Stands for a cursor or a revision that the command does not have. */
  public static final long NONE = -1;

  private static final int HEAD_BYTES = 42;

  /** A merge that is this many doubled slices behind its writers gives up. */
  private static final int MAX_DEBT = 32;

  /**
   * What a command asks for.
   *
   * @param moments for each key, from {@link Keyspace#at}
   * @param missing further keys, which the reply only names
   * @param confirmedRevision the database must not change after it; or {@link #NONE}
   */
  public record Plan(
      List<byte[]> keys,
      List<Keyspace> moments,
      List<MissingKeys.Key> missing,
      Mode mode,
      long confirmedRevision) {}

  /**
   * What stays the same throughout a job.
   *
   * @param listsKeys whether the reply of a page names its keys
   * @param cursor the cursor of the next page, for the reply; or {@link #NONE}
   * @param untilRevision keys that were written after it keep their values; or {@link #NONE}
   * @param damage null if the command names no author and no policy for conflicts
   */
  public record Mode(
      boolean isDryRun,
      boolean listsKeys,
      long cursor,
      long untilRevision,
      @Nullable Damage damage) {}

  /** The result for a key. */
  public record KeyResult(byte[] key, ValueRestorer.Result result) {}

  private final Keyspace keyspace;
  private final Job job;
  private final Mode mode;
  private final Damage.Operations operations;
  private final ValueRestorer rewinding;

  /** The stamp of the first slice. Fields that had expired by then are not copied. */
  private final long firstStampMillis;

  /** Null where a key was not read in this revision. */
  private final @Nullable RewindTarget[] targets;

  private long confirmedRevision;

  /** The key at which the next slice begins. */
  private int next;

  /**
   * The slices that did other work, less those that only caught up with writers. Below 0 the
   * writers are about as fast as the job, so each slice is twice as large as the one before.
   */
  private long credit;

  /** The last moment that was opened. Most keys of a job have the same one. */
  private @Nullable Keyspace lastMoment;

  private RewindJob(
      Keyspace keyspace,
      Job job,
      Mode mode,
      Damage.Operations operations,
      long confirmedRevision,
      long firstStampMillis,
      int keyCount) {
    this.keyspace = keyspace;
    this.job = job;
    this.mode = mode;
    this.operations = operations;
    this.confirmedRevision = confirmedRevision;
    this.firstStampMillis = firstStampMillis;
    this.targets = new RewindTarget[keyCount];
    this.rewinding = new ValueRestorer(keyspace, mode.isDryRun());
  }

  /** Begins a job in the selected database. */
  public static RewindJob begin(
      Keyspace keyspace, Plan plan, JobLimits limits, Damage.Operations operations) {
    long oldest = keyspace.lastRevision();
    for (Keyspace moment : plan.moments()) {
      oldest = Math.min(oldest, moment.context().revision());
    }
    RewindJob begun =
        new RewindJob(
            keyspace,
            Job.begin(keyspace, oldest, limits),
            plan.mode(),
            operations,
            plan.confirmedRevision(),
            keyspace.context().stampMillis(),
            plan.keys().size() + plan.missing().size());
    Set<ByteBuffer> named = new HashSet<>();
    for (int i = 0; i < plan.keys().size(); i++) {
      byte[] key = plan.keys().get(i);
      CommandContext then = plan.moments().get(i).context();
      Phase phase =
          plan.mode().isDryRun() || named.add(ByteBuffer.wrap(key)) ? Phase.NEW : Phase.REPEATED;
      RewindTarget target = new RewindTarget(key, then.revision(), then.stampMillis(), phase);
      if (plan.mode().damage() != null && phase == Phase.NEW) {
        target.undo = new KeyUndo(begun.pastOf(key), begun.placeOf(i));
      }
      begun.targets[i] = target;
    }
    for (int i = 0; i < plan.missing().size(); i++) {
      begun.targets[plan.keys().size() + i] = RewindTarget.of(plan.missing().get(i));
    }
    return begun;
  }

  /** The job with an id, whose database must be selected; null if it is not running. */
  public static @Nullable RewindJob find(Keyspace keyspace, long id, Damage.Operations operations) {
    Job job = Job.find(keyspace, id);
    if (job == null) {
      return null;
    }
    ByteBuffer head = job.storedBytes();
    ByteBuffer rest = head.duplicate().position(HEAD_BYTES);
    long credit = rest.hasRemaining() ? rest.getLong() : 0;
    Damage damage = rest.hasRemaining() ? Damage.decode(rest) : null;
    RewindJob found =
        new RewindJob(
            keyspace,
            job,
            new Mode(head.get() == 1, head.get() == 1, head.getLong(), head.getLong(), damage),
            operations,
            head.getLong(),
            head.getLong(),
            head.getInt());
    found.next = head.getInt();
    found.credit = credit;
    return found;
  }

  /** Gives the only key of a new job the old value of another. The key must not exist. */
  public void copyFrom(byte[] source) {
    target(0).source = source;
  }

  /** Whether {@link #copyFrom} was called. */
  public boolean isCopy() {
    return targets.length == 1 && target(0).source != null;
  }

  /** The oldest revision that the job reads. */
  public long oldestRevision() {
    return job.pinnedRevision();
  }

  public Mode mode() {
    return mode;
  }

  /** See {@link Plan}. */
  public long confirmedRevision() {
    return confirmedRevision;
  }

  /** The database has not changed up to this revision, so later checks may begin there. */
  public void confirm(long revision) {
    confirmedRevision = revision;
  }

  /**
   * Does one slice of the work. Returns whether the keys can be switched in this revision.
   *
   * @throws BelowFloorException if an old value was purged or trimmed
   */
  public boolean advance() {
    Slice slice = job.slice((int) Math.max(0, -credit));
    int first = next;
    // The keys of earlier slices come last. Clients may have written them since.
    for (int i = 0; i < targets.length; i++) {
      next = (first + i) % targets.length;
      RewindTarget target = target(next);
      KeyUndo undo = target.undo;
      if (!(undo == null ? prepare(target, slice) : prepare(target, undo, slice))) {
        account(undo);
        return false;
      }
    }
    return mode.damage() != null || !slice.isOverdrawn();
  }

  /** Counts a slice that has ended at a key. */
  private void account(@Nullable KeyUndo undo) {
    if (undo == null || !undo.isCatchingUp()) {
      credit += mode.damage() == null ? 0 : 1;
    } else if (--credit < -MAX_DEBT) {
      undo.giveUp();
      credit = 0;
    }
  }

  /** A key that loses its history is reported, so that it cannot stop the undo of the others. */
  private boolean prepare(RewindTarget target, KeyUndo undo, Slice slice) {
    try {
      boolean isDecided = undo.advance(slice);
      if (undo.isMerging() && target.phase() != Phase.NEW) {
        target.reset(job, Phase.NEW);
      }
      return isDecided && (undo.wholeMoment() == null || prepare(target, slice));
    } catch (BelowFloorException e) {
      undo.close();
      target.undo = null;
      target.reset(job, Phase.valueOf(e.reason().name()));
      return true;
    }
  }

  private boolean prepare(RewindTarget target, Slice slice) {
    if (target.isMissing()) {
      return true;
    }
    Keyspace then = momentOf(target);
    KeyEntry was = then.find(target.oldKey());
    if (!was.hasElementRows() || rewinding.isOver(target.oldKey(), then)) {
      return true;
    }
    KeyEntry is = keyspace.find(target.key);
    if (!target.compare(keyspace, is, then, was, slice)) {
      return false;
    }
    return mode.isDryRun()
        || target.phase() != Phase.DIFFERENT
        || isKept(target)
        || target.copy(
            keyspace, is, was, new KeyCopy(keyspace, then.reads(), firstStampMillis), slice);
  }

  /** Once true, this stays true in later slices. */
  private boolean isKept(RewindTarget target) {
    if (mode.damage() != null) {
      return target.undo != null && target.undo.isKept();
    }
    return mode.untilRevision() != NONE
        && !target.isMissing()
        && LaterWrites.exist(keyspace, target.key, mode.untilRevision());
  }

  /** Switches all keys and ends the job. {@link #advance} must have just returned true. */
  public List<KeyResult> finish() {
    boolean[] areKept = new boolean[targets.length];
    for (int i = 0; i < targets.length; i++) {
      areKept[i] = isKept(target(i)); // History is read before any key is written.
    }
    List<KeyResult> results = new ArrayList<>();
    for (int i = 0; i < targets.length; i++) {
      RewindTarget target = target(i);
      ValueRestorer.Result result =
          mode.damage() == null || target.isMissing()
              ? rewind(target, areKept[i])
              : undo(target, areKept[i]);
      if (result != null) {
        results.add(new KeyResult(target.key, result));
      } else if (mode.cursor() == NONE) {
        results.add(
            new KeyResult(
                target.key, new ValueRestorer.Result(ValueRestorer.Outcome.UNCHANGED, 0)));
      }
      if (target.objectId() != KeyEntry.NO_OBJECT) {
        job.drop(target.objectId()); // The key was skipped, or its old value has expired.
      }
    }
    job.end(targets.length);
    keyspace.destructiveWrites().endRewind(job.id());
    return results;
  }

  /** Null if the key was named before, or if the author has not written it. */
  private ValueRestorer.@Nullable Result undo(RewindTarget target, boolean isKept) {
    KeyUndo undo = target.undo;
    if (undo == null) {
      return null;
    }
    return undo.wholeMoment() == null ? undo.finish() : undo.ofWhole(rewind(target, isKept));
  }

  private ValueRestorer.Result rewind(RewindTarget target, boolean isKept) {
    if (target.isMissing()) {
      return new ValueRestorer.Result(ValueRestorer.Outcome.valueOf(target.phase().name()), 0);
    }
    Keyspace then = momentOf(target);
    if (target.source != null) {
      return rewinding.copy(target, then);
    }
    if (target.phase() == Phase.NEW) {
      return rewinding.rewind(
          target.key, then, isKept); // There are no elements to compare or copy.
    }
    return rewinding.rewind(
        target.key,
        then,
        isKept,
        (is, was) -> target.phase() == Phase.SAME || target.phase() == Phase.REPEATED,
        (is, was) -> target.switchTo(keyspace, is, was));
  }

  /** Stores the progress for the next slice. */
  public void save() {
    save(true);
  }

  /** Ends the job without a switch. A sweep removes what it has copied. */
  public void abandon() {
    save(false);
  }

  private void save(boolean goesOn) {
    for (int i = 0; i < targets.length; i++) {
      RewindTarget target = targets[i];
      if (target != null && mode.damage() != null) {
        job.savePart(i, encodeWithUndo(target));
      } else if (target != null && target.isChanged()) {
        job.savePart(i, target.encode());
      }
    }
    StateWriter rest = new StateWriter();
    if (mode.damage() != null) {
      mode.damage().encode(rest.number(credit));
    }
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES + rest.toBuffer().remaining());
    head.put((byte) (mode.isDryRun() ? 1 : 0)).put((byte) (mode.listsKeys() ? 1 : 0));
    head.putLong(mode.cursor()).putLong(mode.untilRevision());
    head.putLong(confirmedRevision).putLong(firstStampMillis);
    job.save(head.putInt(targets.length).putInt(next).put(rest.toBuffer()).flip(), goesOn);
  }

  private static Job.Part encodeWithUndo(RewindTarget target) {
    KeyUndo undo = target.undo;
    StateWriter out = new StateWriter().flag(undo != null);
    if (undo != null) {
      undo.save(out.bytes(target.key));
    }
    Job.Part whole = target.encode();
    long objectId = undo != null && undo.isMerging() ? undo.draftObjectId() : whole.objectId();
    return new Job.Part(objectId, out.rest(whole.bytes()).toBuffer());
  }

  /** The name of the key with this number. */
  public byte[] key(int number) {
    return target(number).key;
  }

  private RewindTarget target(int number) {
    RewindTarget target = targets[number];
    if (target == null) {
      Job.Part part = job.part(number);
      ByteBuffer in = part.bytes();
      KeyUndo undo =
          mode.damage() != null && StateWriter.flagIn(in)
              ? new KeyUndo(pastOf(StateWriter.bytesIn(in)), placeOf(number), in)
              : null;
      target = RewindTarget.decode(part, undo);
      targets[number] = target;
    }
    return target;
  }

  private DamagedKey pastOf(byte[] key) {
    return new DamagedKey(keyspace, requireNonNull(mode.damage()), operations, key);
  }

  private UnitMerge.Place placeOf(int number) {
    return new UnitMerge.Place(job, number, mode.isDryRun());
  }

  private Keyspace momentOf(RewindTarget target) {
    if (target.undo != null) {
      return requireNonNull(target.undo.wholeMoment());
    }
    Keyspace moment = lastMoment;
    if (moment == null
        || moment.context().revision() != target.revision
        || moment.context().stampMillis() != target.stampMillis) {
      moment = keyspace.at(target.revision, target.stampMillis);
      lastMoment = moment;
    }
    return moment;
  }
}
