package heartwood.engine.keyspace.job;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of work that takes several revisions. A job builds objects that no key refers to
 * yet, and pins the moment that it reads. Its rows are part of the state, so it is the same on all
 * nodes and in snapshots. Confined to the thread of its keyspace, valid within one revision.
 *
 * <p>A job has a head and numbered parts. Each part may own one object. What the job does is known
 * only to its owner, such as {@code RewindJob}, which stores its own bytes in these rows. The id is
 * the revision that began the job. All numbers are big endian:
 *
 * <pre>
 *   head   45 │ 01 │ id 8            →  format 1 (1 byte) │ deadline 8 │ pinned revision 8 │
 *                                       slice bytes 4 │ idle milliseconds 4 │ owner's bytes …
 *   part   45 │ 02 │ id 8 │ part 4   →  format 1 (1 byte) │ object id 8, or 0 │ owner's bytes …
 * </pre>
 *
 * <p>Each slice moves the deadline. A job is abandoned once log time has reached its deadline: it
 * is not found any more, pins nothing, and {@link Jobs#sweep} removes its rows and objects.
 *
 * <p>A new leader does not continue a job, because a late result could overwrite what the client
 * wrote after its error.
 */
public final class Job {
  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 25;
  private static final int PART_BYTES = 9;

  /** A slice takes at most this part of the budget. The rest is for the job's rows and its end. */
  private static final int SLICES_IN_BUDGET = 8;

  /** A deadline that every stamp has reached. */
  private static final long OVER = Long.MIN_VALUE;

  /**
   * @param objectId the object that the part owns, or {@link KeyEntry#NO_OBJECT}
   * @param bytes the owner's bytes, valid until the next write
   */
  public record Part(long objectId, ByteBuffer bytes) {}

  private final Keyspace keyspace;
  private final long id;
  private final long pinnedRevision;
  private final JobLimits limits;

  /** The owner's bytes in the stored head; null if the job began in this revision. */
  private final @Nullable ByteBuffer stored;

  private Job(
      Keyspace keyspace,
      long id,
      long pinnedRevision,
      JobLimits limits,
      @Nullable ByteBuffer stored) {
    this.keyspace = keyspace;
    this.id = id;
    this.pinnedRevision = pinnedRevision;
    this.limits = limits;
    this.stored = stored;
  }

  /** Begins a job. It has no rows until it is saved, so a job of one slice never has any. */
  public static Job begin(Keyspace keyspace, long pinnedRevision, JobLimits limits) {
    return new Job(keyspace, keyspace.context().revision(), pinnedRevision, limits, null);
  }

  /** The job with an id; null if it has ended or is abandoned. */
  public static @Nullable Job find(Keyspace keyspace, long id) {
    ByteBuffer head = liveHead(keyspace.reads(), id, keyspace.context().stampMillis());
    if (head == null) {
      return null;
    }
    ByteBuffer row = ByteBuffer.wrap(KeyLayout.bytes(head));
    JobLimits limits = new JobLimits(row.getInt(17), row.getInt(21));
    return new Job(keyspace, id, pinnedRevisionOf(head), limits, row.position(HEAD_BYTES));
  }

  static @Nullable ByteBuffer liveHead(ReadTxn txn, long id, long stampMillis) {
    Row head = txn.get(KeyLayout.jobKey(id));
    return head == null || isAbandoned(head.value(), stampMillis) ? null : head.value();
  }

  static boolean isAbandoned(ByteBuffer head, long stampMillis) {
    if (head.get(head.position()) != FORMAT) {
      throw new IllegalStateException("format of a job's row: " + head.get(head.position()));
    }
    return head.getLong(head.position() + 1) <= stampMillis;
  }

  static long pinnedRevisionOf(ByteBuffer head) {
    return head.getLong(head.position() + 9);
  }

  static long objectIdOf(ByteBuffer part) {
    return part.getLong(part.position() + 1);
  }

  public long id() {
    return id;
  }

  public long pinnedRevision() {
    return pinnedRevision;
  }

  /** The owner's bytes in the head of a job that was found. */
  public ByteBuffer storedBytes() {
    return requireNonNull(stored).slice();
  }

  /** The work that this revision may do. */
  public Slice slice(int doublings) {
    return new Slice(sliceBytes(doublings));
  }

  /** The bytes of a slice that was doubled some times, as far as the budget allows. */
  public long sliceBytes(int doublings) {
    long bytes = (long) limits.sliceBytes() << Math.min(doublings, Integer.SIZE - 1);
    return Math.min(bytes, keyspace.meter().budgetBytes() / SLICES_IN_BUDGET);
  }

  public Part part(int number) {
    ByteBuffer row = requireNonNull(keyspace.reads().get(KeyLayout.jobKey(id, number))).value();
    return new Part(
        objectIdOf(row), row.slice(row.position() + PART_BYTES, row.remaining() - PART_BYTES));
  }

  public void savePart(int number, Part part) {
    ByteBuffer row = ByteBuffer.allocate(PART_BYTES + part.bytes().remaining());
    row.put(FORMAT).putLong(part.objectId()).put(part.bytes());
    keyspace.writer().rows().putRow(KeyLayout.jobKey(id, number), row.array());
  }

  /**
   * Writes the head.
   *
   * @param goesOn whether more slices follow; if not, the job is abandoned at once
   */
  public void save(ByteBuffer ownerBytes, boolean goesOn) {
    long deadline = goesOn ? keyspace.context().stampMillis() + limits.idleMillis() : OVER;
    ByteBuffer row = ByteBuffer.allocate(HEAD_BYTES + ownerBytes.remaining());
    row.put(FORMAT).putLong(deadline).putLong(pinnedRevision);
    row.putInt(limits.sliceBytes()).putInt(limits.idleMillis()).put(ownerBytes);
    keyspace.writer().rows().putRow(KeyLayout.jobKey(id), row.array());
  }

  /** Queues an object that no key will get. No moment refers to it, so it is swept at once. */
  public void drop(long objectId) {
    keyspace.writer().rows().dropObject(objectId);
  }

  /** Deletes the rows of a finished job. Each of its objects must have a key, or be dropped. */
  public void end(int partCount) {
    if (stored == null) {
      return;
    }
    for (int i = 0; i < partCount; i++) {
      keyspace.writer().rows().deleteRow(KeyLayout.jobKey(id, i));
    }
    if (hasParts()) {
      save(ByteBuffer.allocate(0), false); // The sweep removes a journal that is no longer needed.
    } else {
      keyspace.writer().rows().deleteRow(KeyLayout.jobKey(id));
    }
  }

  private boolean hasParts() {
    try (Cursor rows =
        keyspace.reads().scan(KeyLayout.jobKey(id, 0), KeyLayout.jobKey(id + 1, 0))) {
      return rows.next();
    }
  }
}
