package heartwood.storage.lmdb;

import java.lang.reflect.Field;

/**
 * Finds out whether {@code sun.misc.Unsafe} may access memory. LMDB's binding and jffi prefer it,
 * but a later JDK will deny it by default, and then remove it (JEP 471). Thread-safe.
 */
final class UnsafeAccess {
  static final boolean IS_ALLOWED = probe();

  private UnsafeAccess() {}

  /** Must precede the first native call, because jffi chooses its way to memory only once. */
  static void configureJffi() {
    if (!IS_ALLOWED) {
      System.setProperty("jffi.unsafe.disabled", "true");
    }
  }

  private static boolean probe() {
    try {
      Field instance = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      instance
          .getType()
          .getMethod("freeMemory", long.class)
          .invoke(instance.get(null), 0L); // Frees nothing.
      return true;
    } catch (ReflectiveOperationException | RuntimeException e) {
      return false;
    }
  }
}
