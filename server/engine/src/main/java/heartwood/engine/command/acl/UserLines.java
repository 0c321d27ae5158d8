package heartwood.engine.command.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandTable;
import heartwood.engine.unicode.Lookalikes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Users as lines of text, {@code user name rule…}, as in ACL LIST and an ACL file. Stateless. */
public final class UserLines {
  private UserLines() {}

  /** A user's line, with one character for each byte. */
  public static String of(User user) {
    return "user " + Rules.text(user.name().getBytes(UTF_8)) + " " + String.join(" ", user.rules());
  }

  /**
   * Reads the lines of a file, and returns the prepared rules of each user. Empty lines and
   * comments are ignored.
   *
   * @param lines with one character for each byte
   * @throws RuleException with the file and line of the first mistake
   */
  public static Map<String, List<String>> parse(
      String file, List<String> lines, CommandTable table) {
    Map<String, List<String>> users = new LinkedHashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).trim();
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      List<String> words = List.of(line.split("\\s+", -1));
      try {
        if (words.size() < 2 || !words.get(0).equals("user")) {
          throw explained("should start with user keyword followed by the username", words);
        }
        add(words.subList(1, words.size()), table, users);
      } catch (RuleException e) {
        throw new RuleException(file + ":" + (i + 1) + ": " + e.reason());
      }
    }
    return users;
  }

  /** Reads the words of {@code user} directives. */
  public static Map<String, List<String>> parse(List<List<String>> lines, CommandTable table) {
    Map<String, List<String>> users = new LinkedHashMap<>();
    for (List<String> words : lines) {
      add(words.stream().map(word -> Rules.text(word.getBytes(UTF_8))).toList(), table, users);
    }
    return users;
  }

  private static void add(List<String> words, CommandTable table, Map<String, List<String>> users) {
    String name = Rules.readable(words.get(0));
    List<String> prepared;
    try {
      Rules.requireName(name);
      prepared = Rules.prepare(words.subList(1, words.size()), table);
    } catch (RuleException e) {
      throw explained(e.reason(), words);
    }
    if (users.put(name, User.empty(0, name).with(prepared).rules()) != null) {
      throw new RuleException("Duplicate user '" + name + "' found");
    }
  }

  private static RuleException explained(String reason, List<String> words) {
    return new RuleException(Lookalikes.explain(reason, Rules.readable(String.join(" ", words))));
  }
}
