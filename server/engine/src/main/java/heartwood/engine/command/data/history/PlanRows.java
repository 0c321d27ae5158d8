package heartwood.engine.command.data.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.Excerpt;
import heartwood.engine.history.ScalarType;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.history.patch.PatchedTree;
import heartwood.engine.history.plan.Conflicts;
import heartwood.engine.history.plan.Content;
import heartwood.engine.history.plan.PatchMaker;
import heartwood.engine.history.plan.PatchSteps;
import heartwood.engine.history.plan.Plan;
import heartwood.engine.history.plan.Reason;
import heartwood.engine.history.plan.Selection;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoReport.Conflict;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.UnitType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Words one plan as the rows of TIMELINE CONFLICTS. The rows of the whole key and its expiry come
 * first. A later page's cursor is a 1 and the position of a part. Confined to the thread of its
 * keyspace, valid within one command.
 */
final class PlanRows {
  private static final byte[] NO_CURSOR = {};

  final Plan plan;
  final Conflicts conflicts;
  private final Keyspace keyspace;
  private final byte[] key;

  /** Null if the key stays as it is. */
  private final @Nullable KeyPatch patch;

  PlanRows(Keyspace keyspace, byte[] key, Selection selection, Plan plan) {
    this.keyspace = keyspace;
    this.key = key;
    this.plan = plan;
    PatchSteps steps = plan.isSelected() ? PatchMaker.make(plan, selection, false) : null;
    patch = steps != null && steps.patch().changesKey() ? steps.patch() : null;
    conflicts = new Conflicts(plan, selection);
  }

  static boolean accepts(byte[] cursor) {
    return cursor.length == 0 || (cursor.length > 1 && cursor[0] == 1);
  }

  private static byte[] cursorAt(byte[] position) {
    return ByteBuffer.allocate(1 + position.length).put((byte) 1).put(position).array();
  }

  private static byte[] positionIn(byte[] cursor) {
    return cursor.length == 0 ? cursor : Arrays.copyOfRange(cursor, 1, cursor.length);
  }

  // ---- Conflicts ----

  /**
   * @param subtracted the plan that gives the sums; null if none are wanted
   */
  UndoReport.Page conflicts(byte[] cursor, int count, @Nullable Plan subtracted) {
    List<Conflict> rows = new ArrayList<>();
    Reason reason = plan.reason();
    if (cursor.length == 0
        && (conflicts.isOfKey() || (conflicts.isWhole && conflicts.count() > 0))) {
      String kind = reason == Reason.MOVE ? "move" : reason == Reason.DOUBT ? "doubt" : "key";
      Cause cause =
          reason == Reason.EXPIRED || reason == Reason.NOT_RENEWED
              ? Cause.NONE
              : PlanResults.causeOf(reason);
      boolean isOnlyExpiry =
          !conflicts.isOfKey() && conflicts.hasExpiry() && conflicts.type() instanceof BytesType;
      rows.add(
          ofKey(
              isOnlyExpiry ? "expiry" : kind,
              subtracted == null ? null : conflicts.sumAt(new byte[0], subtracted),
              cause));
    }
    if (conflicts.isWhole) {
      return new UndoReport.Page(rows, NO_CURSOR);
    } else if (cursor.length == 0 && conflicts.hasExpiry()) {
      rows.add(ofKey("expiry", null, PlanResults.causeOf(conflicts.reasonOfExpiry())));
    }
    for (Conflicts.OfPart part : conflicts.ofParts(positionIn(cursor), count + 1)) {
      if (rows.size() >= count) {
        return new UndoReport.Page(rows, cursorAt(part.position()));
      }
      rows.add(
          ofPart(
              part.before(),
              part.after(),
              part.now(),
              subtracted == null ? null : conflicts.sumAt(part.position(), subtracted),
              PlanResults.causeOf(part.reason())));
    }
    return new UndoReport.Page(rows, NO_CURSOR);
  }

  private Conflict ofKey(String kind, @Nullable BigDecimal sum, Cause cause) {
    return new Conflict(
        kind,
        null,
        conflicts.hasOldValue() ? keyAt(conflicts.beforeRevision()) : null,
        after(),
        now(),
        sum,
        cause);
  }

  private Conflict ofPart(
      @Nullable Content before,
      @Nullable Content after,
      @Nullable Content now,
      @Nullable BigDecimal sum,
      Cause cause) {
    Content any = Stream.of(now, before, after).filter(Objects::nonNull).findFirst().orElse(null);
    if (any == null) {
      return ofKey("doubt", null, cause);
    }
    String kind = any.kind().equals("path") ? "member" : any.kind();
    return new Conflict(
        kind,
        ShownValue.cutName(KeyLayout.bytes(any.name())),
        shown(before),
        shown(after),
        shown(now),
        sum,
        cause);
  }

