package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.patch.ListEdit;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one key would be without the selected writes, and what the user must check. Confined to the
 * thread of its keyspace, valid within one command.
 */
public final class Plan {
  /** What becomes of the key. */
  public enum Outcome {
    /** The selected writes have left nothing in it. */
    UNCHANGED,
    /** Later writes have replaced all that the selected ones left. */
    OVERWRITTEN,
    RESTORED,
    /** The key or one of its parts has a {@link Reason}. Other parts may still be restored. */
    CHECK
  }

  /**
   * A part that changes or is named. Both contents are null for a named part that is absent.
   *
   * @param position where a page that begins with this part starts
   */
  public record Row(
      ByteBuffer position,
      String kind,
      ByteBuffer name,
      @Nullable Content now,
      @Nullable Content planned,
      @Nullable Reason reason) {}

  /**
   * What the fold has done.
   *
   * @param lastRight the version before the selected writes, if no other write has followed them
   */
  record Trace(
      Decisions decisions,
      @Nullable Version lastRight,
      boolean isOrdinary,
      boolean hasOldValueExpired) {}

  /**
   * How the key was read.
   *
   * @param withdrawn the earlier patches that the undo takes back
   */
  record Reading(
      long oldestRevision,
      boolean readsText,
      List<Long> withdrawn,
      boolean hasSelectedWrite,
      boolean isCreatedAgain) {}

  final FoldedValue value;
  final NavigableMap<PartId, Reason> named;

  /** The keys from which selected moves have taken data to this one, the nearest first. */
  final List<byte[]> sources = new ArrayList<>();

  /** The edits of a list, whose value is one part. */
  final List<ListEdit> listEdits = new ArrayList<>();

  @Nullable Trace trace;
  @Nullable Reading reading;

  final Clashes clashes;
  final LongPredicate hasPassed;

  private @Nullable Reason reason;
  private @Nullable KeyType editedType;
  private boolean isLeftAlone;

  /**
   * Whether the value differs from the real one; null until that is known. It may take a long
   * search.
   */
  private @Nullable Boolean differs;

  Plan(
      FoldedValue value,
      NavigableMap<PartId, Reason> named,
      @Nullable Reason reason,
      Clashes clashes) {
    this.value = value;
    this.named = named;
    this.reason = reason;
    this.clashes = clashes;
    hasPassed = value.real().present.clock()::isDue;
  }

  static Plan unchanged(Version real, Selection selection) {
    Plan plan = new Plan(new FoldedValue(real), new TreeMap<>(), null, new Clashes());
    plan.trace = new Trace(new Decisions(selection), null, false, false);
    return plan;
  }

  /** Whether the undo selects any write of the key. */
  public boolean isSelected() {
    return requireNonNull(reading).hasSelectedWrite || !reading.withdrawn.isEmpty();
  }

  /** Whether a selected write has deleted the key, and a client has created it again. */
  public boolean isRecreated() {
    return requireNonNull(reading).isCreatedAgain;
  }

  /** Whether the whole key stays as it is, for its {@link #reason}. */
  public boolean isLeftAlone() {
    return isLeftAlone;
  }

  /**
   * Whether the key gets back the value that it had before the selected writes, because no other
   * write has followed them.
   */
  public boolean restoresOldValue() {
    return reason() == null && listEdits.isEmpty() && requireNonNull(trace).lastRight != null;
  }

  /** A revision at which the key had that value. */
  public long oldRevision() {
    return requireNonNull(requireNonNull(trace).lastRight).revision;
  }

  /** Whether the key is absent, and would have expired without the selected writes too. */
  public boolean hasExpiredAnyway() {
    return requireNonNull(trace).hasOldValueExpired && presentType() == null && type() == null;
  }

  boolean hasConflict() {
    return reason() != null || clashes.isOfKey || !clashes.parts.isEmpty();
  }

  /** The reason of the key as a whole, or null. */
  @Nullable Reason reasonOfKey() {
    return reason;
  }

  /** The key's present type; null if it is absent. */
  public @Nullable KeyType presentType() {
    return value.real().type();
  }

  /** The keys that must get their data back before this one is changed. */
  public List<byte[]> sources() {
    return isLeftAlone ? List.of() : sources;
  }

  public Outcome outcome() {
    if (reason() != null) {
      return Outcome.CHECK;
    } else if (changesKey()) {
      return Outcome.RESTORED;
    }
    return hasConflict() ? Outcome.OVERWRITTEN : Outcome.UNCHANGED;
  }

