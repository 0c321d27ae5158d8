package heartwood.server.command;

import heartwood.resp.Request;
import heartwood.server.command.CommandAction.AskNodes;
import heartwood.server.command.CommandAction.AwaitNodes;
import heartwood.server.command.CommandAction.ChangeMembers;
import heartwood.server.command.CommandAction.Family;
import heartwood.server.command.CommandAction.InTransaction;
import heartwood.server.command.CommandAction.OnConnection;
import heartwood.server.command.CommandAction.Once;
import heartwood.server.command.CommandAction.Read;
import heartwood.server.command.CommandAction.ReadPast;
import heartwood.server.command.CommandAction.Write;
import heartwood.server.command.spec.AsciiWords;
import heartwood.server.command.spec.CommandDescription;
import heartwood.server.command.spec.CommandFile;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.keyspace.KeyEventFlags;
import heartwood.server.keyspace.StreamBlockSize;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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
  static final List<String> GROUPS =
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
          "scripting",
          "transactions",
          "history",
          "raft");

  /** The commands that only a {@link PortKind#SENTINEL} has. */
  public static final String SENTINEL_GROUP = "sentinel";

  /** The groups that contain commands available on a {@link PortKind#SENTINEL} port. */
  private static final List<String> GROUPS_AT_SENTINEL =
      List.of("connection", "pubsub", "server", SENTINEL_GROUP);

  /** The id of the internal command that sets {@code notify-keyspace-events} on all nodes. */
  public static final int SET_KEY_EVENTS = 1340;

  /** The id of the internal command that sets {@code stream-node-max-entries} on all nodes. */
  public static final int SET_STREAM_BLOCK_SIZE = 1509;

  private static final int MAX_SHOWN_BYTES = 128;
  private static final int ROOM_FOR_INTERNAL_IDS = 100;

  private final Map<String, CommandDescription> facts = new HashMap<>();
  private final TreeMap<String, CommandSpec> commands = new TreeMap<>();
  private final WordIndex index = new WordIndex();
  private final CommandSpec[] byId;

  /** A table for commands on the data, the connection and the node. */
  public CommandTable() {
    this(GROUPS);
  }

  /** A table for the port that answers like Redis Sentinel. */
  public static CommandTable ofSentinel() {
    return new CommandTable(GROUPS_AT_SENTINEL);
  }

  private CommandTable(List<String> groups) {
    int maxId = 0;
    for (String group : groups) {
      for (CommandDescription command : CommandFile.read(group)) {
        if (facts.put(command.name(), command) != null) {
          throw new IllegalStateException(command.name() + ": described twice");
        }
        maxId = Math.max(maxId, command.id());
      }
    }
    byId = new CommandSpec[maxId + 1 + ROOM_FOR_INTERNAL_IDS];
  }

  /**
   * Registers a command that changes the keyspace. A subcommand's name is {@code
   * container|subcommand}.
   */
  public void write(String name, KeyspaceCommand command) {
    add(new CommandSpec(described(name), new Write(command)));
  }

  /**
   * Registers a command that changes the keyspace, and waits while there is nothing to take.
   *
   * @param command never waits: it replies with null in a transaction
   */
  public void blocking(String name, BlockingRequest.Reader reader, KeyspaceCommand command) {
    add(new CommandSpec(described(name), new Write(command, reader)));
  }

  /** Registers a blocking command that only reads, so all waiting clients get the same elements. */
  public void blockingRead(String name, BlockingRequest.Reader reader, KeyspaceCommand command) {
    add(new CommandSpec(described(name), new Read(command, reader)));
  }

  /** Registers a command that reads the keyspace. */
  public void read(String name, KeyspaceCommand command) {
    add(new CommandSpec(described(name), new Read(command)));
  }

  /**
   * Registers a command that writes only if a request names a key for the result. All other
   * requests run as another command, which is registered already and only reads.
   */
  public void writeOrRead(String name, String reader, KeyspaceCommand command) {
    write(name, command);
    Objects.requireNonNull(named(name)).setReader(Objects.requireNonNull(named(reader)));
  }

  /** Registers a command about the connection or the node. */
  public void connection(String name, ConnectionCommand command) {
    add(new CommandSpec(described(name), new OnConnection(null, command)));
  }

  /**
   * Registers a connection command that may name a moment. The moment is resolved to a revision
   * before the command runs.
   */
  public void connection(String name, MomentFinder moment, ConnectionCommand command) {
    add(new CommandSpec(described(name), new OnConnection(moment, command)));
  }

  /** Registers AT, which runs other commands on the past. */
  public void at(String name) {
    add(new CommandSpec(described(name), new ReadPast(this)));
  }

  /** Registers ONCE, which gives other commands a token. */
  public void once(String name) {
    add(new CommandSpec(described(name), new Once(this)));
  }

  /** Registers a command that waits until enough nodes have the connection's writes. */
  public void waiting(String name, WaitCommand command) {
    add(new CommandSpec(described(name), new AwaitNodes(command)));
  }

  /**
   * Registers a command that the leader answers with the help of all nodes.
   *
   * @param inner what it does inside a transaction or a script
   */
  public void asking(String name, NodesCommand question, KeyspaceCommand inner) {
    add(new CommandSpec(described(name), new AskNodes(question, inner, true)));
  }

  /** Registers a command that the leader runs with all nodes, and that must not run twice. */
  public void telling(String name, NodesCommand message, KeyspaceCommand inner) {
    add(new CommandSpec(described(name), new AskNodes(message, inner, false)));
  }

  /** Registers a command of transactions. */
  public void transaction(InTransaction.Step step) {
    String name = step.name().toLowerCase(Locale.ROOT);
    add(new CommandSpec(described(name), new InTransaction(step)));
  }

  /**
   * Registers a command that clients cannot call: nodes send it in place of another. It has an id
   * for the log, and no name in the table.
   */
  public void internal(
      int id, int clusterVersion, String name, Set<CommandFlag> flags, CommandAction action) {
    internal(id, clusterVersion, name, flags, action, (request, visitor) -> {});
  }

  /** Registers an internal command with traits. */
  public void internal(
      int id,
      int clusterVersion,
      String name,
      Set<CommandFlag> flags,
      Set<CommandTrait> traits,
      CommandAction action) {
    CommandDescription facts = CommandDescription.internal(id, clusterVersion, name, flags, traits);
    byId[id] = new CommandSpec(facts, action, (request, visitor) -> {});
  }

  /**
   * Registers an internal command that carries other commands.
   *
   * @param clusterVersion the first version of the cluster that has the command
   * @param name the name of the client's command, or empty if only the carried commands count
   */
  public void internal(
      int id,
      int clusterVersion,
      String name,
      Set<CommandFlag> flags,
      CommandAction action,
      CarriedCommands carried) {
    CommandDescription facts =
        CommandDescription.internal(id, clusterVersion, name, flags, Set.of());
    byId[id] = new CommandSpec(facts, action, carried);
  }

  /** Registers an internal command of cluster version 1. */
  public void internal(int id, String name, Set<CommandFlag> flags, CommandAction action) {
    internal(id, 1, name, flags, action);
  }

  /** Registers an internal command of cluster version 1 that carries other commands. */
  public void internal(
      int id, String name, Set<CommandFlag> flags, CommandAction action, CarriedCommands carried) {
    internal(id, 1, name, flags, action, carried);
  }

  /** Registers a command that changes the users by an internal command. */
  public void userChange(String name, UserChange change, int internalId) {
    add(new CommandSpec(described(name), new CommandAction.ChangeUsers(change, internalId)));
  }

  /** Registers a command that changes the members. */
  public void membership(String name, ChangeMembers change) {
    add(new CommandSpec(described(name), change));
  }

  /**
   * The command or subcommand that a request calls, or null if it is {@link #unknown}. If a request
   * names only a container, the container is returned, and its arity refuses the request. For
   * CONFIG SET of a setting that all nodes share, this returns the command that sets it in the log,
   * such as TIMELINE SET. That has the same arguments. For SORT without STORE, this returns
   * SORT_RO.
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
    if (subcommand == null || subcommand != named("config|set") || request.count() != 4) {
      return subcommand;
    }
    if (AsciiWords.equal(request, 2, KeyEventFlags.NAME)) {
      return requireId(SET_KEY_EVENTS);
    }
    if (AsciiWords.equal(request, 2, StreamBlockSize.NAME)) {
      return requireId(SET_STREAM_BLOCK_SIZE);
    }
    if (SharedLimitText.namedBy(request) != null) {
      return requireId(SharedLimitText.SET);
    }
    return HistorySettingsText.isConfigSet(request) ? named("timeline|set") : subcommand;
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
    int begin = message.length();
    for (int i = 1; i < request.count() && message.length() - begin < MAX_SHOWN_BYTES; i++) {
      int room = MAX_SHOWN_BYTES - (message.length() - begin);
      message.append('\'').append(shown(request, i, room)).append("' ");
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
    if (byId[command.id()] != null) {
      throw new IllegalStateException(command + " and " + byId[command.id()] + ": one id");
    }
    byId[command.id()] = command;
  }

  /**
   * An argument as Redis prints it in errors: one character per byte, up to a limit or a zero byte.
   */
  private static String shown(Request request, int argument, int maxBytes) {
    StringBuilder text = new StringBuilder();
    int length = Math.min(request.length(argument), maxBytes);
    for (int i = 0; i < length && request.byteAt(argument, i) != 0; i++) {
      text.append((char) (request.byteAt(argument, i) & 0xff));
    }
    return text.toString();
  }
}
