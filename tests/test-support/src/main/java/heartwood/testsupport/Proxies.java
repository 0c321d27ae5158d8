package heartwood.testsupport;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;

/** Wraps a real object, so that a test can observe or change some of its calls. Stateless. */
public final class Proxies {
  private Proxies() {}

  /** If the handler forwards a call by reflection, the caller gets the target's own exception. */
  public static <T> T proxy(Class<T> type, InvocationHandler handler) {
    InvocationHandler unwrapping =
        (self, method, arguments) -> {
          try {
            return handler.invoke(self, method, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, unwrapping));
  }

  /** The target, with another result for the methods of one name. */
  public static <T> T answering(Class<T> type, T target, String name, Supplier<?> result) {
    return proxy(
        type,
        (self, method, arguments) ->
            method.getName().equals(name) ? result.get() : method.invoke(target, arguments));
  }

  /** The target, with an action before the methods of one name. */
  public static <T> T before(Class<T> type, T target, String name, Runnable action) {
    return proxy(
        type,
        (self, method, arguments) -> {
          if (method.getName().equals(name)) {
            action.run();
          }
          method.setAccessible(true); // The interface may be package-private.

          return method.invoke(target, arguments);
        });
  }
}
