package heartwood.engine.command.acl;

import static java.util.stream.Collectors.joining;

import heartwood.engine.keyspace.settings.DataTraits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Converts between rules as they are written for Redis, and those that a node stores. For Redis,
 * {@code +@all} reveals no deleted value. So here it excludes {@code @history}, unless a later rule
 * names that category or one of its commands. A user with all commands on all keys is an operator,
 * and keeps history, because undos and backups need it.
 *
 * <p>The decision is made once, on the result of the command or line that has {@code +@all}. In
 * stored rules, that word always includes history. Stateless.
 */
public final class RedisRules {
  private static final String ALL = " +@all";
  private static final String WITH_HISTORY = ALL + " +@history";
  private static final String WITHOUT_HISTORY = ALL + " -@history";

  private RedisRules() {}

  /** The rules that each user of a file gets. */
  public static Map<String, List<String>> granted(Map<String, List<String>> written) {
    Map<String, List<String>> users = new LinkedHashMap<>(written);
    users.replaceAll((name, rules) -> granted(User.of(name, List.of()), rules).rules());
    return users;
  }

  private static User granted(User user, List<String> rules) {
    User literal = user.with(rules);
    return isOperator(literal)
        ? literal
        : user.with(rules.stream().flatMap(RedisRules::withoutHistory).toList());
  }

  /**
   * The user after ACL SETUSER. A former operator gets the rule {@code +@history}, so that its line
   * in ACL LIST gives the same rights again. A drop-in's does not, because Redis could not read it.
   */
  static User changed(User user, List<String> rules, DataTraits traits) {
    if (!traits.guardsHistory()) {
      return user.with(rules);
    }
    User changed = granted(user, rules);
    return traits.hasRedisUsers() ? changed : namingHistory(changed);
  }

  /** The user with rules that give it the same rights when a node reads them from a file. */
  public static User namingHistory(User user) {
    return isOperator(user) ? user : replace(user, ALL, WITH_HISTORY);
  }

  private static boolean isOperator(User user) {
    return user.selectors().stream().anyMatch(Selector::allowsAllCommandsAndKeys);
  }

  private static Stream<String> withoutHistory(String rule) {
    if (Rules.isSelector(rule)) {
      Stream<String> inner = Rules.inside(rule).stream().flatMap(RedisRules::withoutHistory);
      return Stream.of(inner.collect(joining(" ", "(", ")")));
    }
    return rule.equalsIgnoreCase("+@all") || rule.equalsIgnoreCase("allcommands")
        ? Stream.of(rule, "-@history")
        : Stream.of(rule);
  }

  /** The user for a drop-in's file. Redis refuses a file that names {@code @history}. */
  public static User written(User user) {
    User plain = replace(user, WITHOUT_HISTORY, ALL);
    User loaded = granted(User.of(user.name(), List.of()), plain.rules());
    return loaded.rules().equals(user.rules()) ? plain : user;
  }

  /** No pattern has a space, and a selector's first rule about commands comes after another. */
  private static User replace(User user, String from, String to) {
    List<String> rules = user.rules();
    int firstSelector = rules.size() - (user.selectors().size() - 1);
    String root = "reset " + String.join(" ", rules.subList(0, firstSelector)).replace(from, to);
    Stream<String> selectors =
        rules.stream().skip(firstSelector).map(selector -> selector.replace(from, to));
    return user.with(Stream.concat(Stream.of(root.split(" ", -1)), selectors).toList());
  }
}
