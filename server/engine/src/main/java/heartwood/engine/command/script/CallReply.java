package heartwood.engine.command.script;

import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.resp.DoubleText;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the reply of a command that a script calls into a Lua value. Confined to the thread of
 * the script.
 *
 * <p>A reply that does not fit into the script's budget discards the revision. Either the budget
 * throws at once, or this sink stops keeping values and {@link #take} throws.
 */
final class CallReply implements ReplySink {
  private static final LuaString OK = LuaString.of("ok");
  private static final LuaString ERR = LuaString.of("err");
  private static final int BYTES_A_VALUE = 64;
  private static final int BYTES_A_STEP = 4;

  /** An error is thrown and counted, and a refusal also goes to ACL LOG. */
  private static final int STEPS_AN_ERROR = 300;

  /** The start of an aggregate; its values follow. */
  private record Begin(Kind kind, int count) {}

  private enum Kind {
    ARRAY,
    MAP,
    SET
  }

  private final ScriptBudget budget;
  private final RespVersion version;
  private final boolean hasLargeIntegers;
  private final List<@Nullable Object> written = new ArrayList<>(1);
  private long bytes;
  private int read;

  /**
   * The steps that converting the reply costs. They are charged after the command, which would take
   * a failed charge for its own fault.
   */
  private long computingSteps;

  private @Nullable String error;

  CallReply(ScriptBudget budget, RespVersion version, boolean hasLargeIntegers) {
    this.hasLargeIntegers = hasLargeIntegers;
    this.budget = budget;
    this.version = version;
  }

  /** Whether the reply as a whole is an error. */
  boolean isError() {
    return error != null;
  }

  /** Charges the reply to the script's budget and returns it. */
  @Nullable Object take() {
    budget.meter().allocate(bytes);
    budget.meter().steps(written.size());
    budget.meter().compute(computingSteps + bytes / BYTES_A_STEP);
    return next();
  }

  private @Nullable Object next() {
    Object value = written.get(read++);
    if (!(value instanceof Begin begin)) {
      return value;
    }
    return switch (begin.kind) {
      case ARRAY -> takeArray(begin.count);
      case MAP -> takeMap(begin.count);
      case SET -> takeSet(begin.count);
    };
  }

  private LuaTable takeArray(int count) {
    @Nullable Object[] values = new @Nullable Object[count];
    for (int i = 0; i < count; i++) {
      values[i] = next();
    }
    return LuaTable.listOf(values);
  }

  private LuaTable takeMap(int count) {
    LuaTable pairs = new LuaTable();
    for (int i = 0; i < count; i++) {
      put(pairs, next(), next());
    }
    return field("map", pairs);
  }

  private LuaTable takeSet(int count) {
    LuaTable members = new LuaTable();
    for (int i = 0; i < count; i++) {
      put(members, next(), true);
    }
    return field("set", members);
  }

  private static void put(LuaTable table, @Nullable Object key, @Nullable Object value) {
    if (key != null) {
      table.set(key, value);
    }
  }

  private static LuaTable field(String name, Object value) {
    LuaTable table = new LuaTable();
    table.set(name, value);
    return table;
  }

  private void add(@Nullable Object value, long size) {
    bytes += BYTES_A_VALUE + size;
    if (budget.admitsCallReply(bytes)) {
      written.add(value);
    }
  }

  // ---- Values ----

  @Override
  public RespVersion version() {
    return version;
  }

  @Override
  public void simpleString(String text) {
    LuaTable status = new LuaTable();
    status.set(OK, LuaString.of(text));
    add(status, BYTES_A_VALUE + text.length());
  }

  @Override
  public void error(String message) {
    computingSteps += STEPS_AN_ERROR;
    error = written.isEmpty() ? message : null;
    add(errorTable(message), BYTES_A_VALUE + message.length());
  }

  /** An error as scripts see it. One that consists of a single word gets the code {@code ERR}. */
  static LuaTable errorTable(String message) {
    LuaTable error = new LuaTable();
    error.set(ERR, LuaString.of(message.indexOf(' ') < 0 ? "ERR " + message : message));
    return error;
  }

  @Override
  public void integer(long value) {
    add((double) value, 0);
  }

  @Override
  public void bulk(byte[] value) {
    bulk(value, 0, value.length);
  }

  @Override
  public void bulk(byte[] value, int offset, int length) {
    bulk(ByteBuffer.wrap(value, offset, length));
  }

  @Override
  public void bulk(ByteBuffer value) {
    int length = value.remaining();
    if (!budget.admitsCallReply(bytes + length)) {
      add(null, length);
      return;
    }
    byte[] copy = new byte[length];
    value.get(value.position(), copy);
    add(LuaString.wrap(copy), length);
  }

  @Override
  public void bulk(String value) {
    add(LuaString.wrap(value.getBytes(StandardCharsets.UTF_8)), value.length());
  }

  @Override
  public void nullBulk() {
    add(isResp3() ? null : false, 0);
  }

  @Override
  public void nullArray() {
    nullBulk();
  }

  @Override
  public void array(int count) {
    add(new Begin(Kind.ARRAY, count), 8L * count);
  }

  @Override
  public void map(int pairCount) {
    if (isResp3()) {
      add(new Begin(Kind.MAP, pairCount), BYTES_A_VALUE * (long) pairCount);
    } else {
      array(2 * pairCount);
    }
  }

  @Override
  public void set(int count) {
    if (isResp3()) {
      add(new Begin(Kind.SET, count), BYTES_A_VALUE * (long) count);
    } else {
      array(count);
    }
  }

  @Override
  public void push(int count) {
    array(count);
  }

  @Override
  public void doubleValue(double value) {
    doubleValue(value, DoubleText.of(value, hasLargeIntegers));
  }

  @Override
  public void doubleValue(double value, String digits) {
    computingSteps += digitSteps(value, digits);
    if (isResp3()) {
      add(field("double", value), BYTES_A_VALUE);
    } else {
      bulk(digits);
    }
  }

  /** The steps for a text of {@link DoubleText}, which is slow for many digits or an exponent. */
  static long digitSteps(double value, String digits) {
    boolean isQuick = digits.indexOf('e') < 0 && (digits.length() <= 15 || value == (long) value);
    long steps = isQuick ? 0 : 300 + 4L * Math.abs(Math.getExponent(value));
    return Math.abs(value) < Double.MIN_NORMAL ? 4 * steps : steps;
  }

  @Override
  public void bool(boolean value) {
    if (isResp3()) {
      add(value, 0);
    } else {
      integer(value ? 1 : 0);
    }
  }

  @Override
  public void bigNumber(String digits) {
    if (isResp3()) {
      add(field("big_number", LuaString.of(digits)), BYTES_A_VALUE + digits.length());
    } else {
      bulk(digits);
    }
  }

  @Override
  public void verbatim(String format, String text) {
    if (!isResp3()) {
      bulk(text);
      return;
    }
    LuaTable parts = new LuaTable();
    parts.set("string", LuaString.of(text));
    parts.set("format", LuaString.of(format));
    add(field("verbatim_string", parts), 2 * BYTES_A_VALUE + text.length());
  }

  private boolean isResp3() {
    return version == RespVersion.RESP3;
  }

  // ---- Withdrawal ----

  @Override
  public @Nullable String errorAt(long mark) {
    return error; // A call has one reply.
  }

  @Override
  public long mark() {
    return written.size();
  }

  /**
   * Discards values without refunding their cost: the budget must not depend on when a command
   * fails.
   */
  @Override
  public void rollback(long mark) {
    if (mark < written.size()) {
      written.subList((int) mark, written.size()).clear();
    }
    error = null;
  }
}
