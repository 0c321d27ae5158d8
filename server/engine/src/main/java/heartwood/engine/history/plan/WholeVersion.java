package heartwood.engine.history.plan;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.ScalarType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueComparison;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value that is one part, {@link PartId#ROOT}: a string or a list. It also stands for none. */
final class WholeVersion extends Version {
  /** A longer string is summed up by its length, like a list. */
  private static final int MAX_STRING_BYTES = 1 << 20;

  private @Nullable Content content;

  WholeVersion(Keyspace present, byte[] key, long revision, HistoryEvent event) {
    super(present, key, revision, event);
  }

  @Override
  @Nullable Content contentOf(PartId part) {
    if (!part.equals(PartId.ROOT)) {
      return null;
    }
    content = content == null ? read() : content;
    return content;
  }

  private Content read() {
    if (!(type() instanceof ScalarType string) || event.size() > MAX_STRING_BYTES) {
      String kind = type() instanceof ScalarType ? "long-value" : "list";
      return Content.ofNumber(kind, event.size(), revision, true);
    }
    byte[] bytes = event.value() != null ? event.value() : string.bytesOf(view(), entry());
    return contentOf(bytes, revision);
  }

  static Content contentOf(byte[] bytes, long revision) {
    return new Content(
        "value",
        Content.NO_NAME,
        List.of(ByteBuffer.wrap(bytes)),
        KeyEntry.NO_EXPIRY,
        revision,
        false);
  }

  /** Compares the values that two contents of {@link PartId#ROOT} sum up. */
  static boolean haveSameValue(Keyspace present, byte[] key, Content left, Content right) {
    if (!left.hasDataOf(right)) {
      return false;
    }
    Keyspace leftView = present.at(left.revision(), 0);
    Keyspace rightView = present.at(right.revision(), 0);
    KeyEntry leftEntry = leftView.find(key);
    KeyEntry rightEntry = rightView.find(key);
    leftEntry.setExpiry(rightEntry.expiry()); // That is a part of its own.
    return ValueComparison.isSame(leftView, leftEntry, rightView, rightEntry);
  }

  @Override
  List<PartId> parts(PartId from, int maxCount) {
    return exists() && from.equals(PartId.ROOT) ? List.of(PartId.ROOT) : List.of();
  }

  @Override
  boolean hasSeveralParts() {
    return false;
  }
}
