package heartwood.engine.command.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Login;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.users.PasswordChange;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The internal commands that change the users. They contain hashes, never passwords. Each replies
 * with the revision of the users afterwards, and with the reply for the client. Stateless.
 *
 * <pre>
 *   acl setuser name requirepass rule…
 *   acl deluser [~revision=N] name…             N: only if that is the users' last change
 *   acl load always|first requirepass user…     first: only if the users were never changed
 *
 *   requirepass = empty, or the change's number, a space, and its hash; see {@link User}
 *   user        = name and rules, as {@link Arguments}
 * </pre>
 */
public final class UserWrites {

  /** Every node keeps all users in memory. */
  private static final int MAX_USERS = 10_000;

  private static final int MAX_BYTES = 4 << 20;

  private static final int FIRST_RULE = 4;

  /** No name has a tilde, so entries before cluster version 12 ignore this word. */
  private static final String IF_REVISION = "~revision=";

  private UserWrites() {}

  public static void register(CommandTable table) {
    table.register(InternalCommand.SET_USER, new Write(UserWrites::set));
    table.register(InternalCommand.DELETE_USERS, new Write(UserWrites::delete));
    table.register(InternalCommand.LOAD_USERS, new Write(UserWrites::load));
  }

  public static boolean is(CommandSpec spec) {
    return spec.id() >= InternalCommand.SET_USER.id()
        && spec.id() <= InternalCommand.LOAD_USERS.id();
  }

  /** The only users that one of these commands may change; null if it may change any. */
  public static @Nullable List<String> namesIn(CommandSpec spec, Arguments args) {
    if (spec.id() == InternalCommand.LOAD_USERS.id()) {
      return null;
    }
    return names(args, spec.id() == InternalCommand.SET_USER.id() ? 1 : args.count());
  }

  private static List<String> names(Arguments args, int maxCount) {
    return IntStream.range(2, args.count()).limit(maxCount).mapToObj(args::text).toList();
  }

  /**
   * @param rules as {@link Rules#prepare} returns them
   */
  public static Arguments setRequest(
      String name, List<String> rules, PasswordChange requirepass, long nowMillis) {
    boolean replaces =
        name.equals(Login.DEFAULT_NAME) && rules.stream().anyMatch(Rules::changesPasswords);
    // Rules that keep no password also replace the changes that this node has missed.
    PasswordChange replaced =
        rules.stream().anyMatch(Rules::resetsPasswords)
            ? requirepass.notBefore(nowMillis)
            : requirepass;
    List<byte[]> words = words("acl", "setuser", name, replaces ? encode(replaced) : "");
    rules.forEach(rule -> words.add(Rules.bytes(rule)));
    return Arguments.of(words.toArray(byte[][]::new));
  }

  /**
   * A file without the default user leaves that user as it is. Its {@code nopass} does not remove
   * the password of {@code requirepass}, because Redis writes that rule into files by itself.
   *
   * @param given the prepared rules of each user
   * @param isFirst whether to do nothing if the users were ever changed
   */
  public static Arguments loadRequest(
      Map<String, List<String>> given, boolean isFirst, Logins logins) {
    User stored = logins.users().table().defaultUser();
    PasswordChange requirepass = logins.requirepass();
    Map<String, List<String>> users = new LinkedHashMap<>(given);
    List<String> ofDefault = users.putIfAbsent(Login.DEFAULT_NAME, stored.rules());
    if (ofDefault == null || (ofDefault.contains("nopass") && stored.follows(requirepass))) {
      requirepass = new PasswordChange(stored.replacedChange(), 0, 0, "");
    } else {
      requirepass = requirepass.notBefore(stored.replacedChange());
    }
    List<byte[]> words = words("acl", "load", isFirst ? "first" : "always", encode(requirepass));
    users.forEach(
        (name, rules) -> {
          List<byte[]> parts = words(name);
          rules.forEach(rule -> parts.add(Rules.bytes(rule)));
          words.add(Arguments.copyOf(Arguments.of(parts.toArray(byte[][]::new))).array());
        });
    return Arguments.of(words.toArray(byte[][]::new));
  }

  /** Deletes users, unless any user has changed since this table. */
  public static Arguments deleteRequest(List<String> names, UserTable table) {
    List<byte[]> words = words("acl", "deluser", IF_REVISION + table.revision());
    words.addAll(words(names.toArray(String[]::new)));
    return Arguments.of(words.toArray(byte[][]::new));
  }

  private static List<byte[]> words(String... texts) {
    return new ArrayList<>(Arrays.stream(texts).map(text -> text.getBytes(UTF_8)).toList());
  }

  private static String encode(PasswordChange requirepass) {
    return requirepass.number() + " " + requirepass.requirepass();
  }

  private static @Nullable PasswordChange decode(String requirepass) {
    String[] parts = requirepass.split(" ", 2);
    return parts.length < 2 ? null : new PasswordChange(Long.parseLong(parts[0]), 0, 0, parts[1]);
  }

