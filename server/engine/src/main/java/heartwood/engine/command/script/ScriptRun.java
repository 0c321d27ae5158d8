package heartwood.engine.command.script;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.AwaitNodes;
import heartwood.engine.command.CommandAction.OnKeyspace;
import heartwood.engine.command.CommandCall;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DiscardException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.RollbackException;
import heartwood.engine.command.RollbackOnError;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights.Place;
import heartwood.engine.keyspace.limit.EntrySteps;
import heartwood.engine.keyspace.script.FunctionLibraries.Definition;
import heartwood.engine.version.Feature;
import heartwood.lua.Sandbox;
import heartwood.lua.library.LargeJsonKeys;
import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.NumberText;
import heartwood.lua.runtime.SavedRun;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a script: its input, the commands that it calls, and its reply. Confined to one
 * thread.
 */
final class ScriptRun {
  static final String NOT_READ_ONLY =
      "ERR Can not execute a script with write flag using *_ro command.";

  private static final int STEPS_A_ROW = 100;
  private static final int BYTES_AN_ARGUMENT = 56;
  private static final int NANOS_A_STEP = 10;

  /**
   * The number of steps between checks of the read budget. A read on the apply thread may take
   * about as long as visiting a few hundred rows.
   */
  private static final int STEPS_PER_LOOK = 1_000;

  private final CommandTable table;
  private final Keyspace keyspace;
  private final boolean isRead;
  private boolean isReadOnly;
  private final ScriptBudget budget;
  private final Meter meter;
  private int database;
  private RespVersion version = RespVersion.RESP2;

  /**
   * @param isRead whether the command only reads. Then it may have to run on another thread
   */
  ScriptRun(
      CommandTable table,
      Keyspace keyspace,
      ScriptBudget budget,
      boolean isRead,
      boolean isReadOnly) {
    this.table = table;
    this.keyspace = keyspace;
    this.budget = budget;
    this.isRead = isRead;
    this.isReadOnly = isReadOnly;
    meter = budget.meter();
    meter.setNumberText(
        keyspace.has(Feature.EXACT_SUBNORMALS) ? NumberText.EXACT : NumberText.LEGACY);
    if (keyspace.has(Feature.CHARGED_COMPUTING)) {
      meter.chargeComputing();
    }
    database = keyspace.databases().selected();
    meter.watch(
        STEPS_PER_LOOK,
        () -> {
          budget.onSteps();
          requireWithinCap();
          // A write counts nothing here, but its trial must run the watch.
          keyspace.budget().onSteps(isRead ? (long) NANOS_A_STEP * STEPS_PER_LOOK : 0);
        });
  }

  private long requireWithinCap() {
    return keyspace
        .participants()
        .steps()
        .requireWithinCap(meter.stepsUsed() + meter.waivedSteps());
  }

  /**
   * Runs a script and replies.
   *
   * @param args those of EVAL: the keys begin at position 3, and the script's arguments follow
   * @throws DiscardException when the budget is used up
   */
  void run(Script script, byte[] sha1, Arguments args, int keyCount, ReplySink reply) {
    boolean isOld = !keyspace.has(Feature.REDIS_SCRIPT_LIBRARIES);
    Sandbox sandbox = RedisLibrary.forScripts(keyspace);
    LuaState state = sandbox.start(meter, keyspace.command().randomSeed());
    state.attach(ScriptRun.class, this);
    if (isOld) {
      state.attach(LargeJsonKeys.class, LargeJsonKeys.SPARSE_ARRAY);
    }
    try {
      meter.hold(script.bytes());
      state.globals().set("KEYS", list(args, 3, 3 + keyCount));
      state.globals().set("ARGV", list(args, 3 + keyCount, args.count()));
      meter.releaseAllBut(0); // The script reaches all of that from here on.
      callAndReply(state, state.load(script.body()), () -> Sha1.hex(sha1), reply);
    } catch (BudgetExceededException e) {
      throw budget.failure(e);
    }
  }

