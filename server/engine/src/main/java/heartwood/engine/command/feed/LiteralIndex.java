package heartwood.engine.command.feed;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the patterns that may match a key, without visiting the others. It is a trie of one literal
 * part of each pattern, which is searched from every position of the key. Confined to the apply
 * thread.
 */
final class LiteralIndex {
  /** Of a longer literal, the end is used: patterns often differ only there. */
  private static final int MAX_LITERAL_BYTES = 24;

  private static final class Node {
    final Map<Byte, Node> children = new HashMap<>(2);
    final Set<FeedPattern> patterns = new LinkedHashSet<>(2);
  }

  private final Node root = new Node();

  void add(FeedPattern pattern) {
    byte[] literal = pattern.literal();
    Node node = root;
    for (int i = startOf(literal); i < literal.length; i++) {
      node = node.children.computeIfAbsent(literal[i], letter -> new Node());
    }
    node.patterns.add(pattern);
  }

  void remove(FeedPattern pattern) {
    byte[] literal = pattern.literal();
    remove(root, pattern, literal, startOf(literal));
  }

  /** Returns whether the node is left empty. */
  private static boolean remove(Node node, FeedPattern pattern, byte[] literal, int position) {
    if (position == literal.length) {
      node.patterns.remove(pattern);
    } else {
      node.children.computeIfPresent(
          literal[position],
          (letter, child) -> remove(child, pattern, literal, position + 1) ? null : child);
    }
    return node.patterns.isEmpty() && node.children.isEmpty();
  }

  private static int startOf(byte[] literal) {
    return Math.max(0, literal.length - MAX_LITERAL_BYTES);
  }

  /** Adds the patterns whose literal occurs in a key, and those without a literal. */
  void addCandidates(byte[] key, Set<FeedPattern> found) {
    if (!root.patterns.isEmpty()) {
      found.addAll(root.patterns);
    }
    for (int start = 0; start < key.length; start++) {
      Node node = root;
      for (int i = start; i < key.length && (node = node.children.get(key[i])) != null; i++) {
        if (!node.patterns.isEmpty()) {
          found.addAll(node.patterns);
        }
      }
    }
  }
}
