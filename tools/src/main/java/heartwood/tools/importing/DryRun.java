package heartwood.tools.importing;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.SilentSink;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.search.index.Indexer;
import heartwood.engine.types.DataCommands;
import heartwood.engine.types.DataTypes;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import heartwood.tools.client.Words;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tries commands with a node's own code, on a store in memory. The store keeps function libraries
 * and indexes but no keys, so this finds the errors that do not depend on a key's value. Confined
 * to one thread.
 */
final class DryRun {
  private static final CommandTable TABLE = new CommandTable();

  static {
    DataCommands.register(TABLE);
  }

  private static final Set<String> KNOWN =
      TABLE.commands().stream().map(CommandSpec::name).collect(Collectors.toSet());

  /** Commands that are not checked: they run other commands, which depend on the data. */
  private static final Set<String> SCRIPTS = Set.of("eval", "evalsha", "fcall");

  private static final Pattern NEEDS_DATA =
      Pattern.compile(
          "ERR no such key|NOGROUP |requires the key to exist|on a key that doesn't exist"
              + "|must be created at the root");

  private final VersionedStore store;
  private final CommandExecutor executor;
  private long revision;
  private boolean hasLoadedFunctions;

  DryRun() {
    store =
        VersionedStore.openStepped(
            new MemoryTables(),
            KeyspaceLifecycle.rowKinds(),
            VersionedStore.DEFAULT_OVERLAY_BYTES,
            () -> 0);
    store.takeRules(VersionedStore.LAST_RULES);
    try (WriteTxn txn = store.write(++revision)) {
      KeyspaceLifecycle.initialize(txn, new byte[16], Keyspace.DEFAULT_DATABASES);
      txn.commit();
    }
    KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL, Indexer::new);
    lifecycle.load(store);
    executor = new CommandExecutor(lifecycle);
    run(Words.of("IMPORT", "BEGIN", ""), true);
  }

  /** Whether Heartwood has a command on data with this name, in lower case. */
  static boolean isKnown(String name) {
    return KNOWN.contains(name);
  }

  static List<byte[]> keysOf(List<byte[]> command) {
    Arguments args = argumentsOf(command);
    CommandSpec spec = TABLE.lookup(args);
    KeyPositions keys = new KeyPositions();
    if (spec == null || !spec.accepts(args.count()) || !spec.findKeys(args, keys)) {
      return List.of();
    }
    return IntStream.range(0, keys.count()).mapToObj(i -> command.get(keys.position(i))).toList();
  }

  /** The error that an import would get for a command, or null. */
  @Nullable String refusalOf(List<byte[]> command) {
    String name = Words.name(command);
    if (SCRIPTS.contains(name)) {
      return null;
    }
    boolean isFunction = name.equals("function");
    hasLoadedFunctions |= isFunction;
    String error = apply(0, List.of(command), isFunction);
    return error == null || NEEDS_DATA.matcher(error).find()
        ? null
        : error.replaceFirst("^ERR (cannot import )?", "");
  }

  /** Runs commands as one batch of an import, and returns its error or null. */
  @Nullable String apply(int database, List<List<byte[]>> commands, boolean isKept) {
    List<byte[]> batch = Words.of("IMPORT", "APPLY", "", "", 2, "SELECT", database);
    for (List<byte[]> command : commands) {
      batch.add(Words.word(command.size()));
      batch.addAll(command);
    }
    return run(batch, isKept);
  }

  boolean hasLoadedFunctions() {
    return hasLoadedFunctions;
  }

  private @Nullable String run(List<byte[]> command, boolean isKept) {
    Arguments args = argumentsOf(command);
    CommandSpec spec = requireNonNull(TABLE.lookup(args));
    ErrorSink reply = new ErrorSink();
    revision++;
    executor
        .lifecycle()
        .begin(store.write(revision), new CommandContext(System.currentTimeMillis(), 0, revision));
    if (executor.run(spec.keyspaceCommand(), args, 0, reply) && isKept) {
      executor.lifecycle().commit();
    } else {
      executor.lifecycle().discard();
    }
    return reply.error;
  }

  private static Arguments argumentsOf(List<byte[]> command) {
    return Arguments.of(command.toArray(byte[][]::new));
  }

  private static final class ErrorSink extends SilentSink {
    @Nullable String error;

    @Override
    public void error(String message) {
      error = message;
    }
  }
}
