package heartwood.engine.history.plan;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.TreeType.Shape;
import heartwood.engine.history.TreeType.Tree;
import heartwood.engine.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A JSON document. */
final class DocumentVersion extends TreeVersion {
  private @Nullable Tree tree;
  private @Nullable NavigableSet<PartId> all;

  DocumentVersion(Keyspace present, byte[] key, long revision, HistoryEvent event, TreeType type) {
    super(present, key, revision, event, type);
  }

  @Override
  @Nullable Content contentOf(PartId part) {
    Shape shape = PartId.ofPath(part.names).equals(part) ? tree().shape(part.names) : Shape.ABSENT;
    return switch (shape) {
      case ABSENT -> null;
      case BRANCH -> contentAt(part, null);
      case LEAF ->
          contentAt(part, ByteBuffer.wrap(tree().shown(part.names, Integer.MAX_VALUE).start()));
    };
  }

  @Override
  List<PartId> parts(PartId from, int maxCount) {
    if (all == null) {
      all = new TreeSet<>();
      collect(PartId.ROOT, all);
    }
    return all.tailSet(from).stream().limit(maxCount).toList();
  }

  @Override
  @Nullable Set<PartId> writtenSince(Version older, int maxCount) {
    if (!(older instanceof DocumentVersion was)) {
      return super.writtenSince(older, maxCount);
    }
    Set<PartId> parts = new TreeSet<>();
    tree()
        .changesSince(
            was.tree(),
            (path, oldShape, mayAmend) -> {
              PartId part = partAt(path);
              parts.add(part);
              was.collect(part, parts);
            });
    return parts;
  }

  /** Adds a part and all parts within it, if it exists. */
  private void collect(PartId first, Set<PartId> parts) {
    Deque<PartId> open = new ArrayDeque<>(List.of(first));
    for (PartId part = open.poll(); part != null; part = open.poll()) {
      Shape shape = tree().shape(part.names);
      if (shape != Shape.ABSENT) {
        parts.add(part);
      }
      for (byte[] name : shape == Shape.BRANCH ? tree().names(part.names) : List.<byte[]>of()) {
        open.push(partAt(part, name));
      }
    }
  }

  private Tree tree() {
    tree = tree == null ? json.tree(view(), entry()) : tree;
    return tree;
  }
}
