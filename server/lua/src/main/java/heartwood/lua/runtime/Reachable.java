package heartwood.lua.runtime;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the {@link Sizes} of all values that some roots can reach, like the mark phase of a
 * garbage collector. One instance makes one measurement. Confined to the thread of its run.
 *
 * <p>The bytes and the steps are sums over the object graph. So they do not depend on the order of
 * the walk, on addresses or on the JVM.
 */
public final class Reachable {
  /*
   * A value that belongs to one run is counted once because the walk writes its mark into it. The
   * walk must not write to what runs share, because another run would see the mark: compiled code,
   * native functions and shared strings are remembered in an identity set instead. Read-only tables
   * belong to the sandbox and cost nothing. Numbers and cells are counted at each reference.
   */

  private static final int STEPS_PER_OBJECT = 2;
  private static final int STEPS_PER_SHARED_OBJECT = 16;
  private static final int EMPTY_SLOTS_PER_STEP = 8;

  private final short mark;
  private final Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());

  /** Counted objects whose contents are still to be visited. Deep nesting needs no Java stack. */
  private final ArrayDeque<Object> pending = new ArrayDeque<>();

  private long bytes;
  private long steps;

  /**
   * @param mark positive, and different from the marks of the run's recent measurements
   */
  Reachable(short mark) {
    this.mark = mark;
  }

  /** The size of a compiled chunk, with its constants and inner functions. */
  public static long bytesOf(Prototype chunk) {
    Reachable reachable = new Reachable((short) 1);
    reachable.add(chunk);
    reachable.finish();
    return reachable.bytes;
  }

  long bytes() {
    return bytes;
  }

  /** The work that the measurement took. */
  long steps() {
    return steps;
  }

  void addAll(@Nullable Object[] slots) {
    if (slots.length == 0) {
      return;
    }
    bytes += Sizes.ARRAY + (long) Sizes.ARRAY_SLOT * slots.length;
    steps += slots.length / EMPTY_SLOTS_PER_STEP;
    for (Object value : slots) {
      if (value != null) {
        add(value);
      }
    }
  }

  void add(@Nullable Object value) {
    steps++;
    if (value instanceof Double) {
      bytes += Sizes.NUMBER;
    } else if (value instanceof LuaString string) {
      if (string.mark == LuaString.SHARED ? isNewShared(string) : isNew(string)) {
        bytes += Sizes.STRING + ((string.length() + 7L) & ~7L);
      }
    } else if (value instanceof Cell cell) {
      bytes += Sizes.CELL;
      add(cell.value);
    } else if (value instanceof NativeFunction || value instanceof Prototype) {
      if (isNewShared(value)) {
        pending.push(value);
      }
    } else if (value instanceof Numbered object
        && object.mark != mark
        && !(object instanceof LuaTable table && table.isReadOnly())) {
      object.mark = mark;
      steps += STEPS_PER_OBJECT;
      pending.push(object);
    }
  }

  private boolean isNew(LuaString string) {
    if (string.mark == mark) {
      return false;
    }
    string.mark = mark;
    steps += STEPS_PER_OBJECT;
    return true;
  }

  private boolean isNewShared(Object value) {
    if (!shared.add(value)) {
      return false;
    }
    bytes += Sizes.IDENTITY_ENTRY;
    steps += STEPS_PER_SHARED_OBJECT;
    return true;
  }

  /** Counts bytes that hold no references. */
  void addBytes(long more) {
    bytes += more;
  }

  /** Visits everything that the added values can reach. */
  void finish() {
    for (Object next = pending.poll(); next != null; next = pending.poll()) {
      if (next instanceof LuaTable table) {
        table.addContentsTo(this);
      } else if (next instanceof Closure closure) {
        bytes += Sizes.FUNCTION;
        add(closure.prototype);
        addAll(closure.upvalues);
      } else if (next instanceof NativeFunction function) {
        bytes += Sizes.NATIVE_FUNCTION;
        addAll(function.captured);
      } else if (next instanceof Coroutine coroutine) {
        visit(coroutine);
      } else {
        visit((Prototype) next);
      }
    }
  }

  private void visit(Coroutine coroutine) {
    bytes += Sizes.COROUTINE;
    add(coroutine.body);
    add(coroutine.resumer);
    addAll(coroutine.transfer);
    // Only the present stack is counted, so the run must pay again when the stack grows.
    coroutine.stackBytes = coroutine.frame == null ? 0 : coroutine.frame.stackBytes;
    for (Frame frame = coroutine.frame; frame != null; frame = frame.caller) {
      bytes += Sizes.FRAME;
      add(frame.closure);
      addAll(frame.varargs);
      addAll(frame.registers);
      for (Object register : frame.registers) {
        // Arithmetic is not charged, so every register counts as if it held a number.
        bytes += register instanceof Double ? 0 : Sizes.NUMBER;
      }
    }
  }

  private void visit(Prototype function) {
    bytes += Sizes.PROTOTYPE + (long) Sizes.INSTRUCTION * function.code().length;
    bytes += (long) Sizes.ARRAY_SLOT * function.captures().length;
    addAll(function.constants());
    addAll(function.functions());
    for (Prototype.Local local : function.locals()) {
      bytes += Sizes.LOCAL + local.name().length();
      steps++;
    }
  }
}
