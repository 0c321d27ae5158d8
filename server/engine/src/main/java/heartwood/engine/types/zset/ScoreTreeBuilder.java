package heartwood.engine.types.zset;

import heartwood.engine.types.zset.ScoreNode.Child;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bulk-loads an empty {@link ScoreTree} with members that arrive in order. It writes each row once,
 * and holds one node for each level. Confined to one command.
 */
final class ScoreTreeBuilder {
  /** The limit of a first child, which no search compares. */
  private static final ScoredMember NO_LIMIT = new ScoredMember(new byte[0], 0);

  /** The last node of a level, which may still grow. */
  private static final class OpenNode {
    final ScoredMember limit;
    final List<ScoredMember> entries = new ArrayList<>();
    final List<Child> children = new ArrayList<>();
    long bytes;

    OpenNode(ScoredMember limit) {
      this.limit = limit;
    }

    ScoreNode as(long id) {
      return new ScoreNode(id, entries, children.isEmpty() ? null : children);
    }
  }

  private final ScoreTree tree;

  /** From the leaf up. */
  private final List<OpenNode> levels = new ArrayList<>();

  ScoreTreeBuilder(ScoreTree tree) {
    this.tree = tree;
  }

  /** Adds a member that comes after all earlier ones. */
  void add(ScoredMember member) {
    add(0, member, null);
  }

  private void add(int level, ScoredMember entry, @Nullable Child child) {
    if (level == levels.size()) {
      levels.add(new OpenNode(NO_LIMIT));
    }
    OpenNode node = levels.get(level);
    int size = node.entries.size();
    if (ScoreTree.isTooLarge(level == 0, size + 1, node.bytes + ScoreTree.bytes(entry))) {
      close(level);
      node = new OpenNode(level == 0 ? ScoreNode.limit(node.entries.get(size - 1), entry) : entry);
      levels.set(level, node);
    }
    node.entries.add(entry);
    node.bytes += ScoreTree.bytes(entry);
    if (child != null) {
      node.children.add(child);
    }
  }

  private void close(int level) {
    OpenNode open = levels.get(level);
    ScoreNode node = open.as(tree.newId());
    tree.write(node);
    add(level + 1, open.limit, new Child(node.id, node.count()));
  }

  /** Writes the remaining nodes. At least one member must have been added. */
  void finish() {
    for (int level = 0; level < levels.size() - 1; level++) {
      close(level);
    }
    tree.write(levels.get(levels.size() - 1).as(ScoreTree.ROOT));
  }
}
