package heartwood.storage.memory;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table, sorted by their unsigned keys. Immutable.
 *
 * <p>This is a persistent AVL tree: a change copies only the path to its row, and shares all other
 * nodes with the former tree. So a small commit stays cheap in a large table.
 */
final class RowTree {
  static final RowTree EMPTY = new RowTree(null);

  /** A row, with the smaller and the greater rows below it. Its arrays must not be changed. */
  static final class Node {
    final byte[] key;
    final byte[] value;
    private final @Nullable Node left;
    private final @Nullable Node right;

    /** Invariant: the heights of the two children differ by at most 1. */
    private final int height;

    private Node(byte[] key, byte[] value, @Nullable Node left, @Nullable Node right) {
      this.key = key;
      this.value = value;
      this.left = left;
      this.right = right;
      this.height = 1 + Math.max(heightOf(left), heightOf(right));
    }

    private Node above(@Nullable Node newLeft, @Nullable Node newRight) {
      return new Node(key, value, newLeft, newRight);
    }
  }

  private final @Nullable Node root;

  private RowTree(@Nullable Node root) {
    this.root = root;
  }

  byte @Nullable [] get(byte[] key) {
    Node node = root;
    while (node != null) {
      int order = Arrays.compareUnsigned(key, node.key);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  @Nullable Node first() {
    return root == null ? null : firstOf(root);
  }

  @Nullable Node last() {
    Node node = root;
    while (node != null && node.right != null) {
      node = node.right;
    }
    return node;
  }

  /** The first row whose key is equal to or greater than the given one. */
  @Nullable Node ceiling(byte[] key) {
    return firstFrom(key, true);
  }

  /** The first row whose key is greater than the given one. */
  @Nullable Node higher(byte[] key) {
    return firstFrom(key, false);
  }

  /** The last row whose key is less than the given one. */
  @Nullable Node lower(byte[] key) {
    Node found = null;
    Node node = root;
    while (node != null) {
      if (Arrays.compareUnsigned(node.key, key) < 0) {
        found = node;
        node = node.right;
      } else {
        node = node.left;
      }
    }
    return found;
  }

  /** The new tree owns both arrays. */
  RowTree with(byte[] key, byte[] value) {
    return new RowTree(put(root, key, value));
  }

  RowTree without(byte[] key) {
    return new RowTree(remove(root, key));
  }

  private @Nullable Node firstFrom(byte[] key, boolean isInclusive) {
    Node found = null;
    Node node = root;
    while (node != null) {
      int order = Arrays.compareUnsigned(node.key, key);
      if (order > 0 || (order == 0 && isInclusive)) {
        found = node;
        node = node.left;
      } else {
        node = node.right;
      }
    }
    return found;
  }

  private static Node firstOf(Node node) {
    return node.left == null ? node : firstOf(node.left);
  }

  private static Node put(@Nullable Node node, byte[] key, byte[] value) {
    if (node == null) {
      return new Node(key, value, null, null);
    }
    int order = Arrays.compareUnsigned(key, node.key);
    if (order == 0) {
      return new Node(key, value, node.left, node.right);
    }
    return order < 0
        ? balanced(node, put(node.left, key, value), node.right)
        : balanced(node, node.left, put(node.right, key, value));
  }

  private static @Nullable Node remove(@Nullable Node node, byte[] key) {
    if (node == null) {
      return null;
    }
    int order = Arrays.compareUnsigned(key, node.key);
    if (order < 0) {
      return balanced(node, remove(node.left, key), node.right);
    } else if (order > 0) {
      return balanced(node, node.left, remove(node.right, key));
    } else if (node.right == null) {
      return node.left;
    }
    Node successor = firstOf(node.right);
    return balanced(successor, node.left, remove(node.right, successor.key));
  }

  /** Joins a row with two subtrees whose heights differ by at most 2, and rotates if they do. */
  private static Node balanced(Node row, @Nullable Node left, @Nullable Node right) {
    if (left != null && left.height > heightOf(right) + 1) {
      if (heightOf(left.left) >= heightOf(left.right)) {
        return left.above(left.left, row.above(left.right, right));
      }
      Node inner = requireNonNull(left.right);
      return inner.above(left.above(left.left, inner.left), row.above(inner.right, right));
    }
    if (right != null && right.height > heightOf(left) + 1) {
      if (heightOf(right.right) >= heightOf(right.left)) {
        return right.above(row.above(left, right.left), right.right);
      }
      Node inner = requireNonNull(right.left);
      return inner.above(row.above(left, inner.left), right.above(inner.right, right.right));
    }
    return row.above(left, right);
  }

  private static int heightOf(@Nullable Node node) {
    return node == null ? 0 : node.height;
  }
}
