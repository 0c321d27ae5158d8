package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Login;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.acl.Denial;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserSpread.Standing;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.config.NetworkRules;
import heartwood.server.report.AuditLog;
import heartwood.server.report.Refusal;
import heartwood.server.report.Refusals;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The commands that set up a connection, such as HELLO, AUTH and SELECT. */
final class ConnectionCommands {
  private static final String WRONG_PASSWORD =
      "WRONGPASS invalid username-password pair or user is disabled.";

  private final BooleanSupplier leads;
  private final Logins logins;
  private final ClientRegistry clients;

  /** Null on a simulated node. */
  private @Nullable Refusals refusals;

  ConnectionCommands(NodeServices node) {
    this(node.logins(), node.clients(), () -> node.cluster().topology().leads());
    refusals = node.controls().observer().incidents().refusals();
  }

  ConnectionCommands(Logins logins, ClientRegistry clients, BooleanSupplier leads) {
    this.clients = clients;
    this.logins = logins;
    this.leads = leads;
  }

  void register(CommandTable table) {
    registerCommon(table);
    table.connection("echo", (args, connection, reply) -> reply.bulk(args.slice(1)));
    table.connection("auth", this::findMomentOfAuth, this::auth);
    table.connection("hello", this::findMomentOfHello, this::hello);
    table.connection("select", ConnectionCommands::select);
  }

  /**
   * Registers the commands for a port without data. Such a port has no past, so a moment in a user
   * name has no effect.
   */
  void registerWithoutData(CommandTable table) {
    registerCommon(table);
    table.connection("auth", this::auth);
    table.connection("hello", this::hello);
  }

  private void registerCommon(CommandTable table) {
    table.connection("ping", ConnectionCommands::ping);
    table.connection("quit", ConnectionCommands::quit);
    table.connection("reset", this::reset);
  }

