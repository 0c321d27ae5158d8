package heartwood.engine.command.script;

import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import heartwood.resp.ReplySink;
import org.jspecify.annotations.Nullable;

/**
 * Writes what a script returns as the client's reply, by the rules of Redis: a number loses its
 * fraction, an array ends at its first nil, and some tables with one field have a special meaning.
 * Confined to the thread of the script.
 *
 * <p>Each value is charged to the script's budget, because a small table can contain itself many
 * times.
 */
final class ScriptReply {
  private static final LuaString ERR = LuaString.of("err");
  private static final LuaString OK = LuaString.of("ok");
  private static final LuaString DOUBLE = LuaString.of("double");
  private static final LuaString BIG_NUMBER = LuaString.of("big_number");
  private static final LuaString VERBATIM = LuaString.of("verbatim_string");
  private static final LuaString STRING = LuaString.of("string");
  private static final LuaString FORMAT = LuaString.of("format");
  private static final LuaString MAP = LuaString.of("map");
  private static final LuaString SET = LuaString.of("set");

  /** The maximum nesting of tables. It matches the depth of Lua's stack in Redis. */
  private static final int MAX_DEPTH = 7_990;

  private final ScriptBudget budget;
  private final Meter meter;
  private final ReplySink reply;
  private final boolean hasBooleans;
  private int depth;

  /**
   * @param hasBooleans whether the script has chosen RESP3, where false is not null
   */
  ScriptReply(ScriptBudget budget, ReplySink reply, boolean hasBooleans) {
    this.budget = budget;
    this.meter = budget.meter();
    this.reply = reply;
    this.hasBooleans = hasBooleans;
  }

  void write(@Nullable Object value) {
    meter.steps(1);
    budget.onReplyValue(value instanceof LuaTable);
    if (depth > MAX_DEPTH) {
      reply.error("ERR reached lua stack limit");
    } else if (value instanceof LuaString string) {
      budget.onReplyString(string.length());
      reply.bulk(string.unsafeArray());
    } else if (value instanceof Boolean truth) {
      if (hasBooleans) {
        reply.bool(truth);
      } else if (truth) {
        reply.integer(1);
      } else {
        reply.nullBulk();
      }
    } else if (value instanceof Double number) {
      reply.integer(Conversions.toLong(number));
    } else if (value instanceof LuaTable table) {
      depth++;
      write(table);
      depth--;
    } else {
      reply.nullBulk();
    }
  }

  private void write(LuaTable table) {
    if (table.get(ERR) instanceof LuaString error) {
      budget.onReplyError(error.length());
      reply.error(text(error));
    } else if (table.get(OK) instanceof LuaString status) {
      reply.simpleString(text(status));
    } else if (table.get(DOUBLE) instanceof Double number) {
      reply.doubleValue(number);
    } else if (table.get(BIG_NUMBER) instanceof LuaString digits) {
      reply.bigNumber(text(digits));
    } else if (table.get(VERBATIM) instanceof LuaTable verbatim
        && verbatim.get(FORMAT) instanceof LuaString format
        && verbatim.get(STRING) instanceof LuaString string) {
      reply.verbatim((text(format) + "   ").substring(0, 3), text(string));
    } else if (table.get(MAP) instanceof LuaTable pairs) {
      reply.map(count(pairs));
      writeSlots(pairs, true);
    } else if (table.get(SET) instanceof LuaTable members) {
      reply.set(count(members));
      writeSlots(members, false);
    } else {
      writeArray(table);
    }
  }

  private String text(LuaString string) {
    budget.onReplyString(string.length());
    return meter.text(string);
  }

  private void writeArray(LuaTable table) {
    int count = 0;
    while (table.get(count + 1) != null) {
      count++;
    }
    meter.steps(count);
    reply.array(count);
    for (int i = 1; i <= count; i++) {
      write(table.get(i));
    }
  }

  private int count(LuaTable table) {
    int count = 0;
    for (int slot = table.firstSlot(budget.meter()); slot >= 0; slot = table.nextSlot(slot + 1)) {
      count++;
    }
    meter.steps(count);
    return count;
  }

  private void writeSlots(LuaTable table, boolean withValues) {
    for (int slot = table.firstSlot(budget.meter()); slot >= 0; slot = table.nextSlot(slot + 1)) {
      write(table.keyAt(slot));
      if (withValues) {
        write(table.valueAt(slot));
      }
    }
  }
}
