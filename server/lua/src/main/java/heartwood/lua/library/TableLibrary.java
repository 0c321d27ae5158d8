package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaFunction;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Values;
import org.jspecify.annotations.Nullable;

/** The {@code table} library. */
final class TableLibrary {
  private TableLibrary() {}

  static LuaTable create() {
    return new Functions(new LuaTable())
        .add("concat", TableLibrary::concat)
        .add("foreach", TableLibrary::forEach)
        .add("foreachi", TableLibrary::forEachItem)
        .add("getn", call -> (double) call.table(1).length(call.meter()))
        .add("insert", TableLibrary::insert)
        .add("maxn", TableLibrary::maxNumber)
        .add("remove", TableLibrary::remove)
        .add("setn", TableLibrary::setLength)
        .add("sort", TableLibrary::sort)
        .table();
  }

  private static Object concat(Arguments call) {
    LuaTable table = call.table(1);
    LuaString separator = call.string(2, LuaString.EMPTY);
    long first = call.integer(3, 1);
    long last = call.isAbsent(4) ? table.length(call.meter()) : call.integer(4);
    ByteBuilder joined = new ByteBuilder(call.meter());
    for (long i = first; i <= last; i++) {
      Object value = table.get((double) i);
      call.meter().steps(1);
      LuaString text = Conversions.toLuaString(value, call.meter());
      if (text == null) {
        throw call.error(
            "invalid value ("
                + Conversions.typeName(value)
                + ") at index "
                + i
                + " in table for 'concat'");
      }
      joined.append(text);
      if (i < last) {
        joined.append(separator);
      }
      joined.releaseAllElse();
    }
    return joined.toLuaString();
  }

  private static @Nullable Object forEach(Arguments call) {
    LuaTable table = call.table(1);
    LuaFunction function = call.function(2);
    for (int slot = table.firstSlot(call.meter()); slot >= 0; slot = table.nextSlot(slot + 1)) {
      call.meter().steps(1);
      Object result = call.state().callForOne(function, table.keyAt(slot), table.valueAt(slot));
      if (result != null) {
        return result;
      }
    }
    return Values.NONE;
  }

  private static @Nullable Object forEachItem(Arguments call) {
    LuaTable table = call.table(1);
    LuaFunction function = call.function(2);
    int length = table.length(call.meter());
    for (int i = 1; i <= length; i++) {
      call.meter().steps(1);
      Object result = call.state().callForOne(function, (double) i, table.get(i));
      if (result != null) {
        return result;
      }
    }
    return Values.NONE;
  }

  private static Object insert(Arguments call) {
    LuaTable table = call.table(1);
    int end = table.length(call.meter()) + 1;
    if (call.count() == 2) {
      set(call, table, end, call.get(2));
      return Values.NONE;
    }
    if (call.count() != 3) {
      throw call.error("wrong number of arguments to 'insert'");
    }
    int position = (int) call.integer(2);
    end = Math.max(end, position);
    call.meter().steps((end - (long) position) / 8);
    boolean mayCopy = position >= 1 && mayCopy(call, table);
    chargeMoves(call, table, mayCopy ? 0 : end - (long) position);
    for (int i = end; i > position; i--) {
      if (mayCopy && i <= table.arraySize()) { // An earlier move may have resized the table.
        table.copyInArray(position, position + 1, i - position);
        break;
      }
      chargeMoves(call, table, mayCopy ? 1 : 0);
      set(call, table, i, table.get(i - 1));
    }
    set(call, table, position, call.get(3));
    return Values.NONE;
  }

  /** Whether the items of the array part move in one copy. Old logs charge memory for each move. */
  private static boolean mayCopy(Arguments call, LuaTable table) {
    return call.meter().hasLowerCharges() && !table.isReadOnly();
  }

  /** Charges for items that move one by one. */
  private static void chargeMoves(Arguments call, LuaTable table, long count) {
    call.meter().compute(count * table.stepsPerMove(), 2 * count * table.stepsPerMove());
  }

  private static void set(Arguments call, LuaTable table, int key, @Nullable Object value) {
    call.state().operations().rawSet(table, (double) key, value);
  }

  private static Object maxNumber(Arguments call) {
    LuaTable table = call.table(1);
    double max = 0;
    for (int slot = table.firstSlot(call.meter()); slot >= 0; slot = table.nextSlot(slot + 1)) {
      call.meter().steps(1);
      if (table.keyAt(slot) instanceof Double key && key > max) {
        max = key;
      }
    }
    return max;
  }

  private static @Nullable Object remove(Arguments call) {
    LuaTable table = call.table(1);
    int length = table.length(call.meter());
    int position = (int) call.integer(2, length);
    if (position < 1 || position > length) {
      return Values.NONE;
    }
    Object removed = table.get(position);
    call.meter().steps((length - position) / 8);
    int lastInArray = Math.min(length, table.arraySize());
    if (position < lastInArray && mayCopy(call, table)) {
      table.copyInArray(position + 1, position, lastInArray - position);
      position = lastInArray;
    }
    chargeMoves(call, table, length - position);
    for (int i = position; i < length; i++) {
      set(call, table, i, table.get(i + 1));
    }
    set(call, table, length, null);
    return removed;
  }

  private static Object setLength(Arguments call) {
    call.table(1);
    throw call.error("'setn' is obsolete");
  }

  private static Object sort(Arguments call) {
    LuaTable table = call.table(1);
    int length = table.length(call.meter());
    LuaFunction order = call.isAbsent(2) ? null : call.function(2);
    new Sorter(call, table, order).sort(length);
    return Values.NONE;
  }
}
