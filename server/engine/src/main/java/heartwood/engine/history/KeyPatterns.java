package heartwood.engine.history;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives each name a glob pattern in which stars replace the parts that vary, as in {@code
 * user:*:cart}. Confined to one thread.
 */
public final class KeyPatterns {
  /*
   * The patterns form a trie. Each edge is a part of a name with the separator after it. A part is
   * a star if it looks like an id, or if its node has seen too many different parts. In the second
   * case the node forgets its literal edges, and learns their keys again below the star.
   *
   * A part's ending is what follows it: a strong separator such as ':', a weak one such as '-', or
   * the end of the name. Parts are counted separately for each ending. So random names without a
   * separator do not hide the prefixes beside them.
   *
   * An id may contain weak separators, as a UUID or an e-mail address does. So a star reaches to
   * the next strong one.
   */
  private static final int MAX_NODES = 8192;
  private static final int MAX_DEPTH = 12;
  private static final int MAX_LITERALS = 24;
  private static final int MAX_FIRST_LITERALS = 200;

  /** The rest of a longer name is a star. */
  private static final int MAX_NAME_BYTES = 128;

  private static final int MIN_HEX_ID_BYTES = 8;
  private static final int MIN_MIXED_ID_BYTES = 16;

  // The kinds of bytes, as bits.
  private static final int DIGIT = 1;
  private static final int HEX_LETTER = 2;
  private static final int LETTER = 4;
  private static final int BINARY = 8;
  private static final int WEAK = 16;
  private static final int STRONG = 32;

  /** Stands for the end of the name, both as an ending and as a separator. */
  private static final int END = 0;

  private static final byte[] NO_STEM = {};
  private static final int[] KINDS = new int[256];

  static {
    for (int each = 0; each < KINDS.length; each++) {
      KINDS[each] = each < ' ' || each == 0x7f ? BINARY : LETTER;
    }
    "0123456789".chars().forEach(each -> KINDS[each] = DIGIT);
    "abcdefABCDEF".chars().forEach(each -> KINDS[each] = HEX_LETTER);
    "-_.@=".chars().forEach(each -> KINDS[each] = WEAK);
    ":/|#{} ".chars().forEach(each -> KINDS[each] = STRONG);
  }

  /** A node of the trie. Two names have the same pattern if they have the same node. */
  public static final class Pattern {
    private final byte[] glob;

    // The edge from the parent. The number encodes the separator, and is negative for a star. The
    // stem is the literal text without its trailing digits.
    private final int edge;
    private final byte[] stem;

    private final int ending;
    private final List<Pattern> children = new ArrayList<>(0);

    /** A bit for each ending. If it is set, every child part with that ending becomes a star. */
    private int varyingEndings;

    private byte @Nullable [] example;

    private Pattern(byte[] glob, int edge, byte[] stem, int ending) {
      this.glob = glob;
      this.edge = edge;
      this.stem = stem;
      this.ending = ending;
    }

    public byte[] glob() {
      return glob;
    }

    /** A name with this pattern. A long one is cut. */
    public byte[] example() {
      return example == null ? glob : example;
    }

    private boolean varies(int kindOfEnding) {
      return (varyingEndings & bitOf(kindOfEnding)) != 0;
    }

    private @Nullable Pattern child(int wanted, byte[] name, int from, int to) {
      for (int i = 0; i < children.size(); i++) {
        Pattern each = children.get(i);
        if (each.edge == wanted && Arrays.equals(each.stem, 0, each.stem.length, name, from, to)) {
          return each;
        }
      }
      return null;
    }
  }

  /**
   * The pattern {@code *}. {@link #of} never returns this object, so it can stand for "all other
   * keys".
   */
  public final Pattern any = new Pattern(new byte[] {'*'}, -1, NO_STEM, END);

  private final Pattern root = new Pattern(new byte[0], 0, NO_STEM, STRONG);
  private int nodeCount;
  private boolean isFrozen;

  /** Escapes a text, so that as a glob it matches only itself. */
  public static byte[] globOf(byte[] text) {
    ByteArrayOutputStream glob = new ByteArrayOutputStream();
    for (byte each : text) {
      if ("*?[]\\".indexOf(each) >= 0) {
        glob.write('\\');
      }
      glob.write(each);
    }
    return glob.toByteArray();
  }

  public int nodeCount() {
    return nodeCount;
  }

  /** Stops the patterns from widening, so that from now on a name always gets the same one. */
  public void freeze() {
    isFrozen = true;
  }

