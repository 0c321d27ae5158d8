package heartwood.lua.runtime;

import org.jspecify.annotations.Nullable;

/**
 * A stack of calls that can be suspended and resumed. It is data, not a thread: an abandoned one is
 * garbage like any other value.
 */
public final class Coroutine extends Numbered {
  /** What a coroutine is doing. */
  public enum Status {
    SUSPENDED,
    RUNNING,
    /** The coroutine has resumed another one and is waiting for it. */
    NORMAL,
    DEAD
  }

  /** What the interpreter's loop returns when a coroutine yields. */
  static final Object YIELDED = new Object();

  /** The function, until the first resume; the run's main coroutine has none. */
  @Nullable Closure body;

  /** The newest call. */
  @Nullable Frame frame;

  Status status = Status.SUSPENDED;

  /** The values that the coroutine yielded. */
  @Nullable Object[] transfer = new @Nullable Object[0];

  /** The coroutine that resumed this one. */
  @Nullable Coroutine resumer;

  /** The native call depth when the coroutine was resumed. It can yield only at that depth. */
  int nativeDepth = -1;

  /** The peak size of the stack, in bytes. */
  long stackBytes;

  Coroutine(@Nullable Closure body) {
    this.body = body;
  }

  public Status status() {
    return status;
  }
}
