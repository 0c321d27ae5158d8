package heartwood.engine.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandAction.Family;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.CommandFile;
import heartwood.resp.Request;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The table of all commands. It is the source for arity checks, routing, key extraction, ACL
 * categories and COMMAND. The command files describe the commands (see {@link CommandFile}); the
 * code is registered here under the same names:
 *
 * <pre>
 *   static void register(CommandTable table) {
 *     table.write("hset", HashCommands::hset);
 *     table.read("hget", HashCommands::hget);
 *   }
 * </pre>
 *
 * A command without registered code does not exist, even if a file describes it. Filled by one
 * thread before it is shared, then immutable and thread-safe.
 */
public final class CommandTable {
  public static final List<String> GROUPS =
      List.of(
          "connection",
          "pubsub",
          "server",
          "cluster",
          "generic",
          "string",
          "bitmap",
          "hash",
          "list",
          "set",
          "sorted-set",
          "geo",
          "hyperloglog",
          "stream",
          "json",
          "search",
          "scripting",
          "transactions",
          "history",
          "raft");

  /** The commands that only a {@link PortKind#SENTINEL} has. */
  public static final String SENTINEL_GROUP = "sentinel";

  /** The groups that contain commands available on a {@link PortKind#SENTINEL} port. */
  private static final List<String> GROUPS_AT_SENTINEL =
      List.of("connection", "pubsub", "server", SENTINEL_GROUP);

  private static final int MAX_SHOWN_BYTES = 128;

  /** Each file is parsed once, however many nodes run in this JVM. */
  private static final Map<String, List<CommandDescription>> FILES = new ConcurrentHashMap<>();

  private final Map<String, CommandDescription> facts = new HashMap<>();
  private final TreeMap<String, CommandSpec> commands = new TreeMap<>();
  private final Map<String, Function<Request, @Nullable CommandSpec>> substitutes = new HashMap<>();
  private final WordIndex index = new WordIndex();
  private CommandSpec[] byId;

  /** A table for commands on the data, the connection and the node. */
  public CommandTable() {
    this(GROUPS);
  }

  /** A table for the port that answers like Redis Sentinel. */
  public static CommandTable ofSentinel() {
    return new CommandTable(GROUPS_AT_SENTINEL);
  }

  /** A table with all described commands, for checking ACL rules without a node. None can run. */
  public static CommandTable ofDescriptions() {
    CommandTable table = new CommandTable();
    KeyspaceCommand none =
        (args, keyspace, reply) -> {
          throw new IllegalStateException("this table only describes commands");
        };
    // A container comes before its subcommands.
    for (CommandDescription command : new TreeMap<>(table.facts).values()) {
      CommandAction reads =
          command.name().equals("at") ? new CommandAction.ReadPast(table) : new Read(none);
      table.register(command.name(), CommandSpec.isLogged(command) ? new Write(none) : reads);
    }
    return table;
  }

  private CommandTable(List<String> groups) {
    int maxId = 0;
    for (InternalCommand command : InternalCommand.values()) {
      maxId = Math.max(maxId, command.id());
    }
    byId = new CommandSpec[maxId + 1];
    groups.forEach(group -> describe(FILES.computeIfAbsent(group, CommandFile::read)));
  }

  /** Adds descriptions that are not among the {@link #GROUPS}, before their code is registered. */
  public void describe(List<CommandDescription> group) {
    for (CommandDescription command : group) {
      if (facts.put(command.name(), command) != null) {
        throw new IllegalStateException(command.name() + ": described twice");
      }
      if (command.id() >= byId.length) {
        byId = Arrays.copyOf(byId, command.id() + 1);
      }
    }
  }

  /**
   * Registers a command that changes the keyspace. A subcommand's name is {@code
   * container|subcommand}.
   */
  public void write(String name, KeyspaceCommand command) {
    register(name, new Write(command));
  }

  /**
   * Registers a command that changes the keyspace, and waits while there is nothing to take.
   *
   * @param command never waits: it replies with null in a transaction
   */
  public void blocking(String name, BlockingRequest.Reader reader, KeyspaceCommand command) {
    register(name, new Write(command, reader));
  }

  public void read(String name, KeyspaceCommand command) {
    register(name, new Read(command));
  }

  /**
   * Registers a command that writes only if a request names a key for the result. All other
   * requests run as another command, which is registered already and only reads.
   */
  public void writeOrRead(String name, String reader, KeyspaceCommand command) {
    CommandSpec readOnly = Objects.requireNonNull(named(reader));
    CommandSpec writer = new CommandSpec(described(name), new Write(command));
    substitute(name, request -> writer.mayOverwrite(request) ? null : readOnly);
    add(writer);
  }

  /** Registers a command about the connection or the node. */
  public void connection(String name, ConnectionCommand command) {
    register(name, new OnConnection(null, command));
  }

  /**
   * Registers a connection command that may name a moment. The moment is resolved to a revision
   * before the command runs.
   */
  public void connection(String name, MomentFinder moment, ConnectionCommand command) {
    register(name, new OnConnection(moment, command));
  }

  /** Registers a command of any kind. The methods above are short forms for the usual kinds. */
  public void register(String name, CommandAction action) {
    add(new CommandSpec(described(name), action));
  }

  /** Registers an internal command. It has an id, and no name in the table. */
  public void register(InternalCommand command, CommandAction action) {
    register(command, action, (request, visitor) -> {});
  }

  /** Registers an internal command that carries other commands. */
  public void register(InternalCommand command, CommandAction action, CarriedCommands carried) {
    takeId(new CommandSpec(command.facts(), action, carried));
  }

