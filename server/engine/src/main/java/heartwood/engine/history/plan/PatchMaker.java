package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.QueueType;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.history.patch.KeyRecord;
import heartwood.engine.history.patch.ListEdit;
import heartwood.engine.history.patch.PartEdit;
import heartwood.engine.history.patch.PatchRecord;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.GroupedType;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.UnitType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a {@link Plan} into a patch. It restores a whole old value where it can, because that keeps
 * the order of members, and needs no memory. Otherwise it lists the parts that differ. Confined to
 * the thread of its keyspace, valid within one command.
 */
public final class PatchMaker {
  /** With at most so many differences, a value with rows is edited and not copied. */
  private static final int FEW_PARTS = 256;

  /** A key with at most so many edits changes in one revision. */
  private static final int STEP_PARTS = 10_000;

  /** The steps of a larger one are shorter, so that other clients wait less. */
  private static final int SHORT_STEP_PARTS = 4000;

  /** The most edits of members that one plan lists, and about the memory that each takes. */
  private static final int PLAN_PARTS = 100_000;

  private static final int PART_BYTES = 1024;

  /** One step may write this part of the command budget. */
  private static final int STEPS_IN_BUDGET = 16;

  /** The most entries of a stream that is rebuilt, which happens in one revision. */
  private static final int MAX_REBUILT_ENTRIES = 30_000;

  private static final int MAX_MOVED_ELEMENTS = 200_000;
  private static final int KEY_BYTES = 1280;
  private static final int ROW_BYTES = 128;

  private final Plan plan;
  private final FoldedValue value;
  private final Version real;
  private final boolean subtracts;
  private final long maxStepBytes;
  private final List<PartEdit> edits = new ArrayList<>();
  private final List<PatchSteps.Step> steps = new ArrayList<>();
  private long base = KeyPatch.PRESENT;

  private boolean rebuilds;
  private @Nullable ByteBuffer nextPosition;
  private boolean dropsLaterWrites;
  private int stepPartCount;
  private long stepBytes;

  private PatchMaker(Plan plan, Selection selection) {
    this.plan = plan;
    value = plan.value;
    real = value.real();
    subtracts = selection.policy() == UndoScope.Policy.SUBTRACT;
    maxStepBytes = real.present.meter().budgetBytes() / STEPS_IN_BUDGET;
    stepBytes = KEY_BYTES + 6L * real.key.length;
  }

  /**
   * Null if there is nothing to write or record. If no patch can express the plan, the plan then
   * leaves its key alone, and names it.
   *
   * @param isBusy whether clients keep writing the key, so that it is better edited than replaced
   */
  public static @Nullable PatchSteps make(Plan plan, Selection selection, boolean isBusy) {
    PatchMaker maker = new PatchMaker(plan, selection);
    maker.dropsLaterWrites =
        isBusy
            && selection.policy() == UndoScope.Policy.RESTORE
            && plan.restoresOldValue()
            && plan.changesKey();
    Reason obstacle = plan.changesKey() ? maker.listChanges(isBusy) : null;
    if (obstacle != null) {
      plan.leaveKey(obstacle);
    }
    return plan.isLeftAlone() ? null : maker.finish();
  }

  /** Returns why it cannot, or null. */
  private @Nullable Reason listChanges(boolean isBusy) {
    KeyType type = plan.type();
    if (!plan.listEdits.isEmpty()) {
      return measureList();
    } else if (type == null) {
      base = KeyPatch.NOTHING;
      return null;
    } else if (dropsLaterWrites) {
      restore(plan.oldRevision());
      return null;
    }
    boolean isSameType = type == real.type();
    List<PartId> first = isSameType ? differences(STEP_PARTS + 1) : List.of();
    if (isSameType && first.isEmpty()) {
      return null;
    } // Only the expiry differs.
    Version old = value.oldBase();
    old = old != null && old.type() == type ? old : null;
    Version whole = requireNonNull(plan.trace).isOrdinary() ? null : plan.trace.lastRight();
    whole =
        whole != null && whole.type() == type ? whole : value.overridden().isEmpty() ? old : null;
    boolean isOfParts = type instanceof UnitType || type instanceof TreeType;
    if (whole != null && (!isSameType || prefersCopy(whole, first.size(), isBusy))) {
      restore(whole.revision);
      return null;
    } else if (!isOfParts) {
      return listValue();
    } else if (old != null
        && (!isSameType || (first.size() > STEP_PARTS && !isBusy))
        && canEditCopyOf(old)) {
      restore(old.revision);

      return listParts(List.copyOf(value.overridden()), old);
    }
    base = isSameType ? KeyPatch.PRESENT : KeyPatch.NOTHING;
    return listParts(
        isSameType && first.size() <= STEP_PARTS ? first : manyDifferences(type),
        isSameType ? real : real.absent());
  }

