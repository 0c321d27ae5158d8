package heartwood.engine.types.zset;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The tree of a sorted set as objects, with the rules and the encoder of release 0.1.0. A log of
 * that release must replay to the same rows, so this class must not change.
 */
final class ReferenceScoreTree {
  /** A leaf has members and no children. An inner node has a limit for each child. */
  private static final class Node {
    long id;
    final List<ScoredMember> entries = new ArrayList<>();
    final List<Node> children = new ArrayList<>();

    boolean isLeaf() {
      return children.isEmpty();
    }

    long count() {
      return isLeaf() ? entries.size() : children.stream().mapToLong(Node::count).sum();
    }

    /** The number of entries up to and including a member. */
    int upTo(ScoredMember member, int skipped) {
      return (int)
          entries.stream()
              .skip(skipped)
              .takeWhile(each -> SortedSetValue.ORDER.compare(each, member) <= 0)
              .count();
    }
  }

  private Node root = new Node();
  private long nextId = 1;

  void add(ScoredMember member) {
    Node above = new Node();
    above.entries.add(member);
    above.children.add(root);
    addBelow(above, 0, member);
    if (above.children.size() == 2) {
      root.id = nextId++;
      above.entries.set(0, above.entries.get(1));
      root = above;
    }
  }

  /** Returns whether the parent's child has split. */
  private boolean addBelow(Node parent, int child, ScoredMember member) {
    Node node = parent.children.get(child);
    int grownAt = node.upTo(member, node.isLeaf() ? 0 : 1);
    if (node.isLeaf()) {
      node.entries.add(grownAt, member);
    } else if (!addBelow(node, grownAt++, member)) {
      return false;
    }
    int size = node.entries.size();
    int bytes = node.entries.stream().mapToInt(each -> 9 + each.member().length).sum();
    if (node.isLeaf() ? size < 2 || bytes <= 512 : size <= 64 && (size <= 4 || bytes <= 16_384)) {
      return false;
    }
    int place = grownAt == size - 1 ? size - 1 : size / 2;
    ScoredMember first = node.entries.get(place);
    parent.entries.add(
        child + 1, node.isLeaf() ? limit(node.entries.get(place - 1), first) : first);
    Node right = new Node();
    right.id = nextId++;
    parent.children.add(child + 1, right);
    moveTail(node.entries, place, right.entries);
    if (!node.isLeaf()) {
      moveTail(node.children, place, right.children);
    }
    return true;
  }

  private static ScoredMember limit(ScoredMember left, ScoredMember right) {
    int length =
        left.score() == right.score() ? Arrays.mismatch(left.member(), right.member()) : -1;
    return new ScoredMember(Arrays.copyOf(right.member(), length + 1), right.score());
  }

  private static <T> void moveTail(List<T> from, int place, List<T> to) {
    List<T> tail = from.subList(place, from.size());
    to.addAll(tail);
    tail.clear();
  }

  void remove(ScoredMember member) {
    remove(root, member);
    while (root.children.size() == 1) {
      root = root.children.get(0);
      root.id = 0;
    }
  }

  private static void remove(Node node, ScoredMember member) {
    if (node.isLeaf()) {
      node.entries.remove(node.upTo(member, 0) - 1);
      return;
    }
    int at = node.upTo(member, 1);
    remove(node.children.get(at), member);
    if (node.children.get(at).entries.isEmpty()) {
      node.children.remove(at);
      node.entries.remove(at);
    }
  }

  void move(ScoredMember from, ScoredMember to) {
    Node leaf = leafOf(from);
    if (leaf == leafOf(to)) {
      leaf.entries.remove(leaf.upTo(from, 0) - 1);
      leaf.entries.add(leaf.upTo(to, 0), to);
    } else {
      remove(from);
      add(to);
    }
  }

  private Node leafOf(ScoredMember member) {
    Node node = root;
    while (!node.isLeaf()) {
      node = node.children.get(node.upTo(member, 1));
    }
    return node;
  }

  /** The number of levels, including the leaves. */
  int height() {
    int height = 1;
    for (Node node = root; !node.isLeaf(); node = node.children.get(0)) {
      height++;
    }
    return height;
  }

  /** The rows in hex, by the end of their keys: the kind and the node's id. */
  Map<String, String> rows() {
    Map<String, String> rows = new TreeMap<>();
    encode(root, rows);
    return rows;
  }

  private static void encode(Node node, Map<String, String> rows) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream counts = new ByteArrayOutputStream();
    out.write(node.isLeaf() ? 0x10 : 0x11);
    counts.write(0x12);
    for (int i = 0; i < node.entries.size(); i++) {
      if (!node.isLeaf()) {
        Node child = node.children.get(i);
        putVarint(out, child.id);
        putVarint(counts, child.count());
        encode(child, rows);
      }
      ScoredMember entry = node.entries.get(i);
      out.writeBytes(ByteBuffer.allocate(8).putDouble(entry.score()).array());
      putVarint(out, entry.member().length);
      out.writeBytes(entry.member());
    }
    HexFormat hex = HexFormat.of();
    rows.put("07" + hex.toHexDigits(node.id), hex.formatHex(out.toByteArray()));
    if (!node.isLeaf()) {
      rows.put("0a" + hex.toHexDigits(node.id), hex.formatHex(counts.toByteArray()));
    }
  }

  private static void putVarint(ByteArrayOutputStream out, long value) {
    for (long rest = value; ; rest >>>= 7) {
      out.write((int) (rest > 0x7f ? rest | 0x80 : rest));
      if (rest <= 0x7f) {
        return;
      }
    }
  }
}
