package heartwood.engine.history.rewind;

import heartwood.engine.history.MissingKeys;
import heartwood.engine.keyspace.KeyCopy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One key of a {@link RewindJob}, and how far its work has come. Confined to the thread of its
 * keyspace, valid within one revision.
 *
 * <p>Only an old value with element rows needs work. It is compared at most once and copied at most
 * once, so a job ends however often clients write the key:
 *
 * <pre>
 *   NEW ──► COMPARING ──► SAME
 *               │          │ the key was written since the comparison began
 *               ▼          ▼
 *               DIFFERENT ──► COPIED
 * </pre>
 *
 * <p>Its bytes in a part of the {@link Job}, big endian:
 *
 * <pre>
 *   phase 1 │ revision 8 │ stamp 8 │ compared object id 8 │ compared version 8 │ left-out fields 8 │
 *   length of the position 2 │ position … │ with HAS_SOURCE: length 4 │ source … │ key …
 * </pre>
 */
public final class RewindTarget {
  private static final int HEAD_BYTES = 43;

  /** Flags in the byte of the phase. */
  private static final int HAS_SOURCE = 0x40;

  private static final int IS_RENEWED = 0x20;

  /** The ordinals are stored. */
  public enum Phase {
    NEW,
    COMPARING,
    SAME,
    /** The elements are being copied. A dry run ends here. */
    DIFFERENT,
    COPIED,
    /** The command names the key twice, and the first mention restores it. */
    REPEATED,
    /** This and all later phases mean that the key lacks history, and is only reported. */
    TRIMMED,
    PURGED,
    EXCLUDED,
    CACHE,
    FORMER_CACHE
  }

  /** What the job must know of the undo of a key, before cluster version 13. */
  public interface Undo {
    boolean isMerging();

    boolean isInPlace();

    List<Long> sourceRevisions();
  }

  private static final Phase[] PHASES = Phase.values();

  public final byte[] key;

  /** The key whose old value is copied, for REWIND AS. Otherwise null. */
  byte @Nullable [] source;

  /** Whether an expired value of the source is copied too. */
  boolean isRenewed;

  /** The moment to restore. */
  public final long revision;

  public final long stampMillis;

  /** Chooses the moment to restore, or merges the key instead. Null in a plain restore. */
  public @Nullable Undo undo;

  /**
   * The few edits that restore the key in place of a copy, or null. Each revision finds them again.
   */
  @Nullable MemberEdits edits;

  private Phase phase;

  /** The key's object and version when the comparison began. They reveal any later write. */
  private long comparedObjectId;

  private long comparedVersion;

  /** Where the next slice of the comparison or the copy begins. */
  private byte[] position = ValueComparison.BEGINNING;

  /** The object that holds the copy, which no key refers to yet; or {@link KeyEntry#NO_OBJECT}. */
  private long objectId = KeyEntry.NO_OBJECT;

  private long leftOutFields;
  private boolean isChanged = true;

  RewindTarget(byte[] key, long revision, long stampMillis, Phase phase) {
    this.key = key;
    this.revision = revision;
    this.stampMillis = stampMillis;
    this.phase = phase;
  }

  static RewindTarget of(MissingKeys.Key missing) {
    return new RewindTarget(missing.name(), 0, 0, Phase.valueOf(missing.reason().name()));
  }

