package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.QueueType;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requeues a deleted list: gives it its old elements back beside its new ones. It can also take a
 * requeue back. It copies the old elements in slices to a <i>draft</i>, a list that no client sees,
 * while a {@link QueueTrace} reads the clients' writes. The job's last revision joins both lists.
 * Confined to the thread of its keyspace, valid within one revision.
 */
final class QueueMerge implements Merge {
  /**
   * The last revision moves the shorter list into the longer one, and may use an eighth of the
   * command budget for it.
   */
  private static final int PARTS_OF_BUDGET = 8;

  /** What an element costs in addition to its bytes: in a slice, and in the heap. */
  private static final int ELEMENT_BYTES = 16;

  private static final int HELD_ELEMENT_BYTES = 80;

  private final UndoneKey past;
  private final Keyspace keyspace;
  private final UnitMerge.Place place;
  private final QueueType type;
  private final QueueTrace trace;
  private final KeyEntry draft;

  /** How many deletions the trace had found when the copy began, or 0 before that. */
  private int deletionCount;

  /** How many of the deleted lists are in the draft, and how many elements of the next one. */
  private int copiedLists;

  private long copiedElements;
  private boolean hasIds;

  /** The elements of the shorter list, draft or present; null until the merge is ready to apply. */
  private @Nullable List<ByteBuffer> moved;

  private boolean isDraftShorter;

  QueueMerge(UndoneKey past, UnitMerge.Place place, QueueType type) {
    this(past, place, type, new QueueTrace(past, type), new byte[0]);
  }

  /** Resumes a stored merge. The caller has read the code of its type. */
  QueueMerge(UndoneKey past, UnitMerge.Place place, QueueType type, ByteBuffer in) {
    this(past, place, type, new QueueTrace(past, type, in), StateWriter.bytesIn(in));
    deletionCount = in.getInt();
    copiedLists = in.getInt();
    copiedElements = in.getLong();
    hasIds = StateWriter.flagIn(in);
  }

  private QueueMerge(
      UndoneKey past, UnitMerge.Place place, QueueType type, QueueTrace trace, byte[] row) {
    this.past = past;
    this.keyspace = past.keyspace;
    this.place = place;
    this.type = type;
    this.trace = trace;
    draft = keyspace.writer().draft(keyspace.find(past.key), row);
  }

  @Override
  public void save(StateWriter out) {
    trace.encode(out.number(type.code()));
    out.bytes(draft.exists() ? draft.encode() : new byte[0]);
    out.count(deletionCount).count(copiedLists).number(copiedElements).flag(hasIds);
  }

  /**
   * Does one slice of the work, and returns whether the merge is ready to apply.
   *
   * @throws NotMergeableException with a cause if the list is a conflict, and without one if there
   *     is nothing to requeue
   */
  @Override
  public boolean advance(Slice slice) {
    if (moved != null) {
      return true;
    }
    if (!trace.advance(slice)) {
      return false;
    }
    if (!trace.isQueue()) {
      throw new NotMergeableException();
    }
    if (trace.conflict() != Cause.NONE) {
      throw new NotMergeableException(trace.conflict());
    }
    if (deletionCount != 0 && deletionCount != trace.deletions.size()) {
      // Another undo has requeued one of the deleted lists meanwhile.
      throw new NotMergeableException(Cause.DOUBT);
    }
    while (copiedLists < trace.deletions.size()) {
      if (!copy(slice)) {
        return false;
      }
    }
    moved = place.isDryRun() || !draft.exists() ? List.of() : shorterList();
    return true;
  }

  /**
   * The revision just before a deletion. {@code position} counts the deleted lists from the left of
   * the result.
   */
  private long momentOf(int position) {
    return trace.deletions.get(
            trace.pushesLeft() ? trace.deletions.size() - 1 - position : position)
        - 1;
  }

  /** The revisions whose lists return. */
  List<Long> sourceRevisions() {
    return trace.deletions.stream().map(deletion -> deletion - 1).toList();
  }

