package heartwood.engine.history.plan;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.TreeType.Shape;
import heartwood.engine.history.TreeType.Tree;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.ReadBudget;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A JSON document. Each member of an object is a part, at any depth. An object's own content is
 * only that it exists, and an array is one part.
 */
final class TreeVersion extends Version {
  private static final List<ByteBuffer> OBJECT = List.of(Content.bytesOf("{}"));

  private final TreeType type;
  private @Nullable Tree tree;
  private @Nullable NavigableSet<PartId> all;

  TreeVersion(Keyspace present, byte[] key, long revision, HistoryEvent event, TreeType type) {
    super(present, key, revision, event);
    this.type = type;
  }

  @Override
  @Nullable Content contentOf(PartId part) {
    Shape shape = PartId.ofPath(part.names).equals(part) ? tree().shape(part.names) : Shape.ABSENT;
    if (shape == Shape.ABSENT) {
      return null;
    }
    List<ByteBuffer> data =
        shape == Shape.BRANCH
            ? OBJECT
            : List.of(ByteBuffer.wrap(tree().shown(part.names, Integer.MAX_VALUE).start()));
    ByteBuffer path = ByteBuffer.wrap(type.pathOf(part.names, Integer.MAX_VALUE));
    return new Content("path", path, data, KeyEntry.NO_EXPIRY, revision, false);
  }

  @Override
  List<PartId> parts(PartId from, int maxCount) {
    if (all == null) {
      all = new TreeSet<>();
      collect(List.of(), all);
    }
    return all.tailSet(from).stream().limit(maxCount).toList();
  }

  @Override
  @Nullable Set<PartId> writtenSince(Version older, int maxCount) {
    if (!(older instanceof TreeVersion was)) {
      return super.writtenSince(older, maxCount);
    }
    Set<PartId> parts = new TreeSet<>();
    tree()
        .changesSince(
            was.tree(),
            (path, oldShape, mayAmend) -> {
              parts.add(charged(path));
              was.collect(path, parts);
            });
    return parts;
  }

  /** Adds the part at a path and all parts within it, if it exists. */
  private void collect(List<byte[]> path, Set<PartId> parts) {
    Deque<PartId> open = new ArrayDeque<>(List.of(charged(path)));
    for (PartId part = open.poll(); part != null; part = open.poll()) {
      Shape shape = tree().shape(part.names);
      if (shape != Shape.ABSENT) {
        parts.add(part);
      }
      for (byte[] name : shape == Shape.BRANCH ? tree().names(part.names) : List.<byte[]>of()) {
        open.push(charged(Stream.concat(part.names.stream(), Stream.of(name)).toList()));
      }
    }
  }

  private PartId charged(List<byte[]> path) {
    PartId part = PartId.ofPath(path);
    present.budget().onSteps(ReadBudget.STEPS_A_ROW + part.id.length);
    present.meter().collect(PartId.OVERHEAD_BYTES + 3L * part.id.length);
    return part;
  }

  @Override
  @Nullable PartId containerOf(PartId part) {
    return part.names.isEmpty()
        ? null
        : PartId.ofPath(part.names.subList(0, part.names.size() - 1));
  }

  @Override
  boolean isContainer(Content content) {
    return content.data().equals(OBJECT);
  }

  /** A command that sets one element of an array leaves the same mark as one that sets it whole. */
  @Override
  boolean mayKeepSomeOf(@Nullable Content was, @Nullable Content is) {
    return isArray(was) && isArray(is);
  }

  private static boolean isArray(@Nullable Content content) {
    return content != null && content.data().get(0).get(0) == '[';
  }

  private Tree tree() {
    tree = tree == null ? type.tree(view(), entry()) : tree;
    return tree;
  }
}
