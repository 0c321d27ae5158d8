package heartwood.engine.history.plan;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.ReadBudget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value whose parts are the members of JSON objects, at any depth. An object's own content is
 * only that it exists, and an array is one part.
 */
abstract sealed class TreeVersion extends Version permits DocumentVersion, TextVersion {
  static final String KIND = "path";

  private static final List<ByteBuffer> OBJECT = List.of(Content.bytesOf("{}"));

  final TreeType json;

  TreeVersion(Keyspace present, byte[] key, long revision, HistoryEvent event, TreeType json) {
    super(present, key, revision, event);
    this.json = json;
  }

  /**
   * @param text null for an object
   */
  final Content contentAt(PartId part, @Nullable ByteBuffer text) {
    ByteBuffer path = ByteBuffer.wrap(json.pathOf(part.names, Integer.MAX_VALUE));
    List<ByteBuffer> data = text == null ? OBJECT : List.of(text);
    return new Content(KIND, path, data, KeyEntry.NO_EXPIRY, revision, false);
  }

  /** The part at a path. Its memory counts until the next write is read. */
  final PartId partAt(List<byte[]> path) {
    PartId part = PartId.ofPath(path);
    present.budget().onSteps(ReadBudget.STEPS_A_ROW + part.id.length);
    present.meter().collect(PartId.OVERHEAD_BYTES + 3L * part.id.length);
    return part;
  }

  final PartId partAt(PartId object, byte[] name) {
    return partAt(Stream.concat(object.names.stream(), Stream.of(name)).toList());
  }

  @Override
  final @Nullable PartId containerOf(PartId part) {
    return part.names.isEmpty()
        ? null
        : PartId.ofPath(part.names.subList(0, part.names.size() - 1));
  }

  @Override
  final boolean isContainer(Content content) {
    return content.data().equals(OBJECT);
  }

  /** A command that sets one element of an array leaves the same mark as one that sets it whole. */
  @Override
  final boolean mayKeepSomeOf(@Nullable Content was, @Nullable Content is) {
    return isArray(was) && isArray(is);
  }

  static boolean isObject(Content content) {
    return content.kind().equals(KIND) && content.data().equals(OBJECT);
  }

  private static boolean isArray(@Nullable Content content) {
    return content != null && content.data().get(0).get(content.data().get(0).position()) == '[';
  }
}
