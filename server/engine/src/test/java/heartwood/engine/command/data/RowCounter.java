package heartwood.engine.command.data;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Store;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.NullMarked;

/** Counts the rows that commands read and write in any store. Not thread-safe. */
@NullMarked
final class RowCounter {
  private boolean isCounting;
  private long rows;

  Store around(Store store) {
    return (Store) counted(Store.class, store);
  }

  /** Only transactions that this work begins are wrapped, so other work keeps its speed. */
  long rowsOf(Runnable work) {
    rows = 0;
    isCounting = true;
    work.run();
    isCounting = false;
    return rows;
  }

  private Object counted(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, args) -> {
          boolean takesKey = args != null && args[0] instanceof byte[];
          if (takesKey || method.getName().equals("next")) {
            rows++;
          } else if (args != null && method.getName().equals("advance")) {
            rows += (Integer) args[0];
          }
          Object result = method.invoke(target, args);
          boolean readsRows = result instanceof ReadTxn || result instanceof Cursor;
          return isCounting && readsRows ? counted(method.getReturnType(), result) : result;
        });
  }
}