  /** PING [message]: replies PONG, or the message. A subscribed RESP2 client gets an array. */
  private static void ping(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 2) {
      reply.error("ERR wrong number of arguments for 'ping' command");
    } else if (connection.state().isOnlyListening()) {
      reply.array(2);
      field(reply, "pong", args.count() == 2 ? args.bytes(1) : new byte[0]);
    } else if (args.count() == 2) {
      reply.bulk(args.slice(1));
    } else {
      reply.simpleString("PONG");
    }
  }

  /**
   * The result of checking a user name and a password. A moment may follow the name after a tilde:
   * {@code default~-5m} is the user default, five minutes ago. So any program can read the past if
   * its URL is changed.
   *
   * @param login null if the password is wrong
   * @param moment the text after the last tilde; null if the whole name is a user
   */
  private record Attempt(String user, @Nullable Login login, @Nullable String moment) {
    /**
     * The moment, or null if there is none. With a wrong password the moment is not read, so the
     * reply reveals no error in it.
     */
    @Nullable Moment findMoment() {
      return login != null && moment != null ? Moment.parse(moment) : null;
    }
  }

  /** Checks the name at an argument and the password after it. */
  private Attempt attempt(Arguments args, int argument, Connection connection) {
    String name = args.text(argument);
    byte[] password = args.bytes(argument + 1);
    if (name.equals(User.RESCUE.name())) {
      return new Attempt(name, isLocal(connection) ? checkRescue(password) : null, null);
    }
    int tilde = name.lastIndexOf('~');
    String user = tilde < 0 ? name : name.substring(0, tilde);
    return new Attempt(
        user, logins.check(user, password), tilde < 0 ? null : name.substring(tilde + 1));
  }

  /**
   * The login for the rescue password, or null if this is another password. Until the users are
   * first changed, it is the default user, who has all rights then.
   */
  private @Nullable Login checkRescue(byte[] password) {
    Login login = logins.checkRescue(password);
    return login == null || logins.users().table().revision() > 0 ? login : Login.DEFAULT;
  }

  /**
   * Whether a client runs on this machine. Such a client has the same IP address as the one that it
   * connected to.
   */
  private static boolean isLocal(Connection connection) {
    if (connection.isUnixSocket()) {
      return true;
    }
    String host = hostOf(connection.address());
    return NetworkRules.isLoopback(host) || host.equals(hostOf(connection.localAddress()));
  }

  private static String hostOf(String address) {
    return address.substring(0, address.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
  }

  /** Logs the connection in, or throws the error. */
  private void enter(Attempt attempt, Arguments args, Connection connection) {
    if (attempt.moment() != null
        && connection.state().queuedCount() != ClientState.NO_TRANSACTION) {
      throw new CommandException("ERR A login with a moment is not allowed inside a transaction");
    }
    Login login = attempt.login();
    if (attempt.user().equals(User.RESCUE.name())) {
      AuditLog.rescueLogin(connection, login != null);
    }
    if (login == null) {
      Standing standing = logins.spread().standing();
      Errors.require(
          standing != Standing.BEHIND && standing != Standing.UNINITIALIZED, Logins.LOADING);
      Denial denial = new Denial(Denial.Reason.AUTH, args.text(0), 0);
      logins.users().report(denial, attempt.user(), Rights.Place.TOPLEVEL, connection);
      throw new CommandException(WRONG_PASSWORD);
    }
    ClientState state = connection.state();
    state.logIn(login);
    Moment.Resolved resolved = state.takeResolved();
    if (resolved != null) {
      state.frozenAt(resolved);
    }
  }

  private @Nullable Moment findMomentOfAuth(Arguments args, Connection connection) {
    return args.count() == 3 ? attempt(args, 1, connection).findMoment() : null;
  }

  /** AUTH [username] password. */
  private void auth(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 3) {
      reply.error(Errors.SYNTAX);
      return;
    }
    boolean hasUser = args.count() == 3;
    if (!hasUser && logins.defaultUser().needsNoPassword()) {
      reply.error(
          "ERR AUTH <password> called without any password configured for the default user. Are you"
              + " sure your configuration is correct?");
      return;
    }
    Attempt attempt =
        hasUser
            ? attempt(args, 1, connection)
            : new Attempt(
                Login.DEFAULT_NAME, logins.check(Login.DEFAULT_NAME, args.bytes(1)), null);
    enter(attempt, args, connection);
    reply.ok();
  }

  /**
   * The options of HELLO.
   *
   * @param auth the position of the user name after AUTH, or 0
   * @param name the value of SETNAME, or null
   */
  private record Greeting(RespVersion version, int auth, @Nullable String name) {
    /** Throws {@link CommandException} if an option is wrong. */
    static Greeting parse(Arguments args, RespVersion present) {
      RespVersion version = present;
      if (args.count() > 1) {
        long number =
            Numbers.requireLong(args, 1, "ERR Protocol version is not an integer or out of range");
        if (number != 2 && number != 3) {
          throw new CommandException("NOPROTO unsupported protocol version");
        }
        version = number == 2 ? RespVersion.RESP2 : RespVersion.RESP3;
      }
      int auth = 0;
      String name = null;
      for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
        if (words.tryTake("auth", 2)) {
          auth = words.take(2);
        } else if (words.tryTake("setname", 1)) {
          name = words.takeText();
        } else {
          throw new CommandException("ERR Syntax error in HELLO option '" + words.takeText() + "'");
        }
      }
      return new Greeting(version, auth, name);
    }
  }

  private @Nullable Moment findMomentOfHello(Arguments args, Connection connection) {
    ClientState state = connection.state();
    Greeting greeting = Greeting.parse(args, state.version());
    boolean isHeard = greeting.auth() > 0 && refusal(greeting, state) == null;
    return isHeard ? attempt(args, greeting.auth(), connection).findMoment() : null;
  }

  /**
   * HELLO [protover [AUTH username password] [SETNAME clientname]]: replies with a description of
   * the server.
   */
  private void hello(Arguments args, Connection connection, ReplySink reply) {
    ClientState state = connection.state();
    Greeting greeting = Greeting.parse(args, state.version());
    String refusal = refusal(greeting, state);
    if (refusal != null) {
      if (refusals != null && refusal.startsWith("NOAUTH")) {
        refusals.add(Refusal.NOAUTH, connection.address(), null, "");
      }
      reply.error(refusal);
      return;
    }
    if (greeting.name() != null) {
      LongNames.requireSpace(clients, state.name(), greeting.name());
    }
    if (greeting.auth() > 0) {
      enter(attempt(args, greeting.auth(), connection), args, connection);
    }
    if (greeting.name() != null) {
      state.name(greeting.name());
    }
    state.version(greeting.version());
    introduce(connection, reply);
  }

  private static @Nullable String refusal(Greeting greeting, ClientState state) {
    int auth = greeting.auth();
    String name = greeting.name();
    if (auth == 0 && !state.isAuthenticated()) {
      return "NOAUTH HELLO must be called with the client already authenticated, otherwise the"
          + " HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and"
          + " select the RESP protocol version at the same time";
    }
    return name == null ? null : ClientCommands.refusalOfName(name);
  }

  /** The reply to HELLO; clients rely on the types of its values. */
  private void introduce(Connection connection, ReplySink reply) {
    PortKind portKind = connection.portKind();
    boolean isSentinel = portKind == PortKind.SENTINEL; // A Sentinel reports no role.
    boolean isMaster = portKind.isMaster(leads.getAsBoolean());
    reply.map(isSentinel ? 6 : 7);
    field(reply, "server", "redis");
    field(reply, "version", InfoCommand.REDIS_VERSION);
    field(reply, "proto", connection.state().version().number());
    field(reply, "id", connection.id());
    field(reply, "mode", portKind.mode());
    if (!isSentinel) {
      field(reply, "role", isMaster ? "master" : "replica");
    }
    reply.bulk("modules");
    if (isSentinel) {
      reply.array(0);
    } else {
      BuiltInModule.list(reply);
    }
  }

  /** SELECT index: the number of databases is fixed. */
  private static void select(Arguments args, Connection connection, ReplySink reply) {
    int database = Numbers.requireInt(args, 1);
    if (database < 0 || database >= Keyspace.DEFAULT_DATABASES) {
      reply.error(Errors.DB_OUT_OF_RANGE);
      return;
    }
    connection.state().database(database);
    reply.ok();
  }

  /** QUIT: replies OK and closes the connection. */
  private static void quit(Arguments args, Connection connection, ReplySink reply) {
    reply.ok();
    connection.closeAfterReply();
  }

  /** RESET: restores the initial settings of the connection. The reply is already in RESP2. */
  private void reset(Arguments args, Connection connection, ReplySink reply) {
    connection.leaveModes();
    connection.state().reset();
    logins.greet(connection.state());
    reply.simpleString("RESET");
  }
}