  /** Members are independent of each other, so further ones can wait for another plan. */
  private List<PartId> manyDifferences(KeyType type) {
    if (!(type instanceof MemberType)) {
      return differences(Write.ALL_PARTS);
    }
    int maxCount =
        (int)
            Math.max(
                STEP_PARTS, Math.min(PLAN_PARTS, real.present.meter().budgetBytes() / PART_BYTES));
    List<PartId> parts = differences(maxCount + 1);
    nextPosition = parts.size() > maxCount ? ByteBuffer.wrap(parts.get(maxCount).id) : null;
    return parts.subList(0, Math.min(parts.size(), maxCount));
  }

  private List<PartId> differences(int maxCount) {
    return value.differences(PartId.ROOT, maxCount, plan.hasPassed).stream()
        .filter(part -> !part.isExpiry())
        .toList();
  }

  private boolean prefersCopy(Version whole, int differenceCount, boolean isBusy) {
    if (whole.type() instanceof MemberType) {
      return !isBusy && (whole.event.packed() != null || differenceCount > FEW_PARTS);
    }
    return !isBusy
        || !(whole instanceof DocumentVersion || Decimals.in(whole.get(PartId.ROOT)) != null);
  }

  private boolean canEditCopyOf(Version old) {
    Set<PartId> parts = value.overridden();
    long bytes =
        parts.stream()
            .map(value::get)
            .mapToLong(content -> content == null ? ROW_BYTES : content.heapBytes())
            .sum();
    return parts.size() <= STEP_PARTS
        && bytes < maxStepBytes / 2
        && !old.entry().mayElementsExpire()
        && !insertsEntry(parts, old);
  }

  private void restore(long revision) {
    KeyEntry old = real.present.at(revision, 0).find(real.key);
    base = revision;

    stepBytes +=
        old.payloadLength()
            + (old.hasElementRows()
                ? ROW_BYTES * Math.min(STEP_PARTS, old.requireType().rowsOf(old.size()))
                : 0);
  }

  /** A string or list is one part. */
  private @Nullable Reason listValue() {
    Content planned = requireNonNull(value.get(PartId.ROOT));
    Version old = value.oldBase();
    if (planned.kind().equals(TreeVersion.KIND)) {
      Version text = real instanceof TextVersion ? real : old;
      if (!(text instanceof TextVersion members)) {
        return Reason.AMENDED;
      }
      NavigableMap<PartId, @Nullable Content> changes = new TreeMap<>();
      (real instanceof TextVersion ? differences(Write.ALL_PARTS) : value.overridden())
          .forEach(part -> changes.put(part, value.get(part)));
      planned = members.wholeWith(changes);
    }
    if (planned.revision() != Content.COMPUTED && numberToAddTo(PartId.ROOT, planned) == null) {
      restore(planned.revision());
    } else {
      base = value.type() == real.type() ? KeyPatch.PRESENT : KeyPatch.NOTHING;
      add(PartId.ROOT, planned);
    }
    return null;
  }

  /**
   * @param start the value to which the edits apply
   */
  private @Nullable Reason listParts(List<PartId> parts, Version start) {
    boolean isStream = value.type() instanceof GroupedType;
    rebuilds = insertsEntry(parts, start);
    if (rebuilds && start.event.size() + parts.size() > MAX_REBUILT_ENTRIES) {
      return Reason.LARGE;
    } else if (isStream
        && !producersOf(value.get(PartId.ROOT)).equals(producersOf(start.get(PartId.ROOT)))) {
      return Reason.AMENDED;
    }
    boolean isOneStep = rebuilds || value.type() instanceof TreeType || base > KeyPatch.NOTHING;
    // Removals come last, so that no step leaves the key empty.
    for (boolean areRemovals : List.of(false, true)) {
      for (PartId part : parts) {
        Content planned = Content.alive(value.get(part), plan.hasPassed);
        if ((planned == null) == areRemovals
            && (planned != null || Content.alive(start.get(part), plan.hasPassed) != null)) {
          if (!isOneStep
              && stepPartCount > 0
              && (stepPartCount == (parts.size() > STEP_PARTS ? SHORT_STEP_PARTS : STEP_PARTS)
                  || stepBytes > maxStepBytes)) {
            endStep();
          }
          add(part, planned);
        }
      }
    }
    if (rebuilds) {
      start
          .parts(PartId.ROOT, MAX_REBUILT_ENTRIES)
          .forEach(part -> stepBytes += bytesOf(start.get(part)));
    }
    return isOneStep && stepBytes > 4 * maxStepBytes ? Reason.LARGE : null;
  }

  private boolean insertsEntry(Collection<PartId> parts, Version start) {
    return start instanceof StreamVersion stream
        && parts.stream()
            .anyMatch(
                part -> {
                  Content planned = value.get(part);
                  return planned != null
                      && stream.isEntry(part)
                      && start.get(part) == null
                      && !stream.endsBefore(planned);
                });
  }

  /** No edit restores what a stream remembers of idempotent producers. */
  private static List<ByteBuffer> producersOf(@Nullable Content lastId) {
    return lastId == null ? List.of() : lastId.data().subList(1, lastId.data().size());
  }