  /**
   * Calls a function and replies. Each call begins with the values that the library's code has
   * made, and pays for that code. A value that outlived a call would differ between nodes after a
   * restart.
   *
   * @param args those of FCALL, which are laid out as those of EVAL
   */
  void callFunction(
      LoadedLibraries cache,
      Script library,
      String name,
      Arguments args,
      int keyCount,
      ReplySink reply) {
    Sandbox sandbox = RedisLibrary.forLibraries(keyspace);
    LoadedLibraries.Loaded loaded = cache.take(library, sandbox, meter);
    LuaState state = null;
    try {
      Registrations functions;
      if (loaded != null) {
        state = sandbox.resume(loaded.run(), meter, keyspace.command().randomSeed());
        functions = loaded.functions();
        state.attach(Registrations.class, functions);
      } else {
        if (cache.trySpendOnSave()) {
          meter.beginRecording();
        }
        state = sandbox.start(meter, keyspace.command().randomSeed());
        functions = register(state, library);
        RedisLibrary.beginCalls(state);
        SavedRun saved = SavedRun.of(state, Registrations.class, LoadedLibraries.MAX_BYTES);
        loaded =
            saved == null ? null : new LoadedLibraries.Loaded(library, sandbox, saved, functions);
      }
      callRegistered(state, functions.find(name), args, keyCount, reply);
    } catch (BudgetExceededException e) {
      throw budget.failure(e);
    } finally {
      if (loaded != null && (state == null || loaded.run().tryReset(state))) {
        cache.giveBack(loaded);
      }
    }
  }

  private void callRegistered(
      LuaState state,
      Registrations.@Nullable Registered function,
      Arguments args,
      int keyCount,
      ReplySink reply) {
    if (function == null) {
      throw new CommandException(FunctionCommands.NOT_FOUND);
    }
    boolean mayWrite = (function.flags() & Script.NO_WRITES_BIT) == 0;
    if (isReadOnly && mayWrite) {
      throw new CommandException(NOT_READ_ONLY);
    }
    isReadOnly = !mayWrite;
    state.attach(ScriptRun.class, this);
    LuaTable keys = list(args, 3, 3 + keyCount);
    LuaTable others = list(args, 3 + keyCount, args.count());
    state.keep(LuaTable.listOf(keys, others));
    meter.releaseAllBut(0);
    callAndReply(state, function.callback(), function::name, reply, keys, others);
  }

  /** Runs a library's code, and returns the functions that it registers. */
  List<Definition> definitionsOf(Script library) {
    try {
      LuaState state =
          RedisLibrary.forLibraries(keyspace).start(meter, keyspace.command().randomSeed());
      return register(state, library).all().stream()
          .map(Registrations.Registered::definition)
          .toList();
    } catch (BudgetExceededException e) {
      throw budget.failure(e);
    }
  }

  private Registrations register(LuaState state, Script library) {
    Registrations functions = new Registrations(state);
    meter.hold(library.bytes());
    LuaFunction code = state.load(library.body());
    state.keep(code);
    meter.releaseAllBut(0);
    try {
      state.call(code);
    } catch (LuaError error) {
      String message = messageOf(error);
      budget.onReplyError(message.length());
      throw new CommandException("ERR Error registering functions: " + message);
    }
    functions.close();
    return functions;
  }

  private LuaTable list(Arguments args, int from, int to) {
    @Nullable Object[] values = new @Nullable Object[to - from];
    for (int i = from; i < to; i++) {
      meter.hold(BYTES_AN_ARGUMENT + (long) args.length(i));
      values[i - from] = LuaString.wrap(args.bytes(i));
    }
    return LuaTable.listOf(values);
  }

