package heartwood.engine.command.acl;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Converts between the rules in a file of Redis and a node's. For Redis, {@code +@all} reveals no
 * deleted value. So here it excludes {@code @history}, unless a later rule names that category or
 * one of its commands. A user with all commands on all keys is an operator, and keeps history,
 * because undos and backups need it. Stateless.
 */
public final class RedisRules {
  private static final String ALL = " +@all";
  private static final String WITHOUT_HISTORY = ALL + " -@history";

  private RedisRules() {}

  /** The rules that each user of a file gets. */
  public static Map<String, List<String>> granted(Map<String, List<String>> written) {
    Map<String, List<String>> users = new LinkedHashMap<>(written);
    users.replaceAll((name, rules) -> granted(User.of(name, rules)).rules());
    return users;
  }

  private static User granted(User written) {
    return written.selectors().stream().anyMatch(Selector::allowsAllCommandsAndKeys)
        ? written
        : replace(written, ALL, WITHOUT_HISTORY);
  }

  /** The user for a file. Redis refuses a file that names {@code @history}. */
  public static User written(User user) {
    User plain = replace(user, WITHOUT_HISTORY, ALL);
    return granted(plain).rules().equals(user.rules()) ? plain : user;
  }

  /** No pattern has a space, and a selector's first rule about commands comes after another. */
  private static User replace(User user, String from, String to) {
    List<String> rules = user.rules();
    int firstSelector = rules.size() - (user.selectors().size() - 1);
    String root = String.join(" ", rules.subList(0, firstSelector)).replace(from, to);
    Stream<String> selectors =
        rules.stream().skip(firstSelector).map(selector -> selector.replace(from, to));
    return User.of(user.name(), Stream.concat(Stream.of(root.split(" ", -1)), selectors).toList());
  }
}
