package heartwood.engine.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads a reply, one char per byte, into the tree that {@link TreeSink} describes. */
public final class RespTree {
  private static final String NIL = "nil";

  private final String text;
  private final BitSet types = new BitSet(128);
  private final boolean isPlain;
  private int at;

  private RespTree(String text, boolean isPlain) {
    this.text = text;
    this.isPlain = isPlain;
  }

  public static Object parse(String text) {
    return new RespTree(text, false).value();
  }

  /** Reads a reply into unquoted strings, longs and lists. A push is only its header. */
  static Object parsePlain(String text) {
    return parseWhole(text, true);
  }

  static Object parseWhole(String text, boolean isPlain) {
    RespTree tree = new RespTree(text, isPlain);
    Object value = tree.value();
    if (tree.at != text.length()) {
      throw new AssertionError("bytes after the reply: " + text);
    }
    return value;
  }

  /** The length of the first reply, or -1 if it is not complete. */
  static int completeLength(String text) {
    RespTree tree = new RespTree(text, true);
    try {
      tree.value();
      return tree.at <= text.length() ? tree.at : -1;
    } catch (StringIndexOutOfBoundsException e) {
      return -1;
    }
  }

  /** The RESP types that occur in a reply. The tree does not show them all. */
  public static Set<Character> types(String text) {
    RespTree tree = new RespTree(text, false);
    tree.value();
    return tree.types.stream()
        .mapToObj(type -> (char) type)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Object value() {
    int end = text.indexOf("\r\n", at);
    String line = text.substring(at, end);
    String rest = line.substring(1);
    at = end + 2;
    types.set(line.charAt(0));
    if (isPlain && "$*~%_".indexOf(line.charAt(0)) < 0) {
      return switch (line.charAt(0)) {
        case ':' -> Long.parseLong(rest);
        case '=' -> bulk(Integer.parseInt(rest));
        default -> line;
      };
    }
    return switch (line.charAt(0)) {
      case '+', ':' -> rest;
      case '-' -> new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
      case '$' -> bulk(Integer.parseInt(rest));
      case '*', '~' -> array(Integer.parseInt(rest));
      case '%' -> array(2 * Integer.parseInt(rest));
      case ',' -> '"' + rest + '"';
      case '_' -> NIL;
      default -> throw new AssertionError("unexpected type: " + line);
    };
  }

  private String bulk(int length) {
    if (length < 0) {
      return NIL;
    }
    String bytes = text.substring(at, at + length);
    at += length + 2;
    return isPlain ? bytes : TreeSink.quoted(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  private Object array(int count) {
    if (count < 0) {
      return NIL;
    }
    List<Object> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      elements.add(value());
    }
    return elements;
  }
}
