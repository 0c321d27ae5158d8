package heartwood.testsupport;

import static java.util.stream.Collectors.joining;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The reference-counted buffers that the threads of one {@link TestLog} have allocated and not
 * released, each with its test. Thread-safe.
 *
 * <p>Netty's own detector samples, and reports at some later collection. This one knows every
 * buffer, and judges when the class ends. A buffer has leaked if it is unreachable, or if the event
 * loop that allocated it has ended. A class that has released everything costs no collection.
 */
public final class OpenBuffers {
  /** A stack trace costs far more than an allocation, so only a test's first buffers get one. */
  private static final int TRACES_A_TEST = Integer.getInteger("test.leaks.traces", 500);

  /** How long another thread may take to release a buffer that it was handed. */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int REPORTED_LEAKS = 3;
  private static final int REPORTED_FRAMES = 12;

  private final Set<Buffer> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger allocatedCount = new AtomicInteger();
  private volatile String test = "";
  private volatile boolean hasEnded;

  OpenBuffers() {}

  /** Registers a new buffer. Returns what its release must run, or null outside of any test. */
  public static @Nullable Runnable track(Object buffer) {
    TestLog log = TestLog.ofThread();
    return log == null || log.buffers.hasEnded ? null : log.buffers.new Buffer(buffer);
  }

  /** For a test that plants a leak: reports the leaks of its class so far, and forgets them. */
  public static String takeLeaks() {
    return TestLog.current().buffers.report();
  }

  /** Sets the test to which new buffers belong. */
  void begin(String name) {
    test = name;
    allocatedCount.set(0);
  }

  /** Forgets the running test's buffers. A node that fails drops its work, as its process would. */
  void excuseTest() {
    open.removeIf(buffer -> buffer.owner.equals(test));
  }

  /** Ends the tracking. Returns a report of the leaks, or an empty text. */
  String end() {
    hasEnded = true;
    return report();
  }

  private String report() {
    if (open.isEmpty()) {
      return "";
    }
    System.gc();
    long began = System.nanoTime();
    while (open.stream().anyMatch(Buffer::isAbandoned)
        && System.nanoTime() - began < HAND_OVER_NANOS) {
      LockSupport.parkNanos(HAND_OVER_NANOS / 100);
    }
    List<Buffer> leaks = open.stream().filter(Buffer::isAbandoned).toList();
    leaks.forEach(open::remove);
    return leaks.isEmpty()
        ? ""
        : leaks.stream()
            .map(Buffer::describe)
            .distinct()
            .sorted()
            .limit(REPORTED_LEAKS)
            .collect(joining("\n", "Netty buffers never released: " + leaks.size() + "\n", ""));
  }

  private final class Buffer extends WeakReference<Object> implements Runnable {
    private final String owner = test;
    private final Thread thread = Thread.currentThread();
    private final @Nullable Throwable trace =
        allocatedCount.incrementAndGet() <= TRACES_A_TEST ? new Throwable() : null;

    Buffer(Object buffer) {
      super(buffer);
      open.add(this);
    }

    @Override
    public void run() {
      open.remove(this);
    }

    boolean isAbandoned() {
      return refersTo(null) || !thread.isAlive();
    }

    String describe() {
      String place = owner + " allocated one on the thread " + thread.getName();
      return trace == null
          ? place + ". -Dtest.leaks.traces=1000000 shows where"
          : Arrays.stream(trace.getStackTrace())
              .dropWhile(frame -> !frame.getMethodName().equals("toLeakAwareBuffer"))
              .skip(1)
              .limit(REPORTED_FRAMES)
              .map(frame -> "\n    at " + frame)
              .collect(joining("", place, ""));
    }
  }
}
