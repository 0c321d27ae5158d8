package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction.ChangeUsers;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.acl.Denial;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.RedisRules;
import heartwood.engine.command.acl.RuleException;
import heartwood.engine.command.acl.Rules;
import heartwood.engine.command.acl.Selector;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserLines;
import heartwood.engine.command.acl.UserWrites;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.keyspace.Rights;
import heartwood.resp.ReplySink;
import heartwood.server.config.LiveConfig;
import heartwood.server.report.Refusal;
import heartwood.server.report.Refusals;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** ACL: shows this node's copy of the users, and prepares their changes for the log. */
final class AclCommands {
  private static final int DEFAULT_LOG_COUNT = 10;
  private static final int DEFAULT_PASSWORD_BITS = 256;
  private static final int MAX_PASSWORD_BITS = 4096;

  /** The event loop checks each rule. */
  private static final int MAX_RULES = 10_000;

  private final CommandTable table;
  private final Logins logins;
  private final LiveConfig config;
  private final Clock clock;
  private final AclLog log;
  private final AclFile file;
  private final SecureRandom random = new SecureRandom();

  /** Null on a simulated node. */
  private @Nullable Refusals refusals;

  AclCommands(CommandTable table, NodeServices node) {
    this(table, node.logins(), node.config(), node.clock());
    refusals = node.controls().observer().incidents().refusals();
  }

  AclCommands(CommandTable table, Logins logins, LiveConfig config, Clock clock) {
    this.table = table;
    this.logins = logins;
    this.config = config;
    this.clock = clock;
    this.log = new AclLog(config, clock);
    this.file = new AclFile(config, table, logins);
  }

  private void onDenied(Denial denial, String user, Rights.Place place, Caller caller) {
    log.onDenied(denial, user, place, caller);
    if (refusals != null) {
      refusals.add(
          denial.reason() == Denial.Reason.AUTH ? Refusal.WRONGPASS : Refusal.NOPERM,
          caller.address(),
          logins.users().table().named(user) == null ? null : user,
          caller.name());
    }
  }

  void register() {
    logins.users().onDenied(this::onDenied);
    table.connection("acl|whoami", (args, connection, reply) -> reply.bulk(connection.user()));
    table.connection("acl|users", this::users);
    table.connection("acl|list", (args, connection, reply) -> bulks(lines(user -> user), reply));
    table.connection("acl|getuser", this::getUser);
    table.connection("acl|cat", this::categories);
    table.connection("acl|dryrun", this::dryRun);
    table.connection("acl|check", this::check);
    table.connection("acl|genpass", this::generatePassword);
    table.connection("acl|log", this::log);
    table.connection("acl|save", this::save);
    table.register("acl|setuser", new ChangeUsers(this::setUser, InternalCommand.SET_USER));
    table.register(
        "acl|deluser",
        new ChangeUsers(
            (args, connection) -> Arguments.copyOf(args), InternalCommand.DELETE_USERS));
    table.register(
        "acl|load",
        new ChangeUsers(
            (args, connection) -> UserWrites.loadRequest(file.load(connection), false, logins),
            InternalCommand.LOAD_USERS));
  }

  /** ACL SETUSER username [rule ...]: applies all rules or none. */
  private Arguments setUser(Arguments args, Connection connection) {
    if (args.count() - 3 > MAX_RULES) {
      throw new CommandException("ERR at most " + MAX_RULES + " rules can be set at once");
    }
    List<String> words =
        IntStream.range(3, args.count()).mapToObj(i -> Rules.text(args.bytes(i))).toList();
    try {
      Rules.requireName(args.text(2));
      return UserWrites.setRequest(
          args.text(2), Rules.prepare(words, table), logins.requirepass(), clock.millis());
    } catch (RuleException e) {
      throw new CommandException("ERR " + e.reason());
    }
  }

  private void users(Arguments args, Connection connection, ReplySink reply) {
    Collection<User> users = logins.users().table().all();
    reply.array(users.size());
    users.forEach(user -> reply.bulk(user.name()));
  }

  private List<String> lines(UnaryOperator<User> form) {
    return logins.users().table().all().stream()
        .map(logins::resolve)
        .map(form)
        .map(UserLines::of)
        .toList();
  }

  private static void bulks(List<String> rules, ReplySink reply) {
    reply.array(rules.size());
    rules.forEach(rule -> reply.bulk(Rules.bytes(rule)));
  }

  private void save(Arguments args, Connection connection, ReplySink reply) {
    boolean guardsHistory = logins.spread().guardsHistory();
    UnaryOperator<User> forFile =
        config.current().isDropIn() ? RedisRules::written : RedisRules::namingHistory;
    file.save(connection, () -> lines(user -> guardsHistory ? forFile.apply(user) : user));
    reply.ok();
  }

