package heartwood.engine.command.script;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ScriptState;
import heartwood.engine.keyspace.script.ScriptBodies;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** EVAL, EVALSHA, their read-only forms, and SCRIPT. Thread-safe. */
public final class ScriptCommands {
  private static final String UNKNOWN = "NOSCRIPT No matching script. Please use EVAL.";

  private final CommandTable table;
  private final CompiledScripts compiled = new CompiledScripts();

  private ScriptCommands(CommandTable table) {
    this.table = table;
  }

  /** Registers the commands. Scripts call the commands in the same table. */
  public static void register(CommandTable table) {
    ScriptCommands commands = new ScriptCommands(table);
    table.write("eval", (args, keyspace, reply) -> commands.eval(args, keyspace, false, reply));
    table.read("eval_ro", (args, keyspace, reply) -> commands.eval(args, keyspace, true, reply));
    table.write(
        "evalsha", (args, keyspace, reply) -> commands.evalSha(args, keyspace, false, reply));
    table.read(
        "evalsha_ro", (args, keyspace, reply) -> commands.evalSha(args, keyspace, true, reply));
    ScriptCarrier.register(table);
    FunctionCommands.register(table, commands.compiled);
    table.write("script|load", commands::load);
    table.read("script|exists", commands::exists);
    table.write("script|flush", ScriptCommands::flush);
    table.connection(
        "script|debug",
        (args, connection, reply) ->
            reply.error("ERR SCRIPT DEBUG is not supported: scripts run on every node"));
  }

  /** EVAL script numkeys [key ...] [arg ...]: runs a script, and keeps it for EVALSHA. */
  private void eval(Arguments args, Keyspace keyspace, boolean isRead, ReplySink reply) {
    int keyCount = requireKeyCount(args);
    byte[] sha1 = Sha1.of(args.array(), args.offset(1), args.length(1));
    ScriptBodies bodies = new ScriptBodies(keyspace);
    ByteBuffer known = bodies.find(sha1);
    ScriptThread.run(
        () -> {
          Script script = compile(sha1, known == null ? args.slice(1) : known, keyspace);
          bodies.use(sha1, script.text(), known != null, !isRead);
          run(script, sha1, args, keyCount, keyspace, isRead, reply);
        });
  }

  /** EVALSHA sha1 numkeys [key ...] [arg ...]: runs a script that the cluster knows. */
  private void evalSha(Arguments args, Keyspace keyspace, boolean isRead, ReplySink reply) {
    byte[] sha1 = Sha1.parse(args.array(), args.offset(1), args.length(1));
    if (sha1 == null) {
      throw new CommandException(UNKNOWN);
    }
    int keyCount = requireKeyCount(args);
    ScriptThread.run(
        () -> {
          Script stored = findStored(sha1, keyspace);
          Script script = stored != null ? stored : findUnstored(sha1, keyspace);
          if (script == null) {
            throw new CommandException(UNKNOWN);
          }
          new ScriptBodies(keyspace).use(sha1, script.text(), stored != null, !isRead);
          run(script, sha1, args, keyCount, keyspace, isRead, reply);
        });
  }

  private @Nullable Script findStored(byte[] sha1, Keyspace keyspace) {
    return compiled.getStored(
        sha1, keyspace, () -> new ScriptBodies(keyspace).find(sha1), Script::compile);
  }

  private @Nullable Script findUnstored(byte[] sha1, Keyspace keyspace) {
    ScriptState scripts = keyspace.present().participants().scripts();
    byte[] text = scripts.findUnstored(sha1);
    try {
      return text == null ? null : compile(sha1, ByteBuffer.wrap(text), keyspace);
    } catch (CommandException invalid) { // A follower caches a text without compiling it.
      scripts.dropUnstored(sha1);
      return null;
    }
  }

  static int requireKeyCount(Arguments args) {
    long count = Numbers.requireLong(args, 2);
    Errors.require(
        count <= args.count() - 3, "ERR Number of keys can't be greater than number of args");
    Errors.require(count >= 0, "ERR Number of keys can't be negative");
    return (int) count;
  }

  private Script compile(byte[] sha1, ByteBuffer text, Keyspace keyspace) {
    return compiled.get(sha1, text, keyspace.budget(), Script::compile);
  }

  private void run(
      Script script,
      byte[] sha1,
      Arguments args,
      int keyCount,
      Keyspace keyspace,
      boolean isRead,
      ReplySink reply) {
    if (isRead && script.hasFlags() && !script.isReadOnly()) {
      throw new CommandException(ScriptRun.NOT_READ_ONLY);
    }
    boolean isReadOnly = isRead || script.isReadOnly();
    keyspace.present().participants().calls().onScript(sha1);
    try (ScriptBudget budget = ScriptBudget.open(keyspace)) {
      new ScriptRun(table, keyspace, budget, isRead, isReadOnly)
          .run(script, sha1, args, keyCount, reply);
    } finally {
      keyspace.present().participants().calls().onScriptEnd();
    }
  }

  /** SCRIPT LOAD script: keeps a script until SCRIPT FLUSH, and replies with its SHA-1. */
  private void load(Arguments args, Keyspace keyspace, ReplySink reply) {
    byte[] sha1 = Sha1.of(args.array(), args.offset(2), args.length(2));
    ScriptBodies bodies = new ScriptBodies(keyspace);
    Script known = compiled.find(sha1, args.slice(2));
    if (known != null) {
      bodies.load(sha1, known.text());
    } else {
      keyspace.command().beforeChange(); // A dry run may be on the raft loop, so it never compiles.
      ScriptThread.run(() -> bodies.load(sha1, compile(sha1, args.slice(2), keyspace).text()));
    }
    reply.bulk(Sha1.hex(sha1));
  }

  /**
   * SCRIPT EXISTS sha1 [sha1 ...]: replies with 1 for each script that the cluster knows, else 0.
   */
  private void exists(Arguments args, Keyspace keyspace, ReplySink reply) {
    ScriptBodies bodies = new ScriptBodies(keyspace);
    Set<ByteBuffer> unstored = new HashSet<>(); // So a repeated SHA-1 is compiled only once.
    reply.array(args.count() - 2);
    ScriptThread.run(
        () -> {
          for (int i = 2; i < args.count(); i++) {
            byte[] sha1 = Sha1.parse(args.array(), args.offset(i), args.length(i));
            boolean isKnown =
                sha1 != null
                    && (bodies.find(sha1) != null || unstored.contains(ByteBuffer.wrap(sha1)));
            if (sha1 != null && !isKnown && findUnstored(sha1, keyspace) != null) {
              unstored.add(ByteBuffer.wrap(sha1));
              isKnown = true;
            }
            reply.integer(isKnown ? 1 : 0);
          }
        });
  }

  /** SCRIPT FLUSH [ASYNC | SYNC]: removes all scripts. */
  private static void flush(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() > 3 || (args.count() == 3 && !args.is(2, "async") && !args.is(2, "sync"))) {
      throw new CommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    new ScriptBodies(keyspace).clear();
    reply.ok();
  }
}
