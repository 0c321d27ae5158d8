package heartwood.engine.command.script;

import heartwood.engine.command.LogText;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.lua.Sandbox;
import heartwood.lua.library.Functions;
import heartwood.lua.library.Libraries;
import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Values;
import heartwood.resp.DoubleText;
import heartwood.resp.RespVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The functions that scripts find in the table {@code redis}, with Redis' errors. Stateless. */
final class RedisLibrary {
  private static final Logger logger = LoggerFactory.getLogger(RedisLibrary.class);

  /** The field of a table that makes it an error. */
  static final LuaString ERR = LuaString.of("err");

  /** Redis adds this field to the errors of commands, and scripts can see it. */
  private static final LuaString IS_COUNTED = LuaString.of("ignore_error_stats_update");

  static final String VERSION = "7.4.0";
  private static final double VERSION_NUMBER = 0x070400;

  private static final int LOG_DEBUG = 0;
  private static final int LOG_WARNING = 3;
  private static final int MAX_LOGGED_BYTES = 1024;

  private static final int STEPS_AN_ARGUMENT = 20;

  /** A command may hash a long name several times. Only for cluster version 7. */
  private static final int STEPS_A_BYTE = 2;

  private static final int STEPS_A_DIGEST = 40;
  private static final int STEPS_A_LOGGED_CHARACTER = 4;

  private static final int REPL_AOF = 1;
  private static final int REPL_REPLICA = 2;
  private static final int REPL_ALL = REPL_AOF | REPL_REPLICA;

  /** The largest numbers that Redis writes as integers. */
  private static final double MAX_INTEGER = 0x1p62;

  // Sandboxes number the values that they share, and scripts can see that. So add new ones last.

  /** The environment of scripts below cluster version 3. */
  private static final Sandbox OLD_SANDBOX =
      new Sandbox(globals -> addTo(Libraries.withOldJson(globals), forCalls()));

  /** The table that running scripts and functions see. */
  private static final LuaTable FOR_CALLS = forCalls();

  private static final Sandbox OLD_JSON_SANDBOX =
      new Sandbox(globals -> addForScripts(Libraries.withOldJson(globals), FOR_CALLS));

  private static final Sandbox OLD_JSON_LIBRARY_SANDBOX =
      new Sandbox(globals -> addForLibraries(Libraries.withOldJson(globals)))
          .withStrictTable("redis");

  private static final Sandbox SANDBOX = new Sandbox(globals -> addForScripts(globals, forCalls()));

  private static final Sandbox LIBRARY_SANDBOX =
      new Sandbox(RedisLibrary::addForLibraries).withStrictTable("redis");

  private RedisLibrary() {}

  static Sandbox forScripts(Keyspace keyspace) {
    if (!keyspace.has(Feature.REDIS_SCRIPT_LIBRARIES)) {
      return OLD_SANDBOX;
    }
    return keyspace.has(Feature.CJSON_ARRAYS) ? SANDBOX : OLD_JSON_SANDBOX;
  }

  /** The environment of a library's code, which registers functions and cannot call commands. */
  static Sandbox forLibraries(Keyspace keyspace) {
    return keyspace.has(Feature.CJSON_ARRAYS) ? LIBRARY_SANDBOX : OLD_JSON_LIBRARY_SANDBOX;
  }

  /** Lets the functions of a library call commands, after its code has returned. */
  static void beginCalls(LuaState state) {
    state.globals().set("redis", FOR_CALLS);
    state.globals().set("server", FOR_CALLS);
  }

  private static Functions addTo(Functions globals, LuaTable redis) {
    return globals.set("redis", redis).add("pcall", RedisLibrary::luaProtectedCall);
  }

  /** Scripts also have Valkey's name for the table, {@code server}. */
  private static void addForScripts(Functions globals, LuaTable redis) {
    addTo(globals, redis).set("server", redis);
  }

  private static void addForLibraries(Functions globals) {
    Functions redis =
        new Functions(new LuaTable()).add("register_function", Registrations::register);
    for (String name :
        List.of(
            "log",
            "LOG_DEBUG",
            "LOG_VERBOSE",
            "LOG_NOTICE",
            "LOG_WARNING",
            "REDIS_VERSION",
            "REDIS_VERSION_NUM")) {
      redis.set(name, FOR_CALLS.get(LuaString.of(name)));
    }
    addTo(globals, redis.table()).set("server", redis.table());
  }