  private void callAndReply(
      LuaState state,
      LuaFunction function,
      Supplier<String> name,
      ReplySink reply,
      Object... arguments) {
    try {
      Object result = state.callForOne(function, arguments);
      state.keep(result);
      new ScriptReply(budget, reply, version == RespVersion.RESP3).write(result);
    } catch (LuaError error) {
      String message = messageOf(error);
      budget.onReplyError(message.length());
      String failure = message + placeOf(error, name.get());
      if (RollbackOnError.of(keyspace) != RollbackOnError.NO) {
        throw new RollbackException(failure);
      }
      reply.error(failure);
    }
  }

  private String messageOf(LuaError error) {
    Object value = error.value();
    if (value instanceof LuaTable fields
        && fields.get(RedisLibrary.ERR) instanceof LuaString text) {
      return meter.text(text);
    }
    if (value instanceof LuaTable && keyspace.has(Feature.UNKNOWN_SCRIPT_ERRORS)) {
      return "ERR unknown error";
    }
    if (value instanceof LuaString text) {
      return "ERR " + meter.text(text);
    }
    if (value instanceof Double number) {
      return "ERR " + meter.numberText().of(number);
    }
    if (value == null) {
      return "ERR nil";
    }
    return "ERR " + (value instanceof Boolean ? value : error.getMessage());
  }

  private static String placeOf(LuaError error, String name) {
    String chunk = error.chunk();
    return chunk == null ? "" : " script: " + name + ", on @" + chunk + ":" + error.line() + ".";
  }

  /** Sets the protocol version used to convert replies to Lua values. */
  void setVersion(RespVersion chosen) {
    version = chosen;
  }

  /**
   * The command that a script names, or null. A command that came with a later version of the
   * cluster is unknown, because nodes of an earlier release run the script too.
   */
  @Nullable CommandSpec lookup(Arguments args) {
    CommandSpec spec = table.lookup(args);
    return spec == null || spec.facts().clusterVersion() > keyspace.command().clusterVersion()
        ? null
        : spec;
  }

  /** Whether the script's user may call a command. */
  boolean mayCall(Arguments args) {
    return keyspace.rights().allows(args);
  }

  /** Calls a command. Its reply, or the reason why it is refused, becomes a Lua value. */
  CallReply call(Arguments args) {
    budget.beforeCall(args.count());
    CallReply reply = new CallReply(budget, version, keyspace.has(Feature.LARGE_INTEGERS));
    CommandSpec spec = lookup(args);
    if (spec != null) {
      meter.compute(
          meter.hasLowerCharges()
              ? CommandSteps.lowered(spec, args.count())
              : CommandSteps.of(spec, args.count()));
    }
    if (spec != null && !spec.accepts(args.count())) {
      reply.error("ERR Wrong number of args calling Redis command from script");
    } else if (spec != null && isForbidden(spec)) {
      reply.error("ERR This Redis command is not allowed from script");
    } else if (spec != null && !keyspace.rights().allows(args)) {
      reply.error(requireNonNull(keyspace.rights().refusal(args, Place.LUA)));
    } else if (spec != null && isWriteRefused(spec)) {
      reply.error("ERR Write commands are not allowed from read-only scripts.");
    } else if (spec != null && spec.action() instanceof OnKeyspace) {
      long rowsBefore = keyspace.budget().visitedRows(); // In a read, this includes script time.
      long computedBefore = keyspace.budget().computedRows();
      if (spec.isRead() && keyspace.participants().changes().wantsScriptReads()) {
        reportReads(spec, args);
      }
      long stepsLeft = requireWithinCap();
      keyspace
          .budget()
          .capRows(stepsLeft == EntrySteps.NO_CAP ? Long.MAX_VALUE : stepsLeft / STEPS_A_ROW);
      CommandCall.inner(spec, args, database, Place.LUA, keyspace, reply);
      keyspace.budget().capRows(Long.MAX_VALUE);
      chargeRows(
          keyspace.budget().visitedRows() - rowsBefore,
          keyspace.budget().computedRows() - computedBefore);
    } else if (spec != null) {
      keyspace.present().participants().calls().onCall(spec.id(), args, database);
      if (spec.action() instanceof AwaitNodes wait) {
        wait.command().replyAtOnce(args, 0, reply); // A script sees no followers, as in its INFO.
      } else {
        callOwn(args, true, reply);
      }
      keyspace.present().participants().calls().onReturn(reply.errorAt(0));
    } else {
      keyspace.present().participants().calls().onUnknown(args);
      callOwn(args, false, reply);
    }
    meter.compute(keyspace.has(Feature.CHARGED_DECIMALS) ? args.parsingSteps() : 0);
    budget.afterCall();
    return reply;
  }