  private static void set(Arguments args, Keyspace keyspace, ReplySink reply) {
    Edit edit = new Edit(keyspace, names(args, 1));
    User user = edit.find(args.text(2));
    PasswordChange requirepass = decode(args.text(3));
    try {
      user = requirepass == null ? user : user.under(requirepass);
      DataTraits traits =
          keyspace.has(Feature.GUARDED_HISTORY)
              ? DataTraits.read(keyspace.reads())
              : DataTraits.NONE;
      edit.put(RedisRules.changed(user, UserFormat.rules(args, FIRST_RULE), traits));
    } catch (RuleException e) {
      throw new CommandException("ERR " + e.reason());
    }
    edit.write(reply);
    reply.ok();
  }

  private static void delete(Arguments args, Keyspace keyspace, ReplySink reply) {
    Edit edit = new Edit(keyspace, names(args, args.count()));
    boolean isOutdated =
        keyspace.has(Feature.CONDITIONAL_DELUSER)
            && args.text(2).startsWith(IF_REVISION)
            && !args.text(2).equals(IF_REVISION + edit.head.revision());
    int count = 0;
    for (int i = 2; i < args.count() && !isOutdated; i++) {
      Errors.require(
          !args.text(i).equals(Login.DEFAULT_NAME), "ERR The 'default' user cannot be removed");
      count += edit.after.remove(args.text(i)) == null ? 0 : 1;
    }
    edit.write(reply);
    reply.integer(count);
  }

  /** A user that stays keeps its number, and so its connections. */
  private static void load(Arguments args, Keyspace keyspace, ReplySink reply) {
    Edit edit = new Edit(keyspace, null);
    if (args.is(2, "always") || edit.head.revision() == 0) {
      PasswordChange requirepass = decode(args.text(3));
      edit.after.clear();
      Arguments parts = new Arguments();
      for (int i = FIRST_RULE; i < args.count(); i++) {
        parts.decode(args.array(), args.offset(i));
        String name = parts.text(0);
        boolean replaces = requirepass != null && name.equals(Login.DEFAULT_NAME);
        long change = requirepass != null && replaces ? requirepass.number() : User.NO_CHANGE;
        edit.put(new User(edit.find(name).number(), name, change, UserFormat.rules(parts, 1)));
      }
      edit.isChanged = true; // Even an empty file initializes the users.
    }
    edit.write(reply);
    reply.ok();
  }

  /**
   * The users that a command may change, before and after it. Nothing is written before {@link
   * #write}.
   */
  private static final class Edit {
    final Keyspace keyspace;
    final UserRows.Head head;
    final SortedMap<String, byte[]> before;
    final SortedMap<String, byte[]> after;

    /** Those of all users, before the command. */
    final UserRows.Totals totals;

    int nextNumber;
    boolean isChanged;

    /**
     * @param names null if the command may change any user
     */
    Edit(Keyspace keyspace, @Nullable List<String> names) {
      this.keyspace = keyspace;
      head = UserRows.head(keyspace);
      UserRows.Totals stored = keyspace.has(Feature.USER_TOTALS) ? head.totals() : null;
      if (names == null || stored == null) {
        before = UserRows.all(keyspace.reads());
        totals = UserRows.Totals.of(before);
      } else {
        before = UserRows.named(keyspace.reads(), names);
        totals = stored;
      }
      after = new TreeMap<>(before);
      nextNumber = head.nextNumber();
    }

    /** The stored user, or a new one. */
    User find(String name) {
      byte[] row = before.get(name);
      if (row != null) {
        return UserFormat.decode(name, row);
      }
      if (name.equals(Login.DEFAULT_NAME)) {
        return User.DEFAULT;
      }
      Errors.require(nextNumber != Integer.MAX_VALUE, "ERR all user numbers are used up");
      return User.empty(nextNumber++, name);
    }

    void put(User user) {
      after.put(user.name(), UserFormat.encode(user));
    }

    /** Writes the differences, and begins the reply. */
    void write(ReplySink reply) {
      UserRows.Totals newTotals =
          totals.replace(UserRows.Totals.of(before), UserRows.Totals.of(after));
      if (newTotals.userCount() > MAX_USERS || newTotals.bytes() > MAX_BYTES) {
        throw new CommandException(
            "ERR there can be at most "
                + MAX_USERS
                + " users with "
                + MAX_BYTES
                + " bytes of rules");
      }
      for (String name : before.keySet()) {
        if (!after.containsKey(name)) {
          UserRows.delete(keyspace, name);
          isChanged = true;
        }
      }
      after.forEach(
          (name, row) -> {
            if (!Arrays.equals(before.get(name), row)) {
              UserRows.put(keyspace, name, row);
              isChanged = true;
            }
          });
      if (isChanged) {
        UserRows.markChanged(
            keyspace, nextNumber, keyspace.has(Feature.USER_TOTALS) ? newTotals : null);
      }
      reply.array(2);
      reply.integer(isChanged ? keyspace.context().revision() : head.revision());
    }
  }
}
