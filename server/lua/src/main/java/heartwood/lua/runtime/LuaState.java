package heartwood.lua.runtime;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a script: its globals, its budget and its calls. Native functions get it with their
 * {@link Arguments}. Confined to one thread; none of its state outlives the run.
 */
public final class LuaState {
  /** The maximum call depth, as in Lua 5.1. */
  private static final int MAX_CALLS = 16381;

  /** The maximum depth of nested calls from Java into a script. It protects the Java stack. */
  private static final int MAX_NATIVE_DEPTH = 200;

  /** The extra call depth that an error handler may use beyond these limits. */
  private static final int HANDLER_CALLS = 20;

  /** The number of values that a call can pass per step charged. */
  private static final int VALUES_PER_STEP = 8;

  /** For a call that Java code makes, such as pcall, a metamethod or a comparison of a sort. */
  private static final int STEPS_PER_CALLBACK = 8;

  /** Callbacks that nest deeper cost more, because an error unwinds Java's stack slowly. */
  private static final int SHALLOW_CALLBACKS = 16;

  private static final int DEEP_CALLBACK_UNITS = 40;

  /** The number of message characters converted per step charged. */
  private static final int CHARACTERS_PER_STEP = 8;

  final LuaTable globals;
  final @Nullable LuaTable stringMetatable;
  private final Meter meter;
  private final Operations operations;
  private final Interpreter interpreter;
  private final Map<Class<?>, Object> attachments = new HashMap<>();

  /** Values that Java code holds: the arguments of its running calls, and what the host keeps. */
  private final ArrayDeque<@Nullable Object[]> javaRoots = new ArrayDeque<>();

  /** Takes the number of {@link Traversal#NEXT_ITEM}, which is shared but not in any library. */
  private final Numbered nextItemStandIn = new NativeFunction(Traversal.NEXT_ITEM.body);

  private Coroutine current = new Coroutine(null);
  private int maxCalls = MAX_CALLS;
  private int maxNativeDepth = MAX_NATIVE_DEPTH;
  private int nativeDepth;
  private int lastNumber;

  /** The highest number of a value that runs share. */
  private final int lastSharedNumber;

  /** The only type of attachment that was asked for; {@code Object} if there were several. */
  private @Nullable Class<?> usedAttachment;

  /**
   * @param globals the table of global variables
   * @param stringMetatable the metatable of strings, used by calls such as {@code ("x"):upper()}
   * @param lastNumber the highest number assigned to a value shared between runs
   */
  public LuaState(
      LuaTable globals, @Nullable LuaTable stringMetatable, Meter meter, int lastNumber) {
    this.globals = globals;
    this.stringMetatable = stringMetatable;
    this.meter = meter;
    this.lastNumber = lastNumber;
    this.lastSharedNumber = lastNumber;
    operations = new Operations(this);
    interpreter = new Interpreter(this, operations);
    current.status = Coroutine.Status.RUNNING;
    meter.measureFrom(this);
  }

  public Meter meter() {
    return meter;
  }

  public LuaTable globals() {
    return globals;
  }

  /** Reads, compares and calls by the rules of the language, metamethods included. */
  public Operations operations() {
    return operations;
  }

  /** Attaches a host object that native functions can look up by its class. */
  public <T> void attach(Class<T> type, T attachment) {
    attachments.put(type, attachment);
  }

  /**
   * Returns the attachment of a class, creating it if needed. An example is a library's settings
   * for this run.
   */
  public <T> T attachment(Class<T> type, Supplier<T> initial) {
    usedAttachment = usedAttachment == null || usedAttachment == type ? type : Object.class;
    return type.cast(attachments.computeIfAbsent(type, key -> initial.get()));
  }

  // ---- Memory ----

  /** Counts a value that the host keeps, such as a result, as held until the run ends. */
  public void keep(@Nullable Object value) {
    javaRoots.addLast(new @Nullable Object[] {value});
  }

  void addRootsTo(Reachable reachable) {
    globals.addContentsTo(reachable); // The table is read-only, but it belongs to this run.
    reachable.add(current);
    javaRoots.forEach(reachable::addAll);
  }

  // ---- For SavedRun ----