  private @Nullable ShownValue shown(@Nullable Content content) {
    KeyType type = plan.type() != null ? plan.type() : conflicts.type();
    return content == null
        ? null
        : ShownValue.ofPart(
            requireNonNull(type), content.data(), content.expiry(), content.revision());
  }

  private @Nullable ShownValue keyAt(long revision) {
    Keyspace view = keyspace.at(revision, 0);
    return ShownValue.of(view, view.find(key));
  }

  private @Nullable ShownValue after() {
    return conflicts.afterRevision() == 0 ? now() : keyAt(conflicts.afterRevision());
  }

  private @Nullable ShownValue now() {
    Keyspace view =
        keyspace.at(keyspace.history().lastRevision(), keyspace.context().stampMillis());
    return ShownValue.of(view, view.find(key));
  }

  // ---- Changes ----

  /**
   * @param maxTextBytes the limit for the text of a merged document
   */
  UndoReport.Page changes(byte[] cursor, int count, int maxTextBytes) {
    KeyPatch change = patch;
    if (change == null) {
      return new UndoReport.Page(List.of(), NO_CURSOR);
    }
    KeyType type = plan.type();
    boolean isWhole =
        type == null
            || plan.restoresOldValue()
            || (change.base() > KeyPatch.NOTHING
                && change.parts().isEmpty()
                && plan.reason() == null);
    boolean isOnlyExpiry =
        change.base() == KeyPatch.PRESENT
            && change.parts().isEmpty()
            && change.elements().isEmpty();
    List<Conflict> rows = new ArrayList<>();
    ShownValue now = now();
    long expiry =
        change.expiry() == KeyPatch.SAME_EXPIRY && now != null
            ? now.expiry()
            : Math.max(KeyEntry.NO_EXPIRY, change.expiry());
    if (cursor.length == 0 && now != null && now.expiry() != expiry && (isOnlyExpiry || !isWhole)) {
      rows.add(preview("expiry", withExpiry(now, expiry), now));
    }
    if (isOnlyExpiry) {
      return new UndoReport.Page(rows, NO_CURSOR);
    } else if (isWhole || !(type instanceof UnitType)) {
      rows.add(
          preview(
              "key",
              type == null ? null : withExpiry(wholeResult(type, change, maxTextBytes), expiry),
              now));
      return new UndoReport.Page(rows, NO_CURSOR);
    }
    List<Plan.Row> found = plan.rows(positionIn(cursor), count + 2);
    for (Plan.Row row : found) {
      if (row.position().hasRemaining()
          && (rows.size() >= count
              || (found.size() == count + 2 && row.equals(found.get(count + 1))))) {
        return new UndoReport.Page(rows, cursorAt(row.position().array()));
      } else if (row.position().hasRemaining()
          && !row.kind().equals("expiry")
          && !Objects.equals(row.now(), row.planned())) {
        rows.add(ofPart(row.planned(), row.now(), row.now(), null, Cause.NONE));
      }
    }
    return new UndoReport.Page(rows, NO_CURSOR);
  }

  private ShownValue wholeResult(KeyType type, KeyPatch change, int maxTextBytes) {
    if (change.base() > KeyPatch.NOTHING && change.parts().isEmpty()) {
      return requireNonNull(keyAt(change.base()));
    } else if (plan.restoresOldValue() && !(type instanceof ScalarType)) {
      return requireNonNull(keyAt(plan.oldRevision()));
    } else if (type instanceof TreeType trees) {
      Excerpt text = PatchedTree.of(keyspace, trees, change).shown(List.of(), maxTextBytes);
      return new ShownValue(type, text.length(), KeyEntry.NO_EXPIRY, 0, List.of(text.start()));
    } else if (type instanceof BytesType) {
      byte[] text = requireNonNull(change.parts().get(0).text());
      return maxTextBytes == Integer.MAX_VALUE
          ? new ShownValue(type, text.length, KeyEntry.NO_EXPIRY, 0, List.of(text))
          : requireNonNull(ShownValue.ofMerged(type, text, KeyEntry.NO_EXPIRY));
    }
    long size =
        keyspace.find(key).size()
            + change.elements().stream()
                .mapToLong(edit -> edit.isRemoval() ? -edit.count() : edit.count())
                .sum();
    // It shows some of the elements that return.
    List<byte[]> content =
        change.elements().stream()
            .filter(edit -> !edit.isRemoval())
            .findFirst()
            .map(edit -> requireNonNull(keyAt(edit.source())).content())
            .orElse(List.of());
    return new ShownValue(type, size, KeyEntry.NO_EXPIRY, 0, content);
  }

  private Conflict preview(String kind, @Nullable ShownValue result, @Nullable ShownValue now) {
    return new Conflict(kind, null, result, after(), now, null, Cause.NONE);
  }

  private static ShownValue withExpiry(ShownValue value, long expiry) {
    return new ShownValue(value.type(), value.size(), expiry, value.revision(), value.content());
  }
}
