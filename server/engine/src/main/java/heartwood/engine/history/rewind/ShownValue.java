package heartwood.engine.history.rewind;

import heartwood.engine.history.Excerpt;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key or of one <i>unit</i> of it, such as a field, as a report shows it. Null
 * stands for an absent one. Immutable.
 *
 * @param size the elements of a key, or the bytes of a string, a tree or a unit
 * @param revision at which the key has this value; 0 for the result of a merge
 */
public record ShownValue(
    KeyType type, long size, long expiry, long revision, List<byte[]> content) {
  /** Names and contents are cut to these limits, so that a reply is bounded. */
  public static final int MAX_BYTES = 4096;

  private static final int MAX_PARTS = 100;

  /** No other command can read the result of a JSON merge, so more of it is shown. */
  public static final int MAX_MERGED_BYTES = 256 << 10;

  public static byte[] cutName(byte[] name) {
    return Arrays.copyOf(name, Math.min(name.length, MAX_BYTES));
  }

  public static @Nullable ShownValue of(
      TreeType type, TreeType.Tree tree, List<byte[]> path, long revision) {
    return of(type, tree, path, revision, MAX_BYTES);
  }

  public static @Nullable ShownValue ofMerged(TreeType type, TreeType.Tree tree) {
    return of(type, tree, List.of(), 0, MAX_MERGED_BYTES);
  }

  public static @Nullable ShownValue ofMerged(KeyType type, byte @Nullable [] bytes, long expiry) {
    return bytes == null
        ? null
        : new ShownValue(type, bytes.length, expiry, 0, cut(List.of(ByteBuffer.wrap(bytes))));
  }

  private static @Nullable ShownValue of(
      TreeType type, TreeType.Tree tree, List<byte[]> path, long revision, int maxBytes) {
    if (tree.shape(path) == TreeType.Shape.ABSENT) {
      return null;
    }
    Excerpt shown = tree.shown(path, maxBytes);
    return new ShownValue(
        type, shown.length(), KeyEntry.NO_EXPIRY, revision, List.of(shown.start()));
  }

  public static @Nullable ShownValue of(
      UnitType type, @Nullable Unit unit, long revision, boolean hasLargeIntegers) {
    if (unit == null) {
      return null;
    }
    return ofPart(type, type.shownContent(unit, hasLargeIntegers), unit.expiry(), revision);
  }

  public static ShownValue ofPart(
      KeyType type, List<ByteBuffer> content, long expiry, long revision) {
    return new ShownValue(
        type,
        content.stream().mapToLong(ByteBuffer::remaining).sum(),
        expiry,
        revision,
        cut(content));
  }

  public static @Nullable ShownValue of(KeyPast.Version version) {
    return of(version.keyspace(), version.entry());
  }

  public static @Nullable ShownValue of(Keyspace view, KeyEntry entry) {
    KeyType type = entry.type();
    if (type == null) {
      return null;
    }
    Excerpt text = type instanceof TreeType trees ? trees.textOf(view, entry, MAX_BYTES) : null;
    List<byte[]> content =
        text != null
            ? List.of(text.start())
            : ValueOperations.of(entry).excerpt(view, entry, MAX_PARTS, MAX_BYTES);
    return new ShownValue(
        type,
        text != null ? text.length() : entry.size(),
        entry.expiry(),
        view.context().revision(),
        cut(content.stream().map(ByteBuffer::wrap).toList()));
  }

  private static List<byte[]> cut(List<ByteBuffer> parts) {
    List<byte[]> kept = new ArrayList<>();
    int freeBytes = MAX_BYTES;
    for (int i = 0; i < Math.min(parts.size(), MAX_PARTS) && freeBytes > 0; i++) {
      int length = Math.min(freeBytes, parts.get(i).remaining());
      kept.add(KeyLayout.bytes(parts.get(i).slice().limit(length)));
      freeBytes -= length;
    }
    return kept;
  }
}