  boolean hasUsedOnly(Class<?> attachment) {
    return usedAttachment == null || usedAttachment == attachment;
  }

  /** Whether the run has shown the address of one of its own values. */
  boolean hasNumbered() {
    return lastNumber != lastSharedNumber;
  }

  void forEachRoot(Consumer<@Nullable Object> visitor) {
    visitor.accept(globals);
    javaRoots.forEach(values -> Arrays.asList(values).forEach(visitor));
  }

  /** A run with the very same values, but without attachments. No call may be running. */
  LuaState fork(Meter newMeter) {
    LuaState fork = new LuaState(globals, stringMetatable, newMeter, lastSharedNumber);
    fork.javaRoots.addAll(javaRoots);
    fork.current.stackBytes = current.stackBytes;
    return fork;
  }

  // ---- Calls ----

  /** Turns a compiled chunk into a function without upvalues. */
  public LuaFunction load(Prototype chunk) {
    return new Closure(chunk, new Cell[0]);
  }

  /** Calls any value that can be called, and returns all its results. */
  public @Nullable Object[] call(@Nullable Object function, @Nullable Object... arguments) {
    return Values.list(invoke(function, arguments));
  }

  /** Like {@link #call}, but returns only the first result, or nil if there is none. */
  public @Nullable Object callForOne(@Nullable Object function, @Nullable Object... arguments) {
    return Values.first(invoke(function, arguments));
  }

  private @Nullable Object invoke(@Nullable Object function, @Nullable Object[] arguments) {
    @Nullable Object[] list = arguments;
    Object callee = function;
    if (!(callee instanceof LuaFunction)) {
      callee = operations.callMetamethod(function, -1);
      list = new @Nullable Object[arguments.length + 1];
      list[0] = function;
      System.arraycopy(arguments, 0, list, 1, arguments.length);
    }
    int units = STEPS_PER_CALLBACK + list.length / 2;
    meter.compute(units, nativeDepth > SHALLOW_CALLBACKS ? units + DEEP_CALLBACK_UNITS : units);
    enterNative();
    Object result;
    javaRoots.push(list);
    long outer = meter.enterScript();
    try {
      if (callee instanceof Closure closure) {
        result = interpreter.execute(push(closure, list, 0, list.length, true));
      } else {
        result = callNative(current.frame, (NativeFunction) callee, list, 0, list.length);
      }
    } finally {
      meter.leave(outer);
      javaRoots.pop();
    }
    nativeDepth--;
    return result;
  }

  private void enterNative() {
    if (++nativeDepth > maxNativeDepth) {
      throw fault("C stack overflow");
    }
  }

  @Nullable Object callNative(
      @Nullable Frame frame,
      NativeFunction function,
      @Nullable Object[] source,
      int from,
      int count) {
    Arguments arguments = new Arguments(this, source, from, count);
    if (frame != null) {
      frame.natives++;
    }
    Object result;
    long outer = meter.enterNative();
    try {
      result = function.body.call(arguments);
    } finally {
      meter.leave(outer);
    }
    if (frame != null) {
      frame.natives--;
    }
    meter.onResult(result);
    return result;
  }

  Frame push(Closure closure, @Nullable Object[] source, int from, int count, boolean isEntry) {
    Frame caller = current.frame;
    if (caller != null && caller.depth >= maxCalls) {
      throw fault("stack overflow");
    }
    chargeArguments(count);
    Frame frame = new Frame(closure, caller, isEntry);
    frame.setArguments(source, from, count);
    current.frame = frame;
    chargeStack(frame);
    return frame;
  }

  /** Charges for stack growth beyond the previous peak. */
  private void chargeStack(Frame frame) {
    if (frame.stackBytes > current.stackBytes) {
      long grown = frame.stackBytes - current.stackBytes;
      current.stackBytes = frame.stackBytes;
      meter.allocate(grown);
      meter.expect(grown / Sizes.ARRAY_SLOT * Sizes.NUMBER);
    }
  }

  void replaceBy(Frame frame, Closure callee, @Nullable Object[] source, int from, int count) {
    chargeArguments(count);
    frame.replaceBy(callee, source, from, count);
    chargeStack(frame);
  }

  @Nullable Frame pop(Frame frame) {
    current.frame = frame.caller;
    return frame.caller;
  }

