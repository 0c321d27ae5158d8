package heartwood.server.keyspace.history;

import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.KeyCopy;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.history.RewindTarget.Phase;
import heartwood.server.keyspace.job.Job;
import heartwood.server.keyspace.job.JobLimits;
import heartwood.server.keyspace.limit.Slice;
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
 * result is that of a {@link KeyRewinder} in the last revision, whatever was written, flushed or
 * swapped before. Each lookup in the past also checks that the old value was not purged.
 *
 * <p>Its bytes in the head of the {@link Job}, big endian. Each key is a {@link RewindTarget}:
 *
 * <pre>
 *   dry run 1 │ lists keys 1 │ cursor 8 │ until 8 │ confirmed revision 8 │ first stamp 8 │
 *   number of keys 4 │ next key 4
 * </pre>
 */
public final class RewindJob {
  /** Stands for a cursor or a revision that the command does not have. */
  public static final long NONE = -1;

  private static final int HEAD_BYTES = 42;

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
   */
  public record Mode(boolean isDryRun, boolean listsKeys, long cursor, long untilRevision) {}

  private final Keyspace keyspace;
  private final Job job;
  private final Mode mode;
  private final KeyRewinder rewinding;

  /** The stamp of the first slice. Fields that had expired by then are not copied. */
  private final long firstStampMillis;

  /** Null where a key was not read in this revision. */
  private final @Nullable RewindTarget[] targets;

  private long confirmedRevision;

  /** The key at which the next slice begins. */
  private int next;

  /** The last moment that was opened. Most keys of a job have the same one. */
  private @Nullable Keyspace lastMoment;

  private RewindJob(
      Keyspace keyspace,
      Job job,
      Mode mode,
      long confirmedRevision,
      long firstStampMillis,
      int keyCount) {
    this.keyspace = keyspace;
    this.job = job;
    this.mode = mode;
    this.confirmedRevision = confirmedRevision;
    this.firstStampMillis = firstStampMillis;
    this.targets = new RewindTarget[keyCount];
    this.rewinding = new KeyRewinder(keyspace, mode.isDryRun());
  }

  /** Begins a job in the selected database. */
  public static RewindJob begin(Keyspace keyspace, Plan plan, JobLimits limits) {
    long oldest = keyspace.lastRevision();
    for (Keyspace moment : plan.moments()) {
      oldest = Math.min(oldest, moment.context().revision());
    }
    RewindJob begun =
        new RewindJob(
            keyspace,
            Job.begin(keyspace, oldest, limits),
            plan.mode(),
            plan.confirmedRevision(),
            keyspace.context().stampMillis(),
            plan.keys().size() + plan.missing().size());
    Set<ByteBuffer> named = new HashSet<>();
    for (int i = 0; i < plan.keys().size(); i++) {
      byte[] key = plan.keys().get(i);
      CommandContext then = plan.moments().get(i).context();
      Phase phase =
          plan.mode().isDryRun() || named.add(ByteBuffer.wrap(key)) ? Phase.NEW : Phase.REPEATED;
      begun.targets[i] = new RewindTarget(key, then.revision(), then.stampMillis(), phase);
    }
    for (int i = 0; i < plan.missing().size(); i++) {
      begun.targets[plan.keys().size() + i] = RewindTarget.of(plan.missing().get(i));
    }
    return begun;
  }

  /** The job with an id, whose database must be selected; null if it is not running. */
  public static @Nullable RewindJob find(Keyspace keyspace, long id) {
    Job job = Job.find(keyspace, id);
    if (job == null) {
      return null;
    }
    ByteBuffer head = job.storedBytes();
    RewindJob found =
        new RewindJob(
            keyspace,
            job,
            new Mode(head.get() == 1, head.get() == 1, head.getLong(), head.getLong()),
            head.getLong(),
            head.getLong(),
            head.getInt());
    found.next = head.getInt();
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
    Slice slice = job.slice();
    int first = next;
    // The keys of earlier slices come last. Clients may have written them since.
    for (int i = 0; i < targets.length; i++) {
      next = (first + i) % targets.length;
      if (!prepare(target(next), slice)) {
        return false;
      }
    }
    return !slice.isOverdrawn();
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
    return mode.untilRevision() != NONE
        && !target.isMissing()
        && LaterWrites.exist(keyspace, target.key, mode.untilRevision());
  }

  /** Switches all keys and ends the job. {@link #advance} must have just returned true. */
  public List<KeyRewinder.Result> finish() {
    boolean[] areKept = new boolean[targets.length];
    for (int i = 0; i < targets.length; i++) {
      areKept[i] = isKept(target(i)); // History is read before any key is written.
    }
    List<KeyRewinder.Result> results = new ArrayList<>();
    for (int i = 0; i < targets.length; i++) {
      RewindTarget target = target(i);
      results.add(rewind(target, areKept[i]));
      if (target.objectId() != KeyEntry.NO_OBJECT) {
        job.drop(target.objectId()); // The key was skipped, or its old value has expired.
      }
    }
    job.end(targets.length);
    keyspace.destructiveWrites().endRewind(job.id());
    return results;
  }

  private KeyRewinder.Result rewind(RewindTarget target, boolean isKept) {
    if (target.isMissing()) {
      return new KeyRewinder.Result(KeyRewinder.Outcome.valueOf(target.phase().name()), 0);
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
      if (target != null && target.isChanged()) {
        job.savePart(i, target.encode());
      }
    }
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    head.put((byte) (mode.isDryRun() ? 1 : 0)).put((byte) (mode.listsKeys() ? 1 : 0));
    head.putLong(mode.cursor()).putLong(mode.untilRevision());
    head.putLong(confirmedRevision).putLong(firstStampMillis);
    job.save(head.putInt(targets.length).putInt(next).flip(), goesOn);
  }

  /** The name of the key with this number. */
  public byte[] key(int number) {
    return target(number).key;
  }

  private RewindTarget target(int number) {
    RewindTarget target = targets[number];
    if (target == null) {
      target = RewindTarget.decode(job.part(number));
      targets[number] = target;
    }
    return target;
  }

  private Keyspace momentOf(RewindTarget target) {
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