  /** The reason of the whole key, or else that of its first named part. */
  public @Nullable Reason reason() {
    return reason != null || named.isEmpty() ? reason : named.values().iterator().next();
  }

  /** The planned type; null if the key would be absent. */
  public @Nullable KeyType type() {
    return listEdits.isEmpty() ? value.type() : editedType;
  }

  /** The first rows from a position on. The empty position is the start. */
  public List<Row> rows(byte[] position, int maxCount) {
    PartId from = PartId.at(position);
    NavigableSet<PartId> parts = new TreeSet<>(value.differences(from, maxCount, hasPassed));
    named.tailMap(from).keySet().stream().limit(maxCount).forEach(parts::add);
    Stream<Row> edits =
        IntStream.range(0, listEdits.size())
            .mapToObj(this::rowOfEdit)
            .filter(row -> PartId.at(KeyLayout.bytes(row.position)).compareTo(from) >= 0);
    Stream<Row> rows = Stream.concat(edits, parts.stream().map(this::rowOf));
    if (position.length == 0 && value.real() instanceof TextVersion text && changesKey()) {
      rows =
          Stream.concat(
              Stream.of(rowOfText(text)), rows.filter(row -> row.position.hasRemaining()));
    }
    return rows.limit(maxCount).toList();
  }

  /** The whole string, in which only the bytes of the planned members differ. */
  private Row rowOfText(TextVersion text) {
    NavigableMap<PartId, @Nullable Content> changes = new TreeMap<>();
    value
        .differences(PartId.ROOT, Write.ALL_PARTS, hasPassed)
        .forEach(part -> changes.put(part, value.get(part)));
    Content now = text.whole();
    return new Row(
        ByteBuffer.wrap(PartId.ROOT.id),
        now.kind(),
        now.name(),
        now,
        text.wholeWith(changes),
        named.get(PartId.ROOT));
  }

  /** An edit has a content either now or in the plan. */
  private Row rowOfEdit(int number) {
    ListEdit edit = listEdits.get(number);
    Content elements =
        new Content(
            "elements",
            Content.bytesOf(edit.isRemoval() ? "" : edit.isLeft() ? "left" : "right"),
            List.of(Content.bytesOf(edit.first()), Content.bytesOf(edit.end() - 1)),
            KeyEntry.NO_EXPIRY,
            edit.isRemoval() ? value.real().revision : edit.source(),
            true);
    ByteBuffer position = ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
    return new Row(
        position,
        elements.kind(),
        elements.name(),
        edit.isRemoval() ? elements : null,
        edit.isRemoval() ? null : elements,
        null);
  }

  private Row rowOf(PartId part) {
    Content now = Content.alive(value.real().get(part), hasPassed);
    Content planned = Content.alive(value.get(part), hasPassed);
    for (Content each : Arrays.asList(now, planned)) {
      value.real().present.meter().collect(each == null ? 0 : each.heapBytes());
    }
    Content any = planned != null ? planned : now;
    return new Row(
        ByteBuffer.wrap(part.id),
        any != null ? any.kind() : part.isExpiry() ? "expiry" : "absent",
        any != null ? any.name() : part.shownName(),
        now,
        planned,
        named.get(part));
  }

  /** Whether the plan has all data that the fold has kept, such as that of a selected move. */
  boolean keepsFoldedData() {
    return !isLeftAlone && reason != Reason.POPPED;
  }

  public boolean changesKey() {
    if (differs == null) {
      differs = !value.differences(PartId.ROOT, 1, hasPassed).isEmpty();
    }
    return !listEdits.isEmpty() || differs;
  }

  /** Leaves the whole key as it is, and names it. */
  public void leaveKey(Reason why) {
    value.reset(value.real());
    differs = false;
    listEdits.clear();
    isLeftAlone = true;
    reason = why;
  }

  /** Replaces the plan of a list's value by edits. */
  void editList(List<ListEdit> edits, @Nullable KeyType type, @Nullable Reason why) {
    Content expiry =
        value.type() == null ? value.real().get(PartId.EXPIRY) : value.get(PartId.EXPIRY);
    value.reset(value.real());
    if (value.real().exists() && type != null) {
      value.put(PartId.EXPIRY, expiry);
    }
    differs = null;
    named.remove(PartId.ROOT);
    listEdits.addAll(edits);
    editedType = type;
    reason = why;
    isLeftAlone = false;
    clashes.clear();
  }
}