  /** Charges for a long list of values, because each frame keeps its own copy. */
  void chargeArguments(int count) {
    if (count >= VALUES_PER_STEP) {
      meter.steps(count / VALUES_PER_STEP);
      meter.compute(count / 2);
      meter.allocate((long) Sizes.ARRAY_SLOT * count);
      meter.expect((long) Sizes.NUMBER * count);
    }
  }

  /** Gives a caller the values that its call returned. */
  void returnTo(Frame caller, @Nullable Object[] source, int from, int count) {
    long call = caller.closure.prototype.code()[caller.pc - 1];
    store(caller, Opcode.a(call), Opcode.c(call), source, from, count);
  }

  void storeResults(Frame frame, int to, int wanted, @Nullable Object result) {
    if (result instanceof Values values) {
      store(frame, to, wanted, values.list, 0, values.list.length);
    } else if (wanted == 1) {
      frame.registers[to] = result;
    } else {
      store(frame, to, wanted, new @Nullable Object[] {result}, 0, 1);
    }
  }

  void store(Frame frame, int to, int wanted, @Nullable Object[] source, int from, int count) {
    if (wanted == Opcode.OPEN) {
      frame.setOpen(to, source, from, count);
      chargeArguments(count);
      return;
    }
    int copied = Math.min(wanted, count);
    System.arraycopy(source, from, frame.registers, to, copied);
    Arrays.fill(frame.registers, to + copied, to + wanted, null);
  }

  // ---- Errors ----

  /** The state at the start of a protected call, restored after an error. */
  private record Mark(Coroutine coroutine, @Nullable Frame frame, int natives, int nativeDepth) {}

  /** Something that may raise an error. */
  @FunctionalInterface
  public interface ProtectedCall {
    @Nullable Object[] run();
  }

  /** Produces the second result of a failed call. It runs before the stack is unwound. */
  @FunctionalInterface
  public interface ErrorHandler {
    @Nullable Object handle(LuaError error);
  }

  /**
   * Runs a protected call. Returns true and the call's results, or false and the handler's result.
   */
  public Values protect(ProtectedCall call, ErrorHandler handler) {
    Frame frame = current.frame;
    Mark mark = new Mark(current, frame, frame == null ? 0 : frame.natives, nativeDepth);
    try {
      @Nullable Object[] results = call.run();
      @Nullable Object[] list = new @Nullable Object[results.length + 1];
      list[0] = true;
      System.arraycopy(results, 0, list, 1, results.length);
      return Values.of(list);
    } catch (LuaError error) {
      Object value = handle(error, handler);
      unwind(mark);
      return Values.of(false, value);
    }
  }

  /** Runs the handler with raised depth limits, so that it works even after a stack overflow. */
  private @Nullable Object handle(LuaError error, ErrorHandler handler) {
    maxCalls = MAX_CALLS + HANDLER_CALLS;
    maxNativeDepth = MAX_NATIVE_DEPTH + HANDLER_CALLS;
    try {
      return handler.handle(error);
    } catch (LuaError second) {
      return LuaString.of("error in error handling");
    } finally {
      maxCalls = MAX_CALLS;
      maxNativeDepth = MAX_NATIVE_DEPTH;
    }
  }

  private void unwind(Mark mark) {
    current = mark.coroutine;
    current.status = Coroutine.Status.RUNNING;
    current.frame = mark.frame;
    if (mark.frame != null) {
      mark.frame.natives = mark.natives;
    }
    nativeDepth = mark.nativeDepth;
  }

  /**
   * Creates an error in the running function. It includes the position if that is a script
   * function.
   */
  public LuaError fault(String message) {
    return error(message, 0);
  }

  /**
   * Creates an error that reports a caller's position. Level 1 is the running function's caller.
   */
  public LuaError error(String message, int level) {
    meter.steps(message.length() / CHARACTERS_PER_STEP);
    return error(LuaString.of(message), level);
  }

  /** Like {@link #error(String, int)}, but the message may contain any bytes. */
  public LuaError error(LuaString message, int level) {
    byte[] place = where(level).getBytes(StandardCharsets.UTF_8);
    if (place.length == 0) {
      return error(message);
    }
    meter.string(place.length + message.length());
    byte[] text = Arrays.copyOf(place, place.length + message.length());
    System.arraycopy(message.unsafeArray(), 0, text, place.length, message.length());
    return error(LuaString.wrap(text));
  }

