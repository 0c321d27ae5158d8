package heartwood.server.auth;

import static heartwood.server.auth.LastConfiguration.USER;

import heartwood.engine.command.Login;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserTable;
import heartwood.engine.users.PasswordChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges the edited lines of a node's configuration into its stored users. Only reads. */
public record EditedUsers(Logins logins) {
  /**
   * The rules of all users, for ACL LOAD; null if nothing changes. The edited and removed lines are
   * keys of {@link LastConfiguration}.
   *
   * @param keepsAdministrator whether the last administrators stay, although their lines are gone
   */
  public @Nullable Map<String, List<String>> merge(
      Map<String, List<String>> configured,
      Set<String> edited,
      List<String> removed,
      boolean keepsAdministrator) {
    UserTable table = logins.users().table();
    Map<String, List<String>> users = new TreeMap<>();
    table.all().forEach(user -> users.put(user.name(), user.rules()));
    users.remove(Login.DEFAULT_NAME); // ACL LOAD keeps a default user that it is not given.
    Map<String, List<String>> stored = Map.copyOf(users);
    users.keySet().removeIf(name -> removed.contains(USER + name));
    configured.forEach(
        (name, rules) -> {
          if (table.revision() == 0 || edited.contains(USER + name)) {
            users.put(
                name,
                name.equals(Login.DEFAULT_NAME)
                    ? withRequirepass(rules, edited.contains(USER + name))
                    : rules);
          }
        });
    if (keepsAdministrator && !hasAdministrator(users)) {
      table.all().stream()
          .filter(user -> stored.containsKey(user.name()) && logins.users().isAdministrator(user))
          .forEach(user -> users.putIfAbsent(user.name(), user.rules()));
    }
    return users.equals(stored) ? null : users;
  }

  private boolean hasAdministrator(Map<String, List<String>> users) {
    Map<String, List<String>> all = new TreeMap<>(users);
    all.putIfAbsent(Login.DEFAULT_NAME, logins.defaultUser().rules());
    return all.entrySet().stream()
        .anyMatch(user -> logins.users().isAdministrator(User.of(user.getKey(), user.getValue())));
  }

  /** As at a first start, {@code nopass} does not open a node that has a {@code requirepass}. */
  private List<String> withRequirepass(List<String> rules, boolean isEdited) {
    PasswordChange change = logins.requirepass();
    if (!isEdited && change.number() > 0 && !change.requirepass().isEmpty()) {
      // CONFIG SET has replaced the line's passwords. With nopass, the user follows it.
      return Stream.concat(rules.stream(), Stream.of("nopass")).toList();
    }
    if (change.requirepass().isEmpty()
        || logins.users().table().defaultUser().replacedChange() < change.number()) {
      return rules;
    }
    String hash = ConfiguredUsers.ruleOf(change.requirepass());
    return rules.stream().map(rule -> rule.equals("nopass") ? hash : rule).toList();
  }
}