  public static RewindTarget decode(Job.Part part, @Nullable Undo undo) {
    ByteBuffer bytes = part.bytes();
    int first = bytes.get();
    Phase phase = PHASES[first & ~(HAS_SOURCE | IS_RENEWED)];
    long revision = bytes.getLong();
    long stampMillis = bytes.getLong();
    long comparedObjectId = bytes.getLong();
    long comparedVersion = bytes.getLong();
    long leftOutFields = bytes.getLong();
    byte[] position = new byte[bytes.getShort()];
    bytes.get(position);
    byte[] source = (first & HAS_SOURCE) == 0 ? null : new byte[bytes.getInt()];
    if (source != null) {
      bytes.get(source);
    }
    RewindTarget target = new RewindTarget(KeyLayout.bytes(bytes), revision, stampMillis, phase);
    target.comparedObjectId = comparedObjectId;
    target.comparedVersion = comparedVersion;
    target.leftOutFields = leftOutFields;
    target.position = position;
    target.source = source;
    target.isRenewed = (first & IS_RENEWED) != 0;
    target.objectId = undo != null && undo.isMerging() ? KeyEntry.NO_OBJECT : part.objectId();
    target.undo = undo;
    target.isChanged = false;
    return target;
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  public Job.Part encode() {
    int sourceBytes = source == null ? 0 : Integer.BYTES + source.length;
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + position.length + sourceBytes + key.length);
    int flags = (source == null ? 0 : HAS_SOURCE) | (isRenewed ? IS_RENEWED : 0);
    bytes.put((byte) (phase.ordinal() | flags));
    bytes.putLong(revision).putLong(stampMillis);
    bytes.putLong(comparedObjectId).putLong(comparedVersion).putLong(leftOutFields);
    bytes.putShort((short) position.length).put(position);
    if (source != null) {
      bytes.putInt(source.length).put(source);
    }
    return new Job.Part(objectId, bytes.put(key).flip());
  }

  /** The name under which the old value is read. */
  byte[] oldKey() {
    return source == null ? key : source;
  }

  /** Whether it has changed since it was stored, so that it must be saved. */
  boolean isChanged() {
    return isChanged;
  }

  public Phase phase() {
    return phase;
  }

  /** Whether the key lacks history. Its phase then has the name of its outcome. */
  public boolean isMissing() {
    return phase.compareTo(Phase.TRIMMED) >= 0;
  }

  /** The copy that the job still owns, or {@link KeyEntry#NO_OBJECT}. */
  long objectId() {
    return objectId;
  }

  /** Goes on comparing, unless the result is known. Returns false if the slice is used up. */
  boolean compare(Keyspace keyspace, KeyEntry is, Keyspace then, KeyEntry was, Slice slice) {
    if (phase == Phase.NEW) {
      comparedObjectId = is.objectId();
      comparedVersion = is.version();
      become(Phase.COMPARING);
    }
    boolean isWritten = is.objectId() != comparedObjectId || is.version() != comparedVersion;
    if (isWritten && (phase == Phase.COMPARING || phase == Phase.SAME)) {
      become(Phase.DIFFERENT);
    }
    if (phase == Phase.COMPARING) {
      ValueComparison comparison = new ValueComparison(keyspace, is, then, was, position, slice);
      ValueComparison.Result result = comparison.compare();
      if (result == ValueComparison.Result.UNFINISHED) {
        moveTo(comparison.position());
        return false;
      }
      become(result == ValueComparison.Result.SAME ? Phase.SAME : Phase.DIFFERENT);
    }
    return true;
  }

  /** Goes on copying a value that differs. Returns false if the slice is used up. */
  boolean copy(Keyspace keyspace, KeyEntry is, KeyEntry was, KeyCopy copy, Slice slice) {
    if (objectId == KeyEntry.NO_OBJECT) {
      objectId = keyspace.writer().rows().newObjectId();
      position = KeyLayout.objectPosition(was.objectId());
    }
    byte[] next = copy.copySlice(was.objectId(), position, is, objectId, slice);
    leftOutFields += copy.leftOutFields();
    if (next != null) {
      moveTo(next);
      return false;
    }
    become(Phase.COPIED);
    return true;
  }

  /** Forgets the comparison and the copy. */
  public void reset(Job job, Phase next) {
    if (objectId != KeyEntry.NO_OBJECT) {
      job.drop(objectId);
    }
    objectId = KeyEntry.NO_OBJECT;
    leftOutFields = 0;
    become(next);
  }

  /** Gives the finished copy to the key. */
  void installCopy(Keyspace keyspace, KeyEntry is, KeyEntry was) {
    if (phase != Phase.COPIED) {
      throw new IllegalStateException("phase at the switch: " + phase + " (expected: COPIED)");
    }
    keyspace.writer().adopt(was, objectId, leftOutFields, is);
    objectId = KeyEntry.NO_OBJECT;
  }

  private void become(Phase next) {
    phase = next;
    moveTo(ValueComparison.BEGINNING);
  }

  private void moveTo(byte[] next) {
    position = next;
    isChanged = true;
  }
}
