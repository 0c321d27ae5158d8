package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The part of {@link ReplicatedForms} for JSON commands, which their modules replicate as the
 * client sent them. Stateless.
 */
final class ReplicatedJson {
  private static final Pattern FILTER = Pattern.compile("\\[ *\\?");

  private ReplicatedJson() {}

  /**
   * KEEPROOT keeps a key that JSON.DEL empties. Cluster version 4 ignores it, so a command that
   * adds to a document also creates the root that the source must have had.
   *
   * @param hasSkipped whether a key may also be absent because it was skipped
   * @param keepsEmptyRoot see {@link JsonRules#keepsEmptyRoot}
   */
  static List<List<byte[]>> commands(
      List<byte[]> command, boolean hasSkipped, boolean keepsEmptyRoot) {
    if (keepsEmptyRoot && deletesBelowRoot(command)) {
      return List.of(Words.of(command.get(0), command.get(1), command.get(2), "KEEPROOT"));
    }
    List<List<byte[]>> commands = new ArrayList<>();
    String name = Words.name(command);
    String emptyRoot =
        switch (name) {
          case "json.set", "json.merge", "json.mset" -> "{}";
          case "json.arrappend", "json.arrinsert" -> "[]";
          default -> null;
        };
    int end = name.equals("json.mset") ? command.size() : Math.min(command.size(), 4);
    for (int key = 1; emptyRoot != null && !hasSkipped && key + 2 < end; key += 3) {
      if (emptyRoot.equals("[]") == isRoot(command.get(key + 1))) {
        commands.add(Words.of("JSON.SET", command.get(key), "$", emptyRoot, "NX"));
      }
    }
    commands.add(withoutOptions(name, command));
    return commands;
  }

  static boolean deletesBelowRoot(List<byte[]> command) {
    return (is(command.get(0), "json.del") || is(command.get(0), "json.forget"))
        && command.size() > 2
        && !isRoot(command.get(2));
  }

  /** The keys whose path seems to have a filter. */
  static List<byte[]> filteredKeys(List<byte[]> command) {
    String name = Words.name(command);
    List<byte[]> words = withoutOptions(name, command);
    int end = name.equals("json.mset") ? words.size() : Math.min(words.size(), 3);
    return IntStream.iterate(2, path -> path < end, path -> path + 3)
        .filter(path -> FILTER.matcher(new String(words.get(path), ISO_8859_1)).find())
        .mapToObj(path -> words.get(path - 1))
        .toList();
  }

  private static List<byte[]> withoutOptions(String name, List<byte[]> command) {
    List<byte[]> kept = new ArrayList<>(command);
    if (name.equals("json.set") && command.size() > 4 && isRoot(command.get(2))) {
      // Below the root, the conditions also choose among the matches.
      kept.subList(4, kept.size()).removeIf(word -> is(word, "nx") || is(word, "xx"));
    } else if (name.equals("json.arrpop") && command.size() > 3 && is(command.get(2), "format")) {
      kept.subList(2, 4).clear(); // It shapes the reply, and needs RESP3.
    }
    return kept;
  }

  private static boolean isRoot(byte[] path) {
    return is(path, "$") || is(path, ".");
  }

  private static boolean is(byte[] word, String text) {
    return word.length == text.length() && new String(word, ISO_8859_1).equalsIgnoreCase(text);
  }
}