  private static LuaTable forCalls() {
    return new Functions(new LuaTable())
        .add("call", RedisLibrary::call)
        .add("pcall", RedisLibrary::protectedCall)
        .add("error_reply", RedisLibrary::errorReply)
        .add("status_reply", RedisLibrary::statusReply)
        .add("sha1hex", RedisLibrary::sha1Hex)
        .add("log", RedisLibrary::log)
        .add("setresp", RedisLibrary::setVersion)
        .add("set_repl", RedisLibrary::setReplication)
        .add("replicate_commands", call -> true)
        .add("acl_check_cmd", RedisLibrary::mayCall)
        .add("breakpoint", call -> false)
        .add("debug", call -> null)
        .set("LOG_DEBUG", (double) LOG_DEBUG)
        .set("LOG_VERBOSE", 1.0)
        .set("LOG_NOTICE", 2.0)
        .set("LOG_WARNING", (double) LOG_WARNING)
        .set("REPL_NONE", 0.0)
        .set("REPL_AOF", (double) REPL_AOF)
        .set("REPL_SLAVE", (double) REPL_REPLICA)
        .set("REPL_REPLICA", (double) REPL_REPLICA)
        .set("REPL_ALL", (double) REPL_ALL)
        .set("REDIS_VERSION", LuaString.of(VERSION))
        .set("REDIS_VERSION_NUM", VERSION_NUMBER)
        .table();
  }

  private static ScriptRun run(Arguments call) {
    return call.state()
        .attachment(
            ScriptRun.class,
            () -> {
              throw new IllegalStateException("a script runs without its host");
            });
  }

  // ---- Commands ----

  /** redis.call(name, argument ...): calls a command, whose error ends the script. */
  private static @Nullable Object call(Arguments call) {
    CallReply reply = run(call).call(command(call));
    Object value = reply.take();
    if (reply.isError() && value instanceof LuaTable error) {
      error.set(IS_COUNTED, true);
      throw call.state().error(error);
    }
    return value;
  }

  /** redis.pcall(name, argument ...): like redis.call, but an error is returned as a table. */
  private static @Nullable Object protectedCall(Arguments call) {
    heartwood.engine.command.Arguments command;
    try {
      command = command(call);
    } catch (LuaError e) {
      return e.value();
    }
    CallReply reply = run(call).call(command);
    Object value = reply.take();
    if (reply.isError() && value instanceof LuaTable error) {
      error.set(IS_COUNTED, true);
    }
    return value;
  }

  /** Converts the Lua arguments to a command, and charges them to the script's budget. */
  private static heartwood.engine.command.Arguments command(Arguments call) {
    if (call.count() == 0) {
      throw raised(call, "ERR Please specify at least one argument for this redis lib call");
    }
    byte[][] words = new byte[call.count()][];
    for (int i = 0; i < words.length; i++) {
      Object value = call.get(i + 1);
      if (value instanceof LuaString text) {
        words[i] = text.unsafeArray();
      } else if (value instanceof Double number) {
        String digits = text(number);
        call.meter().compute(CallReply.digitSteps(number, digits));
        words[i] = digits.getBytes(StandardCharsets.US_ASCII);
      } else {
        throw raised(call, "ERR Lua redis lib command arguments must be strings or integers");
      }
      call.meter().string(words[i].length);
      call.meter()
          .compute(
              STEPS_AN_ARGUMENT + (long) STEPS_A_BYTE * words[i].length,
              STEPS_AN_ARGUMENT + CommandSteps.ofBytes(words, i));
    }
    return heartwood.engine.command.Arguments.of(words);
  }

  private static String text(double number) {
    boolean isInteger = Math.abs(number) <= MAX_INTEGER && number == Math.rint(number);
    return isInteger ? Long.toString((long) number) : DoubleText.of(number);
  }

  /** redis.acl_check_cmd(name, argument ...): whether the user may call a command. */
  private static Object mayCall(Arguments call) {
    var command = command(call);
    if (run(call).lookup(command) == null) {
      throw raised(call, "ERR Invalid command passed to redis.acl_check_cmd()");
    }
    return run(call).mayCall(command);
  }

  // ---- Replies ----

