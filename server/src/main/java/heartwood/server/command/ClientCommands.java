package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.acl.Users;
import heartwood.resp.ReplySink;
import heartwood.server.report.ClientTimes;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** CLIENT: lists, changes and closes connections. */
final class ClientCommands {

  private final ClientRegistry clients;
  private final Clock clock;
  private final ClientTimes times;
  private final Users users;

  ClientCommands(NodeServices node) {
    this.users = node.logins().users();
    this.clients = node.clients();
    this.clock = node.clock();
    this.times = node.controls().observer().clientTimes();
  }

  void register(CommandTable table) {
    registerWithoutData(table);
    table.connection("client|asof", ClientCommands::findMoment, ClientCommands::asOf);
    table.connection("client|no-evict", ClientCommands::noEvict);
    table.connection("client|no-touch", ClientCommands::noTouch);
    table.connection("client|unblock", this::unblock);
  }

  /** Registers the subcommands that are also available on a port without data. */
  void registerWithoutData(CommandTable table) {
    table.connection("client|id", (args, connection, reply) -> reply.integer(connection.id()));
    table.connection("client|capa", (args, connection, reply) -> reply.ok());
    table.connection("client|getname", ClientCommands::getName);
    table.connection("client|setname", this::setName);
    table.connection("client|setinfo", this::setInfo);
    table.connection("client|info", this::info);
    table.connection("client|list", this::list);
    table.connection("client|kill", this::kill);
    table.connection("client|reply", ClientCommands::reply);
  }

  private static @Nullable Moment findMoment(Arguments args, Connection connection) {
    if (args.count() > 4 || (args.count() == 4 && !args.is(3, "slide"))) {
      throw Errors.syntax();
    }
    if (args.count() == 2) {
      return connection.state().frozenAt() instanceof Moment.Ago sliding ? sliding : null;
    }
    if (args.count() == 3 && args.is(2, "off")) {
      return null;
    }
    Moment moment = Moment.parse(args.text(2));
    if (args.count() == 4 && !(moment instanceof Moment.Ago)) {
      throw new CommandException("ERR SLIDE needs a time ago, such as -5m");
    }
    return moment;
  }

  /**
   * CLIENT ASOF time [SLIDE] | OFF: from now on, the connection reads the data of that moment. A
   * relative time such as -5m becomes a fixed moment, unless SLIDE makes it move with the clock.
   * CLIENT ASOF without arguments replies with the revision and the time that the connection reads,
   * or null.
   */
  private static void asOf(Arguments args, Connection connection, ReplySink reply) {
    ClientState state = connection.state();
    Moment.Resolved resolved = state.takeResolved();
    if (args.count() == 2) {
      Moment at = resolved == null ? state.frozenAt() : resolved;
      if (at instanceof Moment.Resolved known) {
        reply.array(2);
        reply.integer(known.revision());
        reply.integer(known.millis());
      } else {
        reply.nullBulk();
      }
      return;
    }
    boolean slides = args.count() == 4;
    state.frozenAt(slides ? Moment.parse(args.text(2)) : resolved); // OFF has no moment.
    reply.ok();
  }

  /** CLIENT GETNAME: replies with the name, or null. */
  private static void getName(Arguments args, Connection connection, ReplySink reply) {
    String name = connection.state().name();
    if (name.isEmpty()) {
      reply.nullBulk();
    } else {
      reply.bulk(name);
    }
  }

  /** CLIENT SETNAME connection-name: an empty name removes the name. */
  private void setName(Arguments args, Connection connection, ReplySink reply) {
    String name = args.text(2);
    String refusal = refusalOfName(name);
    if (refusal == null) {
      LongNames.requireSpace(clients, connection.name(), name);
      connection.state().name(name);
      reply.ok();
    } else {
      reply.error(refusal);
    }
  }

  /** The error if a connection cannot have this name, otherwise null. */
  static @Nullable String refusalOfName(String name) {
    return RedisText.isName(name)
        ? null
        : "ERR Client names cannot contain spaces, newlines or special characters.";
  }

  /** CLIENT SETINFO LIB-NAME libname | LIB-VER libver. */
  private void setInfo(Arguments args, Connection connection, ReplySink reply) {
    String value = args.text(3);
    Consumer<String> attribute;
    String former;
    if (args.is(2, "lib-name")) {
      attribute = connection.state()::libraryName;
      former = connection.state().libraryName();
    } else if (args.is(2, "lib-ver")) {
      attribute = connection.state()::libraryVersion;
      former = connection.state().libraryVersion();
    } else {
      reply.error("ERR Unrecognized option '" + args.text(2) + "'");
      return;
    }
    if (RedisText.isName(value)) {
      attribute.accept(LongNames.fitInfo(clients, former, value));
      reply.ok();
    } else {
      String option = args.is(2, "lib-name") ? "lib-name" : "lib-ver";
      reply.error("ERR " + option + " cannot contain spaces, newlines or special characters.");
    }
  }