  /** Creates an error that carries the given value unchanged. */
  public LuaError error(@Nullable Object value) {
    meter.onError();
    Frame frame = current.frame;
    return frame == null
        ? new LuaError(value)
        : new LuaError(value, frame.closure.prototype.chunk(), frame.line());
  }

  /**
   * Returns the {@code chunk:line: } prefix for a stack level. It is empty for native functions and
   * for levels lost to tail calls.
   */
  public String where(int level) {
    int rest = level;
    for (Frame frame = current.frame; frame != null; frame = frame.caller) {
      meter.compute(1);
      if (rest < frame.natives) {
        return "";
      }
      rest -= frame.natives;
      if (rest == 0) {
        return frame.closure.prototype.chunk() + ":" + frame.line() + ": ";
      }
      rest -= 1 + frame.tailCalls;
      if (rest < 0) {
        return "";
      }
    }
    return "";
  }

  @Nullable Frame frame() {
    return current.frame;
  }

  // ---- Coroutines ----

  public Coroutine currentCoroutine() {
    return current;
  }

  public boolean isMain(Coroutine coroutine) {
    return coroutine.resumer == null && coroutine == current;
  }

  public Coroutine newCoroutine(LuaFunction body) {
    meter.allocate(Sizes.COROUTINE);
    return new Coroutine((Closure) body);
  }

  public static boolean isNative(LuaFunction function) {
    return function instanceof NativeFunction;
  }

  /**
   * Runs a suspended coroutine until it yields or ends, and returns the values that it yielded or
   * returned.
   */
  public @Nullable Object[] resume(Coroutine coroutine, @Nullable Object[] arguments) {
    meter.compute(4 * STEPS_PER_CALLBACK);
    long outer = meter.enterScript();
    try {
      return switchTo(coroutine, arguments);
    } finally {
      meter.leave(outer);
    }
  }

  private @Nullable Object[] switchTo(Coroutine coroutine, @Nullable Object[] arguments) {
    int outerDepth = nativeDepth;
    enterNative();
    Coroutine resumer = current;
    resumer.status = Coroutine.Status.NORMAL;
    coroutine.status = Coroutine.Status.RUNNING;
    coroutine.resumer = resumer;
    coroutine.nativeDepth = nativeDepth;
    current = coroutine;
    Closure body = coroutine.body;
    Frame frame = coroutine.frame;
    if (body != null) {
      coroutine.body = null;
      frame = push(body, arguments, 0, arguments.length, true);
    } else if (frame != null) {
      returnTo(frame, arguments, 0, arguments.length);
    } else {
      throw new IllegalStateException("a dead coroutine cannot go on");
    }
    Object result;
    try {
      result = interpreter.execute(frame);
    } catch (LuaError error) {
      coroutine.status = Coroutine.Status.DEAD;
      nativeDepth = outerDepth;
      current = resumer;
      current.status = Coroutine.Status.RUNNING;
      throw error;
    }
    boolean isYield = result == Coroutine.YIELDED;
    coroutine.status = isYield ? Coroutine.Status.SUSPENDED : Coroutine.Status.DEAD;
    current = resumer;
    current.status = Coroutine.Status.RUNNING;
    nativeDepth--;
    return isYield ? coroutine.transfer : Values.list(result);
  }

  /** Prepares a yield. A native function returns the result to suspend its coroutine. */
  public Object suspend(@Nullable Object[] values) {
    if (current.nativeDepth != nativeDepth) {
      throw fault("attempt to yield across metamethod/C-call boundary");
    }
    current.transfer = values;
    return Coroutine.YIELDED;
  }

  // ---- Names of values ----

  /** What {@code tostring} shows as a value's address. */
  public String address(Numbered value) {
    Numbered own = value == Traversal.NEXT_ITEM ? nextItemStandIn : value;
    if (own.number() == 0) {
      own.setNumber(++lastNumber);
    }
    return "0x" + Long.toHexString(0x7f0000000000L + 32L * own.number());
  }
}