  private void add(PartId part, @Nullable Content planned) {
    BigDecimal found = numberToAddTo(part, planned);
    // An object comes as its text {}, because its members are edits of their own.
    boolean isText =
        planned != null
            && (planned.revision() == Content.COMPUTED
                || found != null
                || TreeVersion.isObject(planned));
    edits.add(
        new PartEdit(
            value.type() instanceof TreeType ? new byte[0] : part.id,
            part.names,
            planned == null || isText ? 0 : planned.revision(),
            planned != null && isText ? KeyLayout.bytes(planned.data().get(0)) : null,
            planned != null && isText ? planned.expiry() : KeyEntry.NO_EXPIRY,
            found));
    stepPartCount++;
    stepBytes += bytesOf(planned) + 2L * part.id.length;
    real.present.meter().requireFree((long) ROW_BYTES * edits.size());
  }

  /**
   * The part's present number, if the patch may correct it while clients add to it; otherwise null.
   */
  private @Nullable BigDecimal numberToAddTo(PartId part, @Nullable Content planned) {
    boolean mayAdd =
        subtracts
            && base == KeyPatch.PRESENT
            && value.type() == real.type()
            && !(real instanceof StreamVersion)
            && Decimals.in(planned) != null;
    return mayAdd ? Decimals.in(real.get(part)) : null;
  }

  private static long bytesOf(@Nullable Content content) {
    return ROW_BYTES
        + (content == null ? 0 : content.data().stream().mapToLong(ByteBuffer::remaining).sum());
  }

  /** A list changes in one revision, which moves the elements beside those that it removes. */
  private @Nullable Reason measureList() {
    List<ListEdit> removals = plan.listEdits.stream().filter(ListEdit::isRemoval).toList();
    List<ListEdit> moved =
        new ArrayList<>(plan.listEdits.subList(removals.size(), plan.listEdits.size()));
    if (!removals.isEmpty()) {
      long first = removals.get(0).first();
      long end = removals.get(removals.size() - 1).end();
      long rest = real.event.size() - first;
      moved.add(
          end < rest
              ? new ListEdit(real.revision, 0, end, true)
              : new ListEdit(real.revision, first, rest, false));
    }
    if (moved.stream().mapToLong(ListEdit::count).sum() > MAX_MOVED_ELEMENTS) {
      return Reason.LARGE;
    }
    for (ListEdit edit : moved) {
      long[] left = {edit.count()};
      Keyspace view = real.present.at(edit.source(), 0);
      KeyEntry list = view.find(real.key);
      ((QueueType) list.requireType())
          .forEachFrom(
              view,
              list,
              edit.first(),
              element -> {
                stepBytes += element.remaining();
                return --left[0] > 0;
              });
    }
    return stepBytes > 2 * maxStepBytes ? Reason.LARGE : null;
  }

  private void endStep() {
    steps.add(new PatchSteps.Step(stepPartCount, stepBytes));
    stepPartCount = 0;
    stepBytes = KEY_BYTES;
  }

  private boolean isStep() {
    return !steps.isEmpty() || nextPosition != null;
  }

  /** Null if the undo has acted on no write. */
  private @Nullable KeyRecord record() {
    Plan.Trace trace = requireNonNull(plan.trace);
    Plan.Reading reading = requireNonNull(plan.reading);
    OptionalLong first =
        LongStream.concat(
                trace.decisions().firstRevision(),
                reading.withdrawn().stream().mapToLong(Long::longValue))
            .min();
    List<PartId> left =
        plan.named.keySet().stream()
            .filter(part -> real.isSame(part, value.get(part), real.get(part)))
            .toList();
    return first.isEmpty()
        ? null
        : new KeyRecord(
            first.getAsLong() - 1,
            trace.isOrdinary(),
            isStep() || !plan.named.isEmpty(),
            isStep(),
            plan.hasConflict(),
            reading.readsText(),
            reading.withdrawn(),
            Decisions.hashesOf(left),
            trace.decisions().finish());
  }

  private @Nullable PatchSteps finish() {
    Plan.Reading reading = requireNonNull(plan.reading);
    KeyRecord record = record();
    if (record == null && !plan.changesKey()) {
      return null;
    }
    byte[] encoded =
        (record == null ? KeyRecord.empty(reading.oldestRevision(), isStep()) : record).encode();
    stepBytes += encoded.length;
    endStep();
    Keyspace present = real.present;
    KeyPatch.Basis basis =
        new KeyPatch.Basis(
            present.history().lastRevision(),
            reading.oldestRevision(),
            real.type(),
            plan.reason() == Reason.DOUBT,
            dropsLaterWrites,
            plan.sources.stream().map(PatchRecord::hashOf).toList());
    KeyType type = plan.listEdits.isEmpty() || plan.type() != null ? plan.type() : real.type();
    boolean setsExpiry = base != KeyPatch.PRESENT || value.expiry() != real.event.expiry();
    KeyPatch patch =
        new KeyPatch(
            real.key,
            basis,
            type,
            base,
            edits,
            plan.listEdits,
            setsExpiry ? value.expiry() : KeyPatch.SAME_EXPIRY,
            rebuilds,
            encoded);
    return new PatchSteps(patch, steps, nextPosition);
  }
}
