package heartwood.engine.command.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.users.PasswordHash;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * ACL rules as clients write them. A rule is a string with one character for each byte, because
 * patterns and passwords are binary. Stateless.
 */
public final class Rules {
  private static final int MAX_NAME_BYTES = 256;

  private Rules() {}

  public static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  public static byte[] bytes(String rule) {
    return rule.getBytes(ISO_8859_1);
  }

  /** A rule for a message. */
  static String readable(String rule) {
    return new String(bytes(rule), UTF_8);
  }

  /** The SHA-256 hash of a password, in hexadecimal digits. */
  public static String hashOf(byte[] password) {
    return HexFormat.of().formatHex(PasswordHash.of(password));
  }

  /** Whether a rule has a password or a hash. */
  static boolean isPassword(String rule) {
    return !rule.isEmpty() && "><#!".indexOf(rule.charAt(0)) >= 0;
  }

  static boolean changesPasswords(String rule) {
    return isPassword(rule) || resetsPasswords(rule);
  }

  static boolean resetsPasswords(String rule) {
    return Set.of("nopass", "resetpass", "reset").contains(rule.toLowerCase(Locale.ROOT));
  }

  static boolean isSelector(String rule) {
    return rule.length() > 1 && rule.startsWith("(") && rule.endsWith(")");
  }

  /** The rules between the parentheses of a selector. */
  static List<String> inside(String selector) {
    String inner = selector.substring(1, selector.length() - 1).strip();
    return inner.isEmpty() ? List.of() : List.of(inner.split("\\s+", -1));
  }

  static boolean hasSpace(String text) {
    return text.chars().anyMatch(c -> c == 0 || c == ' ' || (c >= '\t' && c <= '\r'));
  }

  /**
   * @throws RuleException unless a user can have this name
   */
  public static void requireName(String name) {
    if (hasSpace(name)) {
      throw new RuleException("Usernames can't contain spaces or null characters");
    }
    if (name.contains("~")) {
      throw new RuleException("Usernames can't contain '~', because a moment follows it in AUTH");
    }
    if (name.isEmpty()
        || name.getBytes(UTF_8).length > MAX_NAME_BYTES
        || name.chars().anyMatch(c -> c == 0xfffd || Character.isISOControl(c))) {
      throw new RuleException(
          "Usernames must be printable UTF-8 of 1 to " + MAX_NAME_BYTES + " bytes");
    }
    if (name.equals(User.RESCUE.name())) {
      throw new RuleException("The username 'rescue' is reserved for rescue-password");
    }
  }

  /**
   * Returns a client's rules as they are logged: each selector is one rule, and each password is
   * replaced by its hash.
   *
   * @throws RuleException if a rule is invalid for every user
   */
  public static List<String> prepare(List<String> words, CommandTable table) {
    List<String> rules = new ArrayList<>();
    for (String rule : withWholeSelectors(words)) {
      try {
        translated(rule).forEach(each -> rules.add(prepare(each, table)));
      } catch (RuleException e) {
        throw e.in(rule);
      }
    }
    return rules;
  }

  /** A rule of Redis 8 or Valkey 9, as rules that nodes of every cluster version can apply. */
  private static Stream<String> translated(String rule) {
    if (isSelector(rule)) {
      Stream<String> inner = inside(rule).stream().flatMap(Rules::translated);
      return Stream.of(inner.collect(joining(" ", "(", ")")));
    }
    String word = rule.toLowerCase(Locale.ROOT);
    if (word.equals("resetdbs") || word.startsWith("db=")) {
      throw new RuleException(
          "A user cannot be restricted to some databases here: restrict its keys instead");
    }
    return switch (word) {
      case "alldbs" -> Stream.empty();
      case "%r", "%w", "%rw", "%wr" -> Stream.of(rule + "~");
      // The category has these two there, but not in Redis 7.0 and here.
      case "-@blocking" -> Stream.of(rule, "-wait", "-waitaof");
      default -> Stream.of(rule);
    };
  }

  private static String prepare(String rule, CommandTable table) {
    if (rule.startsWith(">") || rule.startsWith("<")) {
      return (rule.startsWith(">") ? "#" : "!") + hashOf(bytes(rule.substring(1)));
    }
    // A mistyped rule may contain a password, so it must fail here and not in the log.
    if (rule.startsWith("!")) {
      User.requireHash(rule.substring(1));
    } else {
      User.requireValid(rule);
    }
    for (String each : isSelector(rule) ? inside(rule) : List.of(rule)) {
      if (each.startsWith("+") || each.startsWith("-")) {
        requireKnown(each.substring(1).toLowerCase(Locale.ROOT), each.startsWith("+"), table);
      }
    }
    return rule;
  }

  /** Joins the words of each selector that spans several. */
  private static List<String> withWholeSelectors(List<String> words) {
    List<String> rules = new ArrayList<>();
    int open = -1;
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (open < 0 && word.startsWith("(") && !word.endsWith(")")) {
        open = i;
      } else if (open < 0) {
        rules.add(word);
      } else if (word.endsWith(")")) {
        rules.add(String.join(" ", words.subList(open, i + 1)));
        open = -1;
      }
    }
    if (open >= 0) {
      String word = words.get(open);
      throw new RuleException(
          "Unmatched parenthesis in acl selector starting at '"
              + (word.contains(">") ? "(redacted)" : readable(word))
              + "'.");
    }
    return rules;
  }

  private static void requireKnown(String target, boolean isAllowed, CommandTable table) {
    // Releases without BGREWRITEAOF accepted any first argument of it.
    if (ForeignNames.has(target) || (target.matches("bgrewriteaof\\|[^|]*") && !hasSpace(target))) {
      return;
    }
    if (target.startsWith("@")) {
      if (!target.equals("@all") && AclCategory.named(target.substring(1)) == null) {
        throw new RuleException(RuleException.UNKNOWN_NAME);
      }
      return;
    }
    int bar = target.lastIndexOf('|');
    String name = bar < 0 ? target : target.substring(0, bar);
    CommandSpec command = table.named(name);
    if (hasSpace(target) || (command == null && !ForeignNames.has(name))) {
      throw new RuleException(RuleException.UNKNOWN_NAME);
    }
    // Releases without search accepted any first argument of its commands, also in files.
    if (command == null || command.isIn(AclCategory.SEARCH) || table.named(target) != null) {
      return;
    }
    if (isAllowed && command.facts().container() != null) {
      throw new RuleException("Allowing first-arg of a subcommand is not supported");
    }
    if (isAllowed && target.endsWith("|")) {
      throw new RuleException(RuleException.SYNTAX);
    }
    if (!isAllowed || command.isContainer()) {
      throw new RuleException(RuleException.UNKNOWN_NAME);
    }
  }
}
