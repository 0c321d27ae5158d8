package heartwood.server.command.script;

import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.command.AclCategory;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction.OnKeyspace;
import heartwood.server.command.CommandCall;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandFlag;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.DiscardException;
import heartwood.server.command.Errors;
import heartwood.server.command.Numbers;
import heartwood.server.keyspace.Keyspace;
import org.jspecify.annotations.Nullable;

/**
 * One run of a script: its budget, and the commands that it calls. Confined to one thread.
 *
 * <p>The budget is counted, not measured, so the script stops at the same place on every node. The
 * limits are the same on all nodes, and a change of any cost or limit needs a new version of the
 * cluster.
 */
final class ScriptRun {
  /** The step limit of a script. This many steps take between one and seven seconds. */
  static final long MAX_STEPS = 500_000_000;

  /**
   * The limit on all bytes that a script creates or writes, whether or not they are still in use.
   */
  static final long MAX_BYTES = 256 << 20;

  private static final int STEPS_A_CALL = 50;
  private static final int STEPS_A_ROW = 100;
  private static final int NANOS_A_STEP = 10;

  /**
   * The number of steps between checks of the read budget. A read on the apply thread may take
   * about as long as visiting a few hundred rows.
   */
  private static final int STEPS_PER_LOOK = 1_000;

  private final CommandTable table;
  private final Keyspace keyspace;
  private final boolean isReadOnly;
  private final Meter meter = new Meter(MAX_STEPS, MAX_BYTES);
  private int database;
  private RespVersion version = RespVersion.RESP2;
  private long paidRows;
  private long paidBytes;

  /**
   * @param isRead whether the command only reads. Then it may have to run on another thread
   */
  ScriptRun(CommandTable table, Keyspace keyspace, boolean isRead, boolean isReadOnly) {
    this.table = table;
    this.keyspace = keyspace;
    this.isReadOnly = isReadOnly;
    database = keyspace.databases().selected();
    paidRows = keyspace.budget().visitedRows();
    paidBytes = keyspace.writer().writtenBytes();
    if (isRead) {
      meter.watch(
          STEPS_PER_LOOK, () -> keyspace.budget().onSteps((long) NANOS_A_STEP * STEPS_PER_LOOK));
    }
  }

  /**
   * Runs a script and replies.
   *
   * @throws DiscardException when the budget is used up
   */
  void run(Script script, byte[] sha1, LuaTable keys, LuaTable arguments, ReplySink reply) {
    LuaState state = RedisLibrary.SANDBOX.start(meter, keyspace.randomSeed());
    state.attach(ScriptRun.class, this);
    state.globals().set("KEYS", keys);
    state.globals().set("ARGV", arguments);
    try {
      Object result = state.callForOne(state.load(script.body()));
      new ScriptReply(meter, reply, version == RespVersion.RESP3).write(result);
    } catch (LuaError error) {
      reply.error(messageOf(error) + placeOf(error, sha1));
    } catch (BudgetExceededException e) {
      throw new DiscardException("ERR " + e.getMessage() + ", nothing was written");
    }
  }

  private static String messageOf(LuaError error) {
    Object value = error.value();
    if (value instanceof LuaTable fields
        && fields.get(RedisLibrary.ERR) instanceof LuaString text) {
      return text.toString();
    }
    if (value == null) {
      return "ERR nil";
    }
    return "ERR " + (value instanceof Boolean ? value : error.getMessage());
  }

  private static String placeOf(LuaError error, byte[] sha1) {
    String chunk = error.chunk();
    return chunk == null
        ? ""
        : " script: " + Sha1.hex(sha1) + ", on @" + chunk + ":" + error.line() + ".";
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
    return spec == null || spec.facts().clusterVersion() > keyspace.rules() ? null : spec;
  }

  /** Calls a command. Its reply, or the reason why it is refused, becomes a Lua value. */
  CallReply call(Arguments args) {
    meter.steps(STEPS_A_CALL);
    CallReply reply = new CallReply(meter, version, MAX_BYTES - meter.bytesUsed());
    CommandSpec spec = lookup(args);
    if (spec != null && !spec.accepts(args.count())) {
      reply.error("ERR Wrong number of args calling Redis command from script");
    } else if (spec != null && isForbidden(spec)) {
      reply.error("ERR This Redis command is not allowed from script");
    } else if (spec != null && isReadOnly && mayWrite(spec)) {
      reply.error("ERR Write commands are not allowed from read-only scripts.");
    } else if (spec != null && spec.action() instanceof OnKeyspace) {
      paidRows = keyspace.budget().visitedRows(); // In a read, this includes script time.
      CommandCall.inner(spec, args, database, keyspace, reply);
      pay();
    } else {
      callOwn(args, spec != null, reply);
    }
    return reply;
  }

  /**
   * Whether scripts may not call a command. Scripts neither read nor change the past, because the
   * readable history may differ while a revision is being written.
   */
  private static boolean isForbidden(CommandSpec spec) {
    return spec.has(CommandFlag.NOSCRIPT) || spec.isIn(AclCategory.HISTORY);
  }

  private static boolean mayWrite(CommandSpec spec) {
    return spec.isWrite() || spec.has(CommandFlag.MAY_REPLICATE);
  }

  /** Charges the script for the rows that a command has visited and written. */
  private void pay() {
    long rows = keyspace.budget().visitedRows();
    long bytes = keyspace.writer().writtenBytes();
    meter.steps(STEPS_A_ROW * (rows - paidRows));
    meter.allocate(bytes - paidBytes);
    paidRows = rows;
    paidBytes = bytes;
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
      long millis = keyspace.clock().nowMillis();
      reply.array(2);
      reply.bulk(Long.toString(millis / 1000));
      reply.bulk(Long.toString(millis % 1000 * 1000));
    } else if (args.is(0, "select") && args.count() == 2) {
      select(args, reply);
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