  /** Charges for a command's rows, some of which stand for computing. */
  private void chargeRows(long rows, long computedRows) {
    long cheapRows = meter.hasLowerCharges() ? Math.min(rows, computedRows) : 0;
    meter.hostSteps(STEPS_A_ROW * (rows - cheapRows));
    meter.compute(STEPS_A_ROW * cheapRows);
  }

  private void reportReads(CommandSpec spec, Arguments args) {
    KeyPositions keys = new KeyPositions();
    if (spec.findKeys(args, keys)) {
      for (int i = 0; i < keys.count(); i++) {
        keyspace.participants().changes().addScriptRead(args.bytes(keys.position(i)));
      }
    }
  }

  /**
   * Whether scripts may not call a command. Scripts neither read nor change the past, because the
   * readable history may differ while a revision is being written.
   */
  private boolean isForbidden(CommandSpec spec) {
    if (spec.action() instanceof AwaitNodes) {
      return !keyspace.has(Feature.WAIT_IN_SCRIPTS);
    }
    return spec.has(CommandFlag.NOSCRIPT) || spec.isIn(AclCategory.HISTORY);
  }

  /** Before cluster version 11, the _RO commands could publish inside a logged transaction. */
  private boolean isWriteRefused(CommandSpec spec) {
    return (isReadOnly && (spec.isWrite() || spec.has(CommandFlag.MAY_REPLICATE)))
        || (isRead && spec.writesOrPublishes() && keyspace.has(Feature.ROLLBACK_ON_ERROR));
  }

  /** Runs the few connection commands that make sense in a script, which has no connection. */
  private void callOwn(Arguments args, boolean isKnown, ReplySink reply) {
    if (args.is(0, "ping") && args.count() <= 2) {
      if (args.count() == 1) {
        reply.simpleString("PONG");
      } else {
        reply.bulk(args.slice(1));
      }
    } else if (args.is(0, "ping")) {
      reply.error("ERR wrong number of arguments for 'ping' command");
    } else if (args.is(0, "echo") && args.count() == 2) {
      reply.bulk(args.slice(1));
    } else if (args.is(0, "time") && args.count() == 1) {
      long micros = keyspace.participants().scriptClock().nowMicros();
      reply.array(2);
      reply.bulk(Long.toString(micros / 1_000_000));
      reply.bulk(Long.toString(micros % 1_000_000));
    } else if (args.is(0, "select") && args.count() == 2) {
      select(args, reply);
    } else if (args.is(0, "info") && keyspace.has(Feature.SCRIPTS_SEE_SUBSCRIBERS)) {
      reply.verbatim("txt", ScriptInfo.text(args, keyspace));
    } else {
      reply.error(
          isKnown
              ? "ERR This Redis command is not allowed from script"
              : "ERR Unknown Redis command called from script");
    }
  }

  /** Selects a database for the script only. The connection's database does not change. */
  private void select(Arguments args, ReplySink reply) {
    try {
      int chosen = Numbers.requireInt(args, 1);
      if (chosen >= 0 && chosen < keyspace.databases().count()) {
        database = chosen;
        reply.ok();
      } else {
        reply.error(Errors.DB_OUT_OF_RANGE);
      }
    } catch (CommandException e) {
      reply.error(e.reply());
    }
  }
}
