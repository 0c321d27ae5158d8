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
   * KEEPROOT keeps a key that JSON.DEL empties.
   *
   * @param keepsEmptyRoot see {@link JsonRules#keepsEmptyRoot}
   */
  static List<byte[]> command(List<byte[]> command, boolean keepsEmptyRoot) {
    return keepsEmptyRoot && deletesBelowRoot(command)
        ? Words.of(command.get(0), command.get(1), command.get(2), "KEEPROOT")
        : withoutOptions(Words.name(command), command);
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
