package heartwood.engine.history.plan;

import heartwood.engine.keyspace.KeyType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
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

  private final FoldedValue value;
  private final NavigableMap<PartId, Reason> named;
  private final boolean isOverwritten;
  private final LongPredicate hasPassed;

  /** The edits of a list, whose value is one part. */
  private final NavigableMap<PartId, Row> edits = new TreeMap<>();

  private @Nullable Reason reason;
  private @Nullable KeyType editedType;
  private boolean isLeftAlone;

  Plan(
      FoldedValue value,
      NavigableMap<PartId, Reason> named,
      @Nullable Reason reason,
      boolean isOverwritten) {
    this.value = value;
    this.named = named;
    this.reason = reason;
    this.isOverwritten = isOverwritten;
    hasPassed = value.real().present.clock()::isDue;
  }

  static Plan unchanged(Version real) {
    return new Plan(new FoldedValue(real), new TreeMap<>(), null, false);
  }

  public Outcome outcome() {
    if (reason() != null) {
      return Outcome.CHECK;
    } else if (changesKey()) {
      return Outcome.RESTORED;
    }
    return isOverwritten ? Outcome.OVERWRITTEN : Outcome.UNCHANGED;
  }

  /** The reason of the whole key, or else that of its first named part. */
  public @Nullable Reason reason() {
    return reason != null || named.isEmpty() ? reason : named.values().iterator().next();
  }

  /** The planned type; null if the key would be absent. */
  public @Nullable KeyType type() {
    return edits.isEmpty() ? value.type() : editedType;
  }

  /** The first rows from a position on. The empty position is the start. */
  public List<Row> rows(byte[] position, int maxCount) {
    PartId from = PartId.at(position);
    NavigableSet<PartId> parts = new TreeSet<>(value.differences(from, maxCount, hasPassed));
    named.tailMap(from).keySet().stream().limit(maxCount).forEach(parts::add);
    edits.tailMap(from).keySet().stream().limit(maxCount).forEach(parts::add);
    Stream<Row> rows = parts.stream().map(this::rowOf);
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

  private Row rowOf(PartId part) {
    Row edit = edits.get(part);
    if (edit != null) {
      return edit;
    }
    Content now = Content.alive(value.real().get(part), hasPassed);
    Content planned = Content.alive(value.get(part), hasPassed);
    for (Content each : Arrays.asList(now, planned)) {
      value.real().present.meter().keep(each == null ? 0 : each.heapBytes());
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

  boolean changesKey() {
    return !edits.isEmpty() || !value.differences(PartId.ROOT, 1, hasPassed).isEmpty();
  }

  /** Leaves the whole key as it is, and names it. */
  void leaveKey(Reason why) {
    value.reset(value.real());
    edits.clear();
    isLeftAlone = true;
    reason = why;
  }

  /** Replaces the plan of a list's value by edits. Each has a content either now or in the plan. */
  void editList(List<Row> rows, @Nullable KeyType type, @Nullable Reason why) {
    Content expiry =
        value.type() == null ? value.real().get(PartId.EXPIRY) : value.get(PartId.EXPIRY);
    value.reset(value.real());
    if (value.real().exists() && type != null) {
      value.put(PartId.EXPIRY, expiry);
    }
    named.remove(PartId.ROOT);
    rows.forEach(row -> edits.put(PartId.at(row.position().array()), row));
    editedType = type;
    reason = why;
  }
}
