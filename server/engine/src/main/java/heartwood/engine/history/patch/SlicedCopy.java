package heartwood.engine.history.patch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.KeyCopy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the rows of an old value to a new object, which no client sees until a key adopts it. A
 * job stores at most one unfinished copy, as its only part. Confined to the thread of its keyspace,
 * valid within one revision.
 *
 * <pre>
 *   old object id 8 │ revision 8 │ stamp 8 │ left-out fields 8 │ the raw key at which it goes on …
 * </pre>
 */
final class SlicedCopy {
  final long objectId;
  private final long oldObjectId;
  private final long revision;

  /** Fields that had expired by then are left out. */
  private final long stampMillis;

  private long leftOutFields;
  private byte @Nullable [] position;

  SlicedCopy(Keyspace keyspace, long revision, KeyEntry old) {
    objectId = keyspace.writer().rows().newObjectId();
    oldObjectId = old.objectId();
    this.revision = revision;
    stampMillis = keyspace.context().stampMillis();
    position = KeyLayout.objectPosition(oldObjectId);
  }

  SlicedCopy(Job.Part stored) {
    ByteBuffer in = stored.bytes();
    objectId = stored.objectId();
    oldObjectId = in.getLong();
    revision = in.getLong();
    stampMillis = in.getLong();
    leftOutFields = in.getLong();
    position = KeyLayout.bytes(in);
  }

  Job.Part toPart() {
    StateWriter out =
        new StateWriter()
            .number(oldObjectId)
            .number(revision)
            .number(stampMillis)
            .number(leftOutFields);
    return new Job.Part(objectId, out.rest(ByteBuffer.wrap(requireNonNull(position))).toBuffer());
  }

  boolean isOf(long otherRevision, KeyEntry old) {
    return revision == otherRevision && oldObjectId == old.objectId();
  }

  /** Returns false if the slice is used up first. */
  boolean advance(Keyspace keyspace, PastValues.Value old, Slice slice) {
    KeyCopy copy = new KeyCopy(keyspace, old.entry().linkedRows(old.view().reads()), stampMillis);
    position =
        copy.copySlice(
            oldObjectId, requireNonNull(position), keyspace.find(old.entry().key), objectId, slice);
    leftOutFields += copy.leftOutFields();
    return position == null;
  }

  void giveTo(Keyspace keyspace, KeyEntry old) {
    keyspace.writer().adopt(old, objectId, leftOutFields, keyspace.find(old.key));
  }
}
