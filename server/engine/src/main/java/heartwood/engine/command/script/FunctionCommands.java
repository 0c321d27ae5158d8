package heartwood.engine.command.script;

import static heartwood.engine.command.ReplyParts.field;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.data.dump.DumpCommands;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.script.FunctionLibraries.Definition;
import heartwood.engine.keyspace.script.FunctionLibraries.Library;
import heartwood.rdb.DumpPayload;
import heartwood.rdb.FunctionPayload;
import heartwood.rdb.RdbException;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** FCALL, FCALL_RO and FUNCTION. Thread-safe. */
final class FunctionCommands {
  static final String NOT_FOUND = "ERR Function not found";

  private static final int BYTES_AN_ARRAY = 32;

  private final CommandTable table;
  private final CompiledScripts compiled;
  private final LoadedLibraries loaded = new LoadedLibraries();

  private FunctionCommands(CommandTable table, CompiledScripts compiled) {
    this.table = table;
    this.compiled = compiled;
  }

  static void register(CommandTable table, CompiledScripts compiled) {
    FunctionCommands commands = new FunctionCommands(table, compiled);
    table.write("fcall", (args, keyspace, reply) -> commands.call(args, keyspace, false, reply));
    table.read("fcall_ro", (args, keyspace, reply) -> commands.call(args, keyspace, true, reply));
    table.write("function|load", commands::load);
    table.write("function|restore", commands::restore);
    table.write("function|delete", FunctionCommands::delete);
    table.write("function|flush", FunctionCommands::flush);
    table.read("function|list", FunctionCommands::list);
    table.read("function|dump", FunctionCommands::dump);
    table.read("function|stats", FunctionCommands::stats);
  }

  /** FCALL function numkeys [key ...] [arg ...] */
  private void call(Arguments args, Keyspace keyspace, boolean isRead, ReplySink reply) {
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    String name = nameAt(args, 1);
    String library = libraries.libraryOf(name);
    if (library == null) {
      throw new CommandException(NOT_FOUND);
    }
    try {
      Numbers.requireLong(args, 2);
    } catch (CommandException e) {
      throw new CommandException("ERR Bad number of keys provided");
    }
    int keyCount = ScriptCommands.requireKeyCount(args);

    ScriptThread.run(
        () -> {
          Script script =
              requireNonNull(
                  compiled.getStored(
                      keyOf(library),
                      keyspace,
                      () -> libraries.code(library),
                      Script::compileLibrary));
          keyspace.present().participants().calls().onFunction(name, args);
          try (ScriptBudget budget = ScriptBudget.open(keyspace)) {
            new ScriptRun(table, keyspace, budget, isRead, isRead)
                .callFunction(loaded, script, name, args, keyCount, reply);
          } finally {
            keyspace.present().participants().calls().onScriptEnd();
          }
        });
  }

  /**
   * The key of a library in the cache of compiled scripts. It is longer than a SHA-1, so EVALSHA
   * cannot name it.
   */
  private static byte[] keyOf(String library) {
    return ("the function library " + library).getBytes(UTF_8);
  }

  /** An argument as a name. One that no library or function can have becomes the empty name. */
  static String nameAt(Arguments args, int position) {
    boolean fits = args.length(position) <= FunctionLibraries.MAX_NAME_BYTES;
    String name = fits ? new String(args.bytes(position), UTF_8) : "";
    return LibraryHeader.faultOf(name) == null ? name : "";
  }

  /** FUNCTION LOAD [REPLACE] code: replies with the library's name. */
  private void load(Arguments args, Keyspace keyspace, ReplySink reply) {
    int last = args.count() - 1;
    for (int i = 2; i < last; i++) {
      if (!args.is(i, "replace")) {
        throw new CommandException("ERR Unknown option given: " + shown(args, i));
      }
    }
    byte[] code = CompiledScripts.copyOf(args.slice(last));
    String name = LibraryHeader.nameIn(code);
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    if (last == 2 && libraries.code(name) != null) {
      throw new CommandException("ERR Library '" + name + "' already exists");
    }
    store(run(List.of(code), keyspace), Set.of(name), libraries);
    reply.bulk(name);
  }