  /** ACL GETUSER username: replies with a map, or null. */
  private void getUser(Arguments args, Connection connection, ReplySink reply) {
    User stored = logins.users().table().named(args.text(2));
    if (stored == null) {
      reply.nullBulk();
      return;
    }
    User user = logins.resolve(stored);
    List<Selector> selectors = user.selectors();
    reply.map(6);
    reply.bulk("flags");
    reply.set(user.flags().size());
    user.flags().forEach(reply::bulk);
    reply.bulk("passwords");
    bulks(user.passwordHashes(), reply);
    describe(selectors.get(0), reply);
    reply.bulk("selectors");
    reply.array(selectors.size() - 1);
    for (Selector selector : selectors.subList(1, selectors.size())) {
      reply.map(3);
      describe(selector, reply);
    }
  }

  private static void describe(Selector selector, ReplySink reply) {
    field(reply, "commands", Rules.bytes(String.join(" ", selector.commandRules())));
    field(reply, "keys", Rules.bytes(String.join(" ", selector.keyRules())));
    field(reply, "channels", Rules.bytes(String.join(" ", selector.channelRules())));
  }

  /** ACL DRYRUN username command [arg ...]: replies OK, or with the reason for a refusal. */
  private void dryRun(Arguments args, Connection connection, ReplySink reply) {
    User user = logins.users().table().named(args.text(2));
    if (user == null) {
      throw new CommandException("ERR User '" + args.text(2) + "' not found");
    }
    Arguments request =
        Arguments.of(IntStream.range(3, args.count()).mapToObj(args::bytes).toArray(byte[][]::new));
    CommandSpec command = table.lookup(request) == null ? null : table.called(request);
    if (command == null) {
      throw new CommandException("ERR Command '" + args.text(3) + "' not found");
    }
    if (!command.accepts(request.count())) {
      throw new CommandException(command.wrongArgumentCount());
    }
    Denial denial = logins.users().check(user, request, false);
    if (denial == null) {
      reply.ok();
    } else {
      reply.bulk(denial.explanation(user.name()));
    }
  }

  /**
   * ACL CHECK command [arg ...]: a dry run for the connection's own user. Replies OK, or with the
   * reason and the object of the denial, as ACL LOG names them. It needs no right, because it
   * reveals only what sending the request would.
   */
  private void check(Arguments args, Connection connection, ReplySink reply) {
    ClientState state = connection.state();
    Errors.require(state.isAuthenticated(), "NOAUTH Authentication required.");
    Arguments request = args.part(2, args.count() - 2);
    if (table.lookup(request) == null) {
      throw new CommandException("ERR Command '" + args.text(2) + "' not found");
    }
    User user = logins.users().numbered(state.login().number());
    Denial denial = logins.users().check(user, request, state.frozenAt() != null);
    if (denial == null) {
      reply.ok();
    } else {
      bulks(List.of(denial.reason().name().toLowerCase(Locale.ROOT), denial.object()), reply);
    }
  }

  /** ACL GENPASS [bits]: replies with a hexadecimal digit for every four bits. */
  private void generatePassword(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 3) {
      throw Errors.wrongSubcommand(args);
    }
    long bits = args.count() == 3 ? Numbers.requireLong(args, 2) : DEFAULT_PASSWORD_BITS;
    if (bits <= 0 || bits > MAX_PASSWORD_BITS) {
      throw new CommandException(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to "
              + MAX_PASSWORD_BITS);
    }
    int digits = (int) (bits + 3) / 4;
    byte[] bytes = new byte[(digits + 1) / 2];
    random.nextBytes(bytes);
    reply.bulk(HexFormat.of().formatHex(bytes).substring(0, digits));
  }

  /** ACL LOG [count | RESET]. */
  private void log(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 3) {
      throw Errors.wrongSubcommand(args);
    }
    if (args.count() == 3 && args.is(2, "reset")) {
      log.clear();
      reply.ok();
    } else {
      log.writeTo(
          reply, args.count() == 3 ? Math.max(0, Numbers.requireLong(args, 2)) : DEFAULT_LOG_COUNT);
    }
  }

  /** ACL CAT [category]: replies with all categories, or with the commands in one of them. */
  private void categories(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 3) {
      throw Errors.wrongSubcommand(args);
    }
    List<String> words = new ArrayList<>();
    if (args.count() == 2) {
      for (AclCategory category : AclCategory.values()) {
        words.add(category.word());
      }
    } else {
      AclCategory category = AclCategory.named(args.text(2));
      if (category == null) {
        reply.error("ERR Unknown category '" + args.text(2) + "'");
        return;
      }
      for (CommandSpec command : table.all()) {
        if (command.isIn(category)) {
          words.add(command.name());
        }
      }
    }
    reply.array(words.size());
    words.forEach(reply::bulk);
  }
}
