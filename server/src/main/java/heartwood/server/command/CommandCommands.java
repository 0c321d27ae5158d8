package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.KeyFlags;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * COMMAND: describes the commands to clients, which use it to find keys and to suggest arguments.
 */
final class CommandCommands {
  /** Only a request that repeats names can ask for more. The event loop writes each reply. */
  private static final int MAX_DESCRIPTIONS = 10_000;

  /** COMMAND DOCS replies with a map. Beyond this size, it repeats no key of that map. */
  private static final int MAX_REPEATED_DOCS = 1_000;

  private final CommandTable table;

  CommandCommands(CommandTable table) {
    this.table = table;
  }

  void register() {
    table.connection("command", this::all);
    table.connection("command|count", this::count);
    table.connection("command|info", this::info);
    table.connection("command|docs", this::docs);
    table.connection("command|list", this::list);
    table.connection("command|getkeys", this::getKeys);
    table.connection("command|getkeysandflags", this::getKeysAndFlags);
  }

  private void all(Arguments args, Connection connection, ReplySink reply) {
    Collection<CommandSpec> commands = table.commands();
    reply.array(commands.size());
    commands.forEach(command -> CommandInfo.write(command, reply));
  }

  private void count(Arguments args, Connection connection, ReplySink reply) {
    reply.integer(table.commands().size());
  }

  /** COMMAND INFO [command-name ...]: replies with null for an unknown name. */
  private void info(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() == 2) {
      all(args, connection, reply);
      return;
    }
    requireFewDescriptions(args);
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      CommandSpec command = named(args, i);
      if (command == null) {
        reply.nullBulk();
      } else {
        CommandInfo.write(command, reply);
      }
    }
  }

  /** COMMAND DOCS [command-name ...]: leaves out unknown names. */
  private void docs(Arguments args, Connection connection, ReplySink reply) {
    requireFewDescriptions(args);
    List<CommandSpec> commands = new ArrayList<>();
    if (args.count() == 2) {
      commands.addAll(table.commands());
    }
    for (int i = 2; i < args.count(); i++) {
      CommandSpec command = named(args, i);
      if (command != null) {
        commands.add(command);
      }
    }
    if (commands.size() > MAX_REPEATED_DOCS) {
      commands = commands.stream().distinct().toList();
    }
    reply.map(commands.size());
    commands.forEach(command -> CommandDocs.write(command, reply));
  }

  private void requireFewDescriptions(Arguments args) {
    long count = IntStream.range(2, args.count()).filter(i -> named(args, i) != null).count();
    if (count > MAX_DESCRIPTIONS) {
      throw new CommandException(
          "ERR command names: " + count + " (expected: <= " + MAX_DESCRIPTIONS + ")");
    }
  }

  private @Nullable CommandSpec named(Arguments args, int argument) {
    return table.named(args.text(argument).toLowerCase(Locale.ROOT));
  }

  /** COMMAND LIST [FILTERBY MODULE name | ACLCAT category | PATTERN pattern]. */
  private void list(Arguments args, Connection connection, ReplySink reply) {
    List<CommandSpec> found = new ArrayList<>();
    if (args.count() == 2) {
      found.addAll(table.all());
    } else if (args.count() != 5 || !args.is(2, "filterby")) {
      throw Errors.syntax();
    } else if (args.is(3, "aclcat")) {
      AclCategory category = AclCategory.named(args.text(4));
      for (CommandSpec command : table.all()) {
        if (category != null && command.isIn(category)) {
          found.add(command);
        }
      }
    } else if (args.is(3, "pattern")) {
      RedisText.requireShortPatterns(args, 4);
      GlobPattern pattern = new GlobPattern(args.bytes(4));
      for (CommandSpec command : table.all()) {
        if (pattern.matches(RedisText.ascii(command.name()))) {
          found.add(command);
        }
      }
    } else if (!args.is(3, "module")) {
      throw Errors.syntax();
    } else {
      String module = args.text(4);
      table.all().stream()
          .filter(command -> BuiltInModule.has(module, command.facts().group()))
          .forEach(found::add);
    }
    reply.array(found.size());
    found.forEach(command -> reply.bulk(command.name()));
  }

  /** COMMAND GETKEYS command [arg ...]. */
  private void getKeys(Arguments args, Connection connection, ReplySink reply) {
    Arguments request = withoutPrefix(args);
    KeyPositions keys = requireKeys(request);
    reply.array(keys.count());
    for (int i = 0; i < keys.count(); i++) {
      reply.bulk(request.slice(keys.position(i)));
    }
  }

  /** COMMAND GETKEYSANDFLAGS command [arg ...]. */
  private void getKeysAndFlags(Arguments args, Connection connection, ReplySink reply) {
    Arguments request = withoutPrefix(args);
    KeyPositions keys = requireKeys(request);
    reply.array(keys.count());
    for (int i = 0; i < keys.count(); i++) {
      List<String> flags = KeyFlags.of(request, keys.spec(i));
      reply.array(2);
      reply.bulk(request.slice(keys.position(i)));
      reply.set(flags.size());
      flags.forEach(reply::simpleString);
    }
  }

  private KeyPositions requireKeys(Arguments request) {
    CommandSpec command = table.lookup(request);
    if (command == null) {
      throw new CommandException("ERR Invalid command specified");
    }
    Errors.require(command.hasKeys(), "ERR The command has no key arguments");
    Errors.require(
        command.accepts(request.count()), "ERR Invalid number of arguments specified for command");
    KeyPositions keys = new KeyPositions();
    boolean isValid = command.findKeys(request, keys);
    if (!isValid && !command.has(CommandFlag.NO_MANDATORY_KEYS)) {
      throw new CommandException("ERR Invalid arguments specified for command");
    }
    return keys;
  }

  private static Arguments withoutPrefix(Arguments args) {
    byte[][] rest = new byte[args.count() - 2][];
    for (int i = 0; i < rest.length; i++) {
      rest[i] = args.bytes(i + 2);
    }
    return Arguments.of(rest);
  }
}