  static LuaError raised(Arguments call, String message) {
    return call.state().error(CallReply.errorTable(message));
  }

  /** redis.error_reply(text): a table that becomes an error when the script returns it. */
  private static Object errorReply(Arguments call) {
    if (call.count() != 1 || !(call.get(1) instanceof LuaString text)) {
      return CallReply.errorTable("ERR wrong number or type of arguments");
    }
    call.meter().string(text.length());
    String message = call.meter().text(text);
    return CallReply.errorTable(message.startsWith("-") ? message.substring(1) : message);
  }

  private static Object statusReply(Arguments call) {
    if (call.count() != 1 || !(call.get(1) instanceof LuaString text)) {
      return CallReply.errorTable("ERR wrong number or type of arguments");
    }
    LuaTable status = call.meter().table();
    status.set("ok", text);
    return status;
  }

  /** redis.setresp(2 or 3): the protocol in which the script sees replies. */
  private static @Nullable Object setVersion(Arguments call) {
    if (call.count() != 1) {
      throw raised(call, "ERR redis.setresp() requires one argument.");
    }
    int version = integer(call, 1);
    if (version != 2 && version != 3) {
      throw raised(call, "ERR RESP version must be 2 or 3.");
    }
    run(call).setVersion(version == 2 ? RespVersion.RESP2 : RespVersion.RESP3);
    return Values.NONE;
  }

  // ---- Others ----

  private static Object sha1Hex(Arguments call) {
    if (call.count() != 1) {
      throw raised(call, "ERR wrong number of arguments");
    }
    LuaString text = Conversions.toLuaString(call.get(1), call.meter());
    byte[] bytes = text == null ? new byte[0] : text.unsafeArray();
    call.meter().steps(bytes.length / 4);
    call.meter().compute(STEPS_A_DIGEST);
    return LuaString.of(Sha1.hex(Sha1.of(bytes, 0, bytes.length)));
  }

  /** redis.log(level, text ...): writes to the log of every node that runs the script. */
  private static Object log(Arguments call) {
    if (call.count() < 2) {
      throw raised(call, "ERR redis.log() requires two arguments or more.");
    }
    if (Conversions.toNumber(call.get(1), call.meter()) == null) {
      throw raised(call, "ERR First argument must be a number (log level).");
    }
    int level = integer(call, 1);
    if (level < LOG_DEBUG || level > LOG_WARNING) {
      throw raised(call, "ERR Invalid debug level.");
    }
    StringBuilder text = new StringBuilder();
    for (int i = 2; i <= call.count() && text.length() < MAX_LOGGED_BYTES; i++) {
      LuaString part = Conversions.toLuaString(call.get(i), call.meter());
      if (part != null) {
        text.append(i == 2 ? "" : " ");
        text.append(part.substring(0, Math.min(part.length(), MAX_LOGGED_BYTES)));
      }
    }
    call.meter().steps(1000);
    call.meter().compute((long) STEPS_A_LOGGED_CHARACTER * text.length());
    String line = LogText.printable(text.toString());
    switch (level) {
      case LOG_WARNING -> logger.warn("script logged text=\"{}\"", line);
      case 2 -> logger.info("script logged text=\"{}\"", line);
      default -> logger.debug("script logged text=\"{}\"", line);
    }
    return Values.NONE;
  }

  /**
   * redis.set_repl(flags): checks the flags. A script's writes are always replicated to all nodes.
   */
  private static Object setReplication(Arguments call) {
    if (call.count() != 1) {
      throw raised(call, "ERR redis.set_repl() requires one argument.");
    }
    if ((integer(call, 1) & ~REPL_ALL) != 0) {
      throw raised(
          call,
          "ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    }
    return Values.NONE;
  }

  private static int integer(Arguments call, int number) {
    Double value = Conversions.toNumber(call.get(number), call.meter());
    return value == null ? 0 : (int) Conversions.toLong(value);
  }

  /** Lua's pcall(f, ...). It returns a command's error as a string, as early Redis versions did. */
  private static Object luaProtectedCall(Arguments call) {
    Object function = call.any(1);
    return call.state()
        .protect(
            () -> call.state().call(function, call.from(2)),
            error ->
                error.value() instanceof LuaTable fields
                        && fields.get(ERR) instanceof LuaString text
                    ? text
                    : error.value());
  }
}