  /** CLIENT INFO: replies with the connection's line of CLIENT LIST. */
  private void info(Arguments args, Connection connection, ReplySink reply) {
    reply.verbatim("txt", ClientLine.of(connection, clock.millis()) + "\n");
  }

  /**
   * CLIENT LIST [TYPE type] [ID client-id [client-id ...]]: replies with a line for each
   * connection. CLIENT LIST TIMES has those of {@link ClientTimes} instead.
   */
  private void list(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() == 3 && args.is(2, "times")) {
      reply.verbatim("txt", times.report());
      return;
    }
    ClientFilter filter = new ClientFilter();
    if (args.count() == 4 && args.is(2, "type")) {
      filter.type(args.text(3));
    } else if (args.count() > 3 && args.is(2, "id")) {
      Set<Long> ids = new HashSet<>();
      for (int i = 3; i < args.count(); i++) {
        ids.add(Numbers.requireLong(args, i, "ERR Invalid client ID"));
      }
      filter.ids(ids);
    } else if (args.count() != 2) {
      throw Errors.syntax();
    }
    long now = clock.millis();
    StringBuilder lines = new StringBuilder();
    clients.forEach(
        client -> {
          if (filter.matches(client, now)) {
            lines.append(ClientLine.of(client, now)).append('\n');
          }
        });
    reply.verbatim("txt", lines.toString());
  }

  /**
   * CLIENT KILL ip:port, or CLIENT KILL with filters, which replies with the number of closed
   * connections.
   */
  private void kill(Arguments args, Connection connection, ReplySink reply) {
    boolean isOldForm = args.count() == 3;
    List<Connection> killed =
        connection.heldWork().await(() -> killOthers(victims(args, connection), connection));
    if (killed.contains(connection)) {
      connection.closeAfterReply();
    }
    if (!isOldForm) {
      reply.integer(killed.size());
    } else if (killed.isEmpty()) {
      reply.error("ERR No such client");
    } else {
      reply.ok();
    }
  }

  private List<Connection> victims(Arguments args, Connection killer) {
    ClientFilter filter = new ClientFilter();
    if (args.count() == 3) {
      filter.address(args.text(2));
    } else {
      filter.skip(killer);
      filter.readKillOptions(args, 2, users.table());
    }
    long now = clock.millis();
    return find(client -> filter.matches(client, now));
  }

  private List<Connection> find(Predicate<Connection> isWanted) {
    List<Connection> found = new ArrayList<>();
    clients.forEach(
        client -> {
          if (isWanted.test(client)) {
            found.add(client);
          }
        });
    return found;
  }

  /** Completes with the victims, once all but the killer are closed. */
  private static CompletableFuture<List<Connection>> killOthers(
      List<Connection> victims, Connection killer) {
    return CompletableFuture.allOf(
            victims.stream()
                .filter(victim -> victim.id() != killer.id())
                .map(Connection::kill)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(closed -> victims);
  }

  /** CLIENT REPLY ON | OFF | SKIP: only ON gets a reply. */
  private static void reply(Arguments args, Connection connection, ReplySink reply) {
    if (args.is(2, "on")) {
      connection.state().repliesOn();
      reply.ok();
    } else if (args.is(2, "off")) {
      connection.state().repliesOff();
    } else if (args.is(2, "skip")) {
      connection.state().skipNextReply();
    } else {
      reply.error(Errors.SYNTAX);
    }
  }

  /** CLIENT NO-EVICT ON | OFF: protects the connection while memory for requests is scarce. */
  private static void noEvict(Arguments args, Connection connection, ReplySink reply) {
    connection.state().noEvict(onOrOff(args));
    reply.ok();
  }

  /**
   * CLIENT NO-TOUCH ON | OFF: whether the client's reads on this node protect cache keys from
   * eviction.
   */
  private static void noTouch(Arguments args, Connection connection, ReplySink reply) {
    connection.state().noTouch(onOrOff(args));
    reply.ok();
  }

  private static boolean onOrOff(Arguments args) {
    if (args.is(2, "on")) {
      return true;
    }
    if (args.is(2, "off")) {
      return false;
    }
    throw Errors.syntax();
  }

  /** CLIENT UNBLOCK client-id [TIMEOUT | ERROR]: replies 1 once it has ended that client's wait. */
  private void unblock(Arguments args, Connection connection, ReplySink reply) {
    boolean withError = args.count() == 4 && args.is(3, "error");
    boolean withTimeout = args.count() == 3 || (args.count() == 4 && args.is(3, "timeout"));
    if (!withError && !withTimeout) {
      reply.error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
      return;
    }
    long id = Numbers.requireLong(args, 2);
    reply.integer(connection.heldWork().await(() -> unblock(id, withError)) ? 1 : 0);
  }

  private CompletableFuture<Boolean> unblock(long id, boolean withError) {
    List<Connection> found = find(client -> client.id() == id);
    return found.isEmpty()
        ? CompletableFuture.completedFuture(false)
        : found.get(0).unblock(withError);
  }
}