  private boolean copy(Slice slice) {
    long moment = momentOf(copiedLists);
    Companions companions = new Companions(past);
    if (!slice.tryTakeRow(0)) {
      return false;
    }
    if (copiedElements == 0) {
      deletionCount = trace.deletions.size();
      hasIds = companions.isId(trace.elementAt(moment, 0), moment);
      requireUnused(hasIds && companions.isCounterCreatedAgain(slice));
    }
    KeyPast.Version old = past.at(moment, 0);
    List<ByteBuffer> elements = new ArrayList<>();
    if (hasIds || !place.isDryRun()) {
      type.forEachFrom(
          old.keyspace(),
          old.entry(),
          copiedElements,
          element -> {
            requireUnused(hasIds && companions.isCreatedAgain(element, slice));
            elements.add(ByteBuffer.wrap(KeyLayout.bytes(element)));
            slice.takeRows(hasIds ? 1 : 0, ELEMENT_BYTES + (long) element.remaining());
            return !slice.isOverdrawn();
          });
    }
    if (!place.isDryRun()) {
      type.push(keyspace, draft, false, elements);
    }
    copiedElements += elements.size();
    if (elements.isEmpty() || copiedElements == old.entry().size()) {
      copiedLists++;
      copiedElements = 0;
    }
    return true;
  }

  private static void requireUnused(boolean isUsedAgain) {
    if (isUsedAgain) {
      throw new NotMergeableException(Cause.IDS);
    }
  }

  private List<ByteBuffer> shorterList() {
    KeyEntry now = keyspace.find(past.key);
    isDraftShorter = now.exists() && now.size() > draft.size();
    List<ByteBuffer> elements = new ArrayList<>();
    RevisionMeter meter = keyspace.meter();
    if (now.exists()) {
      type.forEachFrom(
          keyspace,
          isDraftShorter ? draft : now,
          0,
          element -> {
            if (meter.isOn()
                && meter.heldBytes() + element.remaining()
                    > meter.budgetBytes() / PARTS_OF_BUDGET) {
              throw new NotMergeableException(Cause.AMENDED);
            }
            meter.collect(HELD_ELEMENT_BYTES + (long) element.remaining());
            return elements.add(ByteBuffer.wrap(KeyLayout.bytes(element)));
          });
    }
    return elements;
  }

  @Override
  public void apply(KeyEntry before) {
    KeyEntry now = keyspace.find(past.key);
    if (trace.waitingCount() > 0) {
      type.drop(keyspace, now, !trace.pushesLeft(), Math.min(now.size(), trace.waitingCount()));
      return;
    }
    List<ByteBuffer> elements = requireNonNull(moved);
    boolean isLeft = trace.pushesLeft() != isDraftShorter;
    if (isLeft) {
      Collections.reverse(elements);
    }
    if (isDraftShorter) {
      type.push(keyspace, now, isLeft, elements);
      return;
    }
    now.detach();
    if (now.exists()) {
      type.push(keyspace, draft, isLeft, elements);
    }
    draft.setExpiry(now.exists() ? now.expiry() : lastDeleted().entry().expiry());
    keyspace.writer().adopt(draft, draft.objectId(), 0, now);
    draft.setAbsent();
  }

  private KeyPast.Version lastDeleted() {
    return past.at(trace.deletions.get(trace.deletions.size() - 1) - 1, 0);
  }

  /**
   * The list after the merge, as a preview shows it: its size, and some of the elements that
   * return.
   */
  @Nullable ShownValue result() {
    KeyEntry now = keyspace.find(past.key);
    long size = (now.exists() ? now.size() : 0) - trace.waitingCount();
    for (long deletion : trace.deletions) {
      size += past.at(deletion - 1, 0).entry().size();
    }
    List<byte[]> content =
        trace.deletions.isEmpty()
            ? List.of()
            : requireNonNull(ShownValue.of(lastDeleted())).content();
    return size <= 0 ? null : new ShownValue(type, size, now.expiry(), 0, content);
  }

  @Override
  public boolean hasRestored() {
    return !trace.deletions.isEmpty()
        || (trace.waitingCount() > 0 && keyspace.find(past.key).exists());
  }

  @Override
  public long conflicts() {
    return 0;
  }

  @Override
  public Cause cause() {
    return Cause.NONE;
  }

  @Override
  public WriteKind writeKind() {
    return WriteKind.AMENDS_UNITS;
  }

  @Override
  public boolean isBuilt() {
    return deletionCount > 0 && copiedLists == deletionCount;
  }

  @Override
  public long draftObjectId() {
    return draft.hasElementRows() ? draft.objectId() : KeyEntry.NO_OBJECT;
  }

  @Override
  public void close() {
    if (draft.hasElementRows()) {
      place.job().drop(draft.objectId());
    }
  }
}