  /**
   * FUNCTION RESTORE payload [FLUSH | APPEND | REPLACE]: loads all libraries of a dump, or none.
   */
  private void restore(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() > 4) {
      throw wrongArguments(args);
    }
    boolean isFlush = args.count() == 4 && args.is(3, "flush");
    boolean isReplace = args.count() == 4 && args.is(3, "replace");
    if (args.count() == 4 && !isFlush && !isReplace && !args.is(3, "append")) {
      throw new CommandException(
          "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    }
    List<Library> added = run(decode(args, keyspace), keyspace);
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    Set<String> replaced = new LinkedHashSet<>(isFlush ? libraries.libraryNames() : List.of());
    if (isReplace) {
      added.forEach(library -> replaced.add(library.name()));
    }
    store(added, replaced, libraries);
    reply.ok();
  }

  private static List<byte[]> decode(Arguments args, Keyspace keyspace) {
    try {
      DumpPayload payload = DumpCommands.requirePayload(args, 2, keyspace);
      return FunctionPayload.decode(
          payload, bytes -> keyspace.meter().collect(bytes + BYTES_AN_ARRAY));
    } catch (RdbException e) {
      throw new CommandException("ERR DUMP payload version or checksum are wrong");
    }
  }

  /** Compiles and runs the code of libraries, within one budget. Writes nothing. */
  private List<Library> run(List<byte[]> codes, Keyspace keyspace) {
    List<Library> libraries = new ArrayList<>();
    ScriptThread.run(
        () -> {
          try (ScriptBudget budget = ScriptBudget.open(keyspace)) {
            ScriptRun run = new ScriptRun(table, keyspace, budget, false, true);
            for (byte[] code : codes) {
              String name = LibraryHeader.nameIn(code);
              List<Definition> functions =
                  run.definitionsOf(
                      compiled.get(
                          keyOf(name),
                          ByteBuffer.wrap(code),
                          keyspace.budget(),
                          Script::compileLibrary));
              Errors.require(!functions.isEmpty(), "ERR No functions registered");
              functions.forEach(function -> keyspace.meter().collect(function.heapBytes()));
              libraries.add(new Library(name, code, functions));
            }
          }
        });
    return libraries;
  }

  /** Replaces some libraries by others. Checks all names first, so an error changes nothing. */
  private static void store(List<Library> added, Set<String> replaced, FunctionLibraries stored) {
    Set<String> libraryNames = new HashSet<>();
    Set<String> functionNames = new HashSet<>();
    for (Library library : added) {
      String name = library.name();
      if (!libraryNames.add(name) || (!replaced.contains(name) && stored.code(name) != null)) {
        throw new CommandException("ERR Library " + name + " already exists");
      }
      for (Definition function : library.functions()) {
        String owner = stored.libraryOf(function.name());
        if (!functionNames.add(function.name().toLowerCase(Locale.ROOT))
            || (owner != null && !replaced.contains(owner))) {
          throw new CommandException("ERR Function " + function.name() + " already exists");
        }
      }
    }
    replaced.forEach(stored::remove);
    added.forEach(stored::add);
  }

  private static void delete(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (!new FunctionLibraries(keyspace).remove(nameAt(args, 2))) {
      throw new CommandException("ERR Library not found");
    }
    reply.ok();
  }

  private static void flush(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() > 3) {
      throw wrongArguments(args);
    }
    if (args.count() == 3 && !args.is(2, "async") && !args.is(2, "sync")) {
      throw new CommandException("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    libraries.libraryNames().forEach(libraries::remove);
    reply.ok();
  }

  /** FUNCTION LIST [LIBRARYNAME pattern] [WITHCODE] */
  private static void list(Arguments args, Keyspace keyspace, ReplySink reply) {
    boolean withCode = false;
    GlobPattern pattern = null;
    for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
      if (!withCode && words.tryTake("withcode")) {
        withCode = true;
      } else if (pattern == null && words.tryTake("libraryname")) {
        Errors.require(words.hasNext(), "ERR library name argument was not given");
        pattern = new GlobPattern(words.takeBytes());
      } else {
        throw new CommandException("ERR Unknown argument " + shown(args, words.take()));
      }
    }
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    List<String> names = new ArrayList<>();
    for (String name : libraries.libraryNames()) {
      if (pattern == null || pattern.matches(name.getBytes(UTF_8), keyspace.budget())) {
        names.add(name);
      }
    }
    reply.array(names.size());
    for (String name : names) {
      describe(requireNonNull(libraries.find(name)), withCode, reply);
    }
  }

  private static void describe(Library library, boolean withCode, ReplySink reply) {
    reply.map(withCode ? 4 : 3);
    field(reply, "library_name", library.name());
    field(reply, "engine", "LUA");
    reply.bulk("functions");
    reply.array(library.functions().size());
    for (Definition function : library.functions()) {
      reply.map(3);
      field(reply, "name", function.name());
      reply.bulk("description");
      ReplyParts.bulkOrNull(reply, function.description());
      reply.bulk("flags");
      reply.set(Integer.bitCount(function.flags()));
      for (int bit = 0; bit < Script.FLAGS.size(); bit++) {
        if ((function.flags() & (1 << bit)) != 0) {
          reply.simpleString(Script.FLAGS.get(bit));
        }
      }
    }
    if (withCode) {
      field(reply, "library_code", library.code());
    }
  }

  private static void dump(Arguments args, Keyspace keyspace, ReplySink reply) {
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    List<byte[]> codes = new ArrayList<>();
    long bytes = 0;
    for (String name : libraries.libraryNames()) {
      ByteBuffer code = requireNonNull(libraries.code(name));
      bytes += code.remaining();
      keyspace.meter().requireFree(4 * bytes); // The copies, a growing buffer, and the payload.
      codes.add(CompiledScripts.copyOf(code));
    }
    reply.bulk(FunctionPayload.encode(codes));
  }

  /**
   * FUNCTION STATS: reports no running function. While a long function runs, the client's node
   * replies without this method, except in a transaction.
   */
  private static void stats(Arguments args, Keyspace keyspace, ReplySink reply) {
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    FunctionStats.reply(
        reply::nullBulk, libraries.libraryNames().size(), libraries.functionCount(), reply);
  }

  private static CommandException wrongArguments(Arguments args) {
    return new CommandException(
        "ERR unknown subcommand or wrong number of arguments for '"
            + shown(args, 1)
            + "'. Try FUNCTION HELP.");
  }

  private static String shown(Arguments args, int position) {
    return new String(
        args.array(), args.offset(position), Math.min(args.length(position), 128), UTF_8);
  }
}