  /**
   * Lets other commands run in place of one that is registered later.
   *
   * @param substitute the command for a request; null if the named one runs
   */
  public void substitute(String name, Function<Request, @Nullable CommandSpec> substitute) {
    if (named(name) != null || substitutes.put(name, substitute) != null) {
      throw new IllegalStateException(name + ": registered already");
    }
  }

  /**
   * The command or subcommand that a request calls, or null if it is {@link #unknown}. If a request
   * names only a container, the container is returned, and its arity refuses the request. The
   * result may be a {@link #substitute} with the same arguments, such as SORT_RO for a SORT without
   * STORE.
   */
  public @Nullable CommandSpec lookup(Request request) {
    CommandSpec command = index.find(request, 0);
    if (command != null && command.hasOnlyHelp() && request.count() == 2) {
      CommandSpec help = command.subcommand(request);
      return help == null ? command : help;
    }
    if (command == null) {
      return null;
    }
    if (request.count() == 1 || !command.isContainer()) {
      return command.forRequest(request);
    }
    CommandSpec subcommand = command.subcommand(request);
    return subcommand == null ? null : subcommand.forRequest(request);
  }

  /**
   * The command or subcommand that the first words of a request name, or null. Unlike {@link
   * #lookup}, this is never another command that runs in its place. ACL rules refer to it.
   */
  public @Nullable CommandSpec called(Request request) {
    CommandSpec command = index.find(request, 0);
    if (command == null || request.count() == 1) {
      return command;
    }
    boolean mayBeSubcommand = command.isContainer() || request.count() == 2;
    CommandSpec subcommand = mayBeSubcommand ? command.subcommand(request) : null;
    return subcommand == null ? command : subcommand;
  }

  /** The command with an id from the log, or null if this version does not have it. */
  public @Nullable CommandSpec byId(int id) {
    return id >= 0 && id < byId.length ? byId[id] : null;
  }

  /** The error for a request that {@link #lookup} does not find, as in Redis. */
  public String unknown(Request request) {
    CommandSpec command = index.find(request, 0);
    if (command != null && request.count() > 1) {
      return "ERR unknown subcommand '"
          + shown(request, 1, MAX_SHOWN_BYTES)
          + "'. Try "
          + command.name().toUpperCase(Locale.ROOT)
          + " HELP.";
    }
    StringBuilder message = new StringBuilder("ERR unknown command '");
    message.append(shown(request, 0, MAX_SHOWN_BYTES)).append("', with args beginning with: ");
    for (int i = 1, room = MAX_SHOWN_BYTES; i < request.count() && room > 0; i++) {
      String quoted = "'" + shown(request, i, room) + "' ";
      message.append(quoted);
      room -= quoted.getBytes(UTF_8).length;
    }
    return message.toString();
  }

  /**
   * The command with an id from the log.
   *
   * @throws UnknownCommandException if this version does not have it
   */
  public CommandSpec requireId(int id) {
    CommandSpec command = byId(id);
    if (command == null) {
      throw new UnknownCommandException(id);
    }
    return command;
  }

  public CommandSpec get(InternalCommand command) {
    return requireId(command.id());
  }

  /** AT, which runs other commands on the past. */
  public CommandSpec at() {
    return Objects.requireNonNull(commands.get("at"), "at is not registered");
  }

  /** All commands except subcommands, by name. */
  public Collection<CommandSpec> commands() {
    return Collections.unmodifiableCollection(commands.values());
  }

  /** All commands, each container followed by its subcommands. */
  public List<CommandSpec> all() {
    List<CommandSpec> all = new ArrayList<>();
    for (CommandSpec command : commands.values()) {
      all.add(command);
      all.addAll(command.subcommands());
    }
    return all;
  }

  /** The names that the command files describe, registered or not. */
  public Collection<String> describedNames() {
    return Collections.unmodifiableCollection(facts.keySet());
  }

  /**
   * Finds a command by its name in lower case. A subcommand's name is {@code container|subcommand}.
   */
  public @Nullable CommandSpec named(String name) {
    CommandDescription described = facts.get(name);
    return described == null ? null : byId[described.id()];
  }

  private CommandDescription described(String name) {
    CommandDescription described = facts.get(name);
    if (described == null) {
      throw new IllegalStateException(name + ": no command file describes it");
    }
    return described;
  }

  private void add(CommandSpec command) {
    String container = command.facts().container();
    if (container != null) {
      CommandSpec parent = commands.get(container);
      if (parent == null) {
        parent = new CommandSpec(described(container), new Family());
        add(parent);
      }
      parent.add(command);
    } else if (commands.putIfAbsent(command.name(), command) != null) {
      throw new IllegalStateException(command.name() + ": registered twice");
    } else {
      index.put(command.name(), command);
    }
    command.setSubstitute(substitutes.get(command.name()));
    takeId(command);
  }

  private void takeId(CommandSpec command) {
    if (byId[command.id()] != null) {
      throw new IllegalStateException(
          "'" + command + "' and '" + byId[command.id()] + "' have one id: " + command.id());
    }
    byId[command.id()] = command;
  }

  /** An argument as Redis prints it in errors: up to a limit or a zero byte. */
  private static String shown(Request request, int argument, int maxBytes) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    int length = Math.min(request.length(argument), maxBytes);
    for (int i = 0; i < length && request.byteAt(argument, i) != 0; i++) {
      text.write(request.byteAt(argument, i));
    }
    return text.toString(UTF_8);
  }
}
