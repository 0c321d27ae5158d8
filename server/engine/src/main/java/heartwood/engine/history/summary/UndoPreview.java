package heartwood.engine.history.summary;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.ScalarType;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The changes that an undo would make now, from the present value to the one that it would write.
 * Valid within one command.
 */
public final class UndoPreview implements ChangeSource {

  /** Notes what the changes of one key were, to see whether they create or empty it. */
  private static final class Tally {
    @Nullable KeyType type;
    boolean hasKey;

    /** The number of added fields or members, minus the removed ones. */
    long growth;

    void add(KeyType keyType, Part part, PartChange.Kind kind) {
      type = keyType;
      hasKey |= part.kind() == Part.Kind.KEY;
      if (part.kind() == Part.Kind.FIELD || part.kind() == Part.Kind.MEMBER) {
        growth += kind == PartChange.Kind.ADDED ? 1 : kind == PartChange.Kind.REMOVED ? -1 : 0;
      }
    }
  }

  private final Keyspace present;
  private final Function<byte[], UndoReport> reports;

  /**
   * @param reports opens the report of a key of the selected database
   */
  public UndoPreview(Keyspace present, Function<byte[], UndoReport> reports) {
    this.present = present;
    this.reports = reports;
  }

  @Override
  public boolean visit(byte[] key, Consumer<PartChange> visitor) {
    Tally tally = new Tally();
    ValueDiff.Visitor parts =
        (type, part, before, after) -> {
          PartChange.Kind kind = PartChange.Kind.of(part, before, after);
          tally.add(type, part, kind);
          visitor.accept(
              new PartChange(
                  type.redisName(), part, kind, before, after, null, 0, WriteSpan.of(0), 0));
        };
    ValueDiff diff = new ValueDiff(present, ValueDiff.Filter.ALL, parts);
    boolean hasAll = reports.apply(key).forEachChange(each -> expand(key, each, diff, parts));
    visitExistence(key, tally, parts);
    return hasAll && diff.isComplete();
  }

  /**
   * Reports the creation or deletion of the key, if a merge adds its first member or removes its
   * last. The merge itself lists only the members.
   */
  private void visitExistence(byte[] key, Tally tally, ValueDiff.Visitor parts) {
    KeyType type = tally.type;
    if (type == null || tally.hasKey || tally.growth == 0) {
      return;
    }
    KeyVersion now = now(key);
    if (now.type() == null) {
      parts.onPart(type, Part.KEY, null, KeyVersion.sizeText(type, tally.growth));
    } else if (now.event.size() + tally.growth == 0) {
      parts.onPart(type, Part.KEY, now.shown(), null);
    }
  }

  private KeyVersion now(byte[] key) {
    return KeyVersions.at(present, key, present.history().lastRevision())
        .at(present.context().stampMillis());
  }

  private void expand(
      byte[] key, UndoReport.Conflict unit, ValueDiff diff, ValueDiff.Visitor parts) {
    ShownValue now = unit.now();
    ShownValue result = unit.before();
    if (now == null && result == null) {
      return;
    }
    KeyType type = requireNonNull(result == null ? now : result).type();
    if (unit.kind().equals("expiry")) {
      diff.compareExpiries(type, Part.EXPIRY, expiryOf(now), expiryOf(result));
    } else if (unit.name() == null) {
      expandKey(key, result, diff, parts);
    } else {
      Part part = Part.of(Part.Kind.of(unit.kind()), unit.name());
      boolean hasOtherExpiry = expiryOf(now) != expiryOf(result);
      if (!hasOtherExpiry || !Arrays.equals(contentOf(now), contentOf(result))) {
        parts.onPart(type, part, contentOf(now), contentOf(result));
      }
      Part expiry = new Part(Part.Kind.FIELD_EXPIRY, part.names());
      diff.compareExpiries(type, expiry, expiryOf(now), expiryOf(result));
    }
  }

  private void expandKey(
      byte[] key, @Nullable ShownValue result, ValueDiff diff, ValueDiff.Visitor parts) {
    KeyVersion now = now(key);
    if (result == null) {
      diff.compareAllParts(now, now.absent());
    } else if (result.revision() > 0) {
      KeyVersion old = KeyVersions.at(present, key, result.revision());
      diff.compareAllParts(now, old.withExpiry(result.expiry()));
    } else if (result.type() instanceof ScalarType) {
      byte[] text = requireNonNull(contentOf(result));

      byte[] before = now.text();
      if (before == null && now.type() != null) { // It is too long to compare.
        parts.onPart(
            result.type(),
            Part.KEY,
            now.shown(),
            KeyVersion.sizeText(result.type(), result.size()));
      } else {
        diff.compareTexts(result.type(), before, text);
      }
    } else {
      parts.onPart(
          result.type(), Part.KEY, now.shown(), KeyVersion.sizeText(result.type(), result.size()));
    }
  }

  private static long expiryOf(@Nullable ShownValue value) {
    return value == null ? KeyEntry.NO_EXPIRY : value.expiry();
  }

  private static byte @Nullable [] contentOf(@Nullable ShownValue value) {
    if (value == null) {
      return null;
    }
    return Part.bytes(String.join(" ", value.content().stream().map(Part::text).toList()));
  }
}
