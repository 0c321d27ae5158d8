package heartwood.engine.command.data.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.rewind.ConnectionRange;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.engine.version.Feature;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The options ADDRESS, CONNECTION and COMMAND, which may be repeated. A value that no write can
 * have is refused, because it would silently select nothing. Confined to one command.
 */
final class SelectorLists {
  /**
   * Values are truncated to this length, which bounds an error that quotes one. No valid value is
   * longer.
   */
  private static final int MAX_VALUE_CHARS = 64;

  /**
   * Commands that run other commands. History records the inner commands, so COMMAND refuses these.
   */
  private static final Set<String> CARRIERS =
      Set.of("eval", "evalsha", "fcall", "exec", "multi", "once");

  /** The commands whose removal of a key always counts as {@link Removal#DELETED}. */
  private static final Set<String> DELETIONS = Set.of("del", "unlink", "flushdb", "flushall");

  private final Keyspace keyspace;
  private final CommandTable table;
  private final SortedSet<String> addresses = new TreeSet<>();
  private final Set<ConnectionRange> connections = new HashSet<>();
  private final SortedSet<Integer> commands = new TreeSet<>();

  SelectorLists(Keyspace keyspace, CommandTable table) {
    this.keyspace = keyspace;
    this.table = table;
  }

  /** Whether the option COMMAND accepts this command as its value. */
  static boolean isSelectable(CommandSpec command) {
    return command.isWrite()
        && !CARRIERS.contains(command.name())
        && !SlicedRewind.isRewind(command.id());
  }

  /** Reads the option at a position. Its value is the next argument. */
  void take(Arguments args, int argument) {
    String whole = args.text(argument + 1);
    String value = whole.substring(0, Math.min(whole.length(), MAX_VALUE_CHARS));
    if (args.is(argument, "address")) {
      add(addresses, address(value), "ADDRESS");
    } else if (args.is(argument, "connection")) {
      add(connections, connection(value), "CONNECTION");
    } else {
      commands(value.toLowerCase(Locale.ROOT)).forEach(each -> add(commands, each.id(), "COMMAND"));
    }
  }

  private static <T> void add(Set<T> values, T value, String option) {
    if (values.add(value) && values.size() > WriteSelector.MAX_VALUES) {
      throw new CommandException(
          "ERR " + option + " may be given at most " + WriteSelector.MAX_VALUES + " times");
    }
  }

  private String address(String text) {
    String denial = keyspace.rights().addressRefusal();
    if (denial != null) {
      throw new CommandException(denial);
    }
    String address = SenderText.parseAddress(text);
    if (address == null) {
      throw invalid("ADDRESS takes an IP address without a port, or unix", text);
    }
    return address;
  }

  private ConnectionRange connection(String text) {
    ConnectionRange connection = ConnectionRange.parse(text);
    if (connection == null || (text.contains("..") && !keyspace.has(Feature.UNDO_PARTS))) {
      throw invalid("CONNECTION takes an id that HISTORY shows, such as 3f09a61c2-1742", text);
    }
    return connection;
  }

  /**
   * The write commands that a name selects. A container such as XGROUP selects all its subcommands
   * that write.
   */
  private List<CommandSpec> commands(String name) {
    CommandSpec named = table.named(name);
    if (CARRIERS.contains(name)) {
      throw invalid("COMMAND takes the commands inside a script or a transaction", name);
    } else if (named == null || !isKnown(named)) {
      throw invalid("COMMAND takes the name of a command", name);
    } else if (SlicedRewind.isRewind(named.id())) {
      throw new CommandException("ERR COMMAND cannot select REWIND. ONLYREWOUND undoes a rewind");
    }
    List<CommandSpec> writes =
        (named.isContainer() ? named.subcommands() : List.of(named))
            .stream().filter(each -> each.isWrite() && isKnown(each)).toList();
    if (writes.isEmpty()) {
      throw invalid("COMMAND takes a command that writes", name);
    }
    return writes;
  }

  /**
   * Whether a command exists in the current cluster version. A node of a later release has more
   * commands in its table, but must give the same reply.
   */
  private boolean isKnown(CommandSpec command) {
    return command.facts().clusterVersion() <= keyspace.command().clusterVersion();
  }

  private static CommandException invalid(String rule, String value) {
    return new CommandException("ERR " + rule + ", not '" + value.replaceAll("[^ -~]", "?") + "'");
  }

  boolean isEmpty() {
    return addresses.isEmpty() && connections.isEmpty() && commands.isEmpty();
  }

  WriteSelector with(@Nullable String user, @Nullable String client, boolean isOnlyDeleted) {
    return new WriteSelector(
        user,
        client,
        List.copyOf(addresses),
        ConnectionRange.disjoint(connections),
        List.copyOf(commands),
        isOnlyDeleted ? removal() : Removal.NONE);
  }

  /**
   * The kind of removal that ONLYDELETED selects. The pop of a last element removes its key too,
   * but counts only if COMMAND names a command that is not in {@link #DELETIONS}.
   */
  private Removal removal() {
    return commands.stream()
            .allMatch(each -> DELETIONS.contains(requireNonNull(table.byId(each)).name()))
        ? Removal.DELETED
        : Removal.EMPTIED;
  }
}