  /** Finds the pattern of a name. Unless the patterns are frozen, it may also widen them. */
  public Pattern of(byte[] name) {
    int length = Math.min(name.length, MAX_NAME_BYTES);
    Pattern node = root;
    int start = 0;
    for (int depth = 1; node == root || node.ending != END; depth++) {
      int end = start;
      int kinds = 0;
      int ending = END;
      for (; end < length; end++) {
        int kind = kindOf(name[end]);
        if (kind >= WEAK) {
          ending = kind;
          break;
        }
        kinds |= kind;
      }
      Pattern child = null;
      if (depth == MAX_DEPTH || (kinds & BINARY) != 0 || (ending == END && end < name.length)) {
        child = star(node, END);
      } else if (!node.varies(ending) && !isId(kinds, end - start)) {
        child = literal(node, name, start, end, ending);
      } else if (!node.varies(ending) && kinds == DIGIT && ending == WEAK && name[end] == '_') {
        child = star(node, '_'); // As in user_17_cart.
      }
      if (child == null) {
        end = endOfId(name, end, length);
        child = star(node, end == length ? END : name[end]);
      }
      node = child;
      start = end + 1;
    }
    if (node.example == null) {
      node.example = Arrays.copyOf(name, Math.min(name.length, MAX_NAME_BYTES + 1));
    }
    return node;
  }

  private static boolean isId(int kinds, int length) {
    return kinds == DIGIT
        || (length >= MIN_HEX_ID_BYTES && (kinds & LETTER) == 0)
        || (length >= MIN_MIXED_ID_BYTES && (kinds & DIGIT) != 0);
  }

  private static int endOfId(byte[] name, int from, int length) {
    for (int end = from; end < length && kindOf(name[end]) != BINARY; end++) {
      if (kindOf(name[end]) == STRONG) {
        return end;
      }
    }
    return length;
  }

  private Pattern star(Pattern parent, int separator) {
    Pattern child = parent.child(-1 - separator, NO_STEM, 0, 0);
    if (child != null) {
      return child;
    } else if (nodeCount >= MAX_NODES && separator != END) {
      return star(parent, END);
    }
    return add(parent, new byte[] {'*'}, NO_STEM, separator, -1 - separator);
  }

  /**
   * Finds or adds the child for a literal part. Returns null if the node has too many literals, or
   * the trie is full, so that the part must be a star.
   */
  private @Nullable Pattern literal(Pattern parent, byte[] name, int start, int end, int ending) {
    // A number at the end varies, as in user17. A version such as v2 does not.
    int stem = end;
    while (stem > start && kindOf(name[stem - 1]) == DIGIT) {
      stem--;
    }
    stem = stem == start + 1 && name[start] == 'v' ? end : stem;
    int separator = ending == END ? END : name[end];
    // The last byte is in the edge, so that few stems need to be compared.
    int last = stem == start ? 0 : name[stem - 1] & 0xff;
    int edge = last << 9 | separator << 1 | (stem < end ? 1 : 0);
    Pattern child = parent.child(edge, name, start, stem);
    return child != null || nodeCount >= MAX_NODES
        ? child
        : addLiteral(parent, Arrays.copyOfRange(name, start, stem), stem < end, separator, edge);
  }

  private @Nullable Pattern addLiteral(
      Pattern parent, byte[] stem, boolean hasNumber, int separator, int edge) {
    int ending = endingOf(separator);
    long siblings =
        parent.children.stream().filter(each -> each.edge >= 0 && each.ending == ending).count();
    if (siblings >= (parent == root ? MAX_FIRST_LITERALS : MAX_LITERALS)) {
      if (!isFrozen) {
        replaceLiterals(parent, ending);
      }
      return null;
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.writeBytes(globOf(stem));
    if (hasNumber) {
      text.write('*');
    }
    return add(parent, text.toByteArray(), stem, separator, edge);
  }

  private Pattern add(Pattern parent, byte[] text, byte[] stem, int separator, int edge) {
    ByteArrayOutputStream glob = new ByteArrayOutputStream();
    glob.writeBytes(parent.glob);
    glob.writeBytes(text);
    if (separator != END) {
      glob.write(separator);
    }
    Pattern child = new Pattern(glob.toByteArray(), edge, stem, endingOf(separator));
    parent.children.add(child);
    nodeCount++;
    return child;
  }

  private void replaceLiterals(Pattern node, int ending) {
    // Below the root, parts with a weak separator become stars too: they may be the start of an id.
    node.varyingEndings |= bitOf(ending) | (node == root ? 0 : bitOf(WEAK));
    List<Pattern> replaced =
        node.children.stream()
            .filter(each -> node.varies(each.ending) && (each.edge >= 0 || each.ending == WEAK))
            .toList();
    node.children.removeAll(replaced);
    List<byte[]> examples = new ArrayList<>();
    replaced.forEach(each -> forget(each, examples));
    examples.forEach(this::of);
  }

  private void forget(Pattern node, List<byte[]> examples) {
    nodeCount--;
    if (node.example != null) {
      examples.add(node.example);
    }
    node.children.forEach(each -> forget(each, examples));
  }

  private static int endingOf(int separator) {
    return separator == END ? END : KINDS[separator];
  }

  private static int bitOf(int ending) {
    return ending == END ? 1 : ending;
  }

  private static int kindOf(byte each) {
    return KINDS[each & 0xff];
  }
}
