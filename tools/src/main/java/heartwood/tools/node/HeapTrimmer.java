package heartwood.tools.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import heartwood.server.threads.Daemons;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Keeps G1's heap close to what a node uses, through flags that a running JVM lets it change. The
 * largest heap stays the same. Confined to one thread.
 *
 * <p>G1 resizes the heap after a concurrent marking, to a share of free space. No fixed share suits
 * both a heap of 20 MB and one of 200 MB, so this class derives it from a number of bytes.
 *
 * <p>An idle node allocates too little to cause a marking, so this class turns on periodic
 * collections for a while. {@code System.gc()} could pause a leader for an election timeout.
 */
final class HeapTrimmer {
  static final String MIN_FREE = "MinHeapFreeRatio";
  static final String MAX_FREE = "MaxHeapFreeRatio";
  static final String INTERVAL = "G1PeriodicGCInterval";

  /** Enough for a marking, the mixed collections after it, and a marking that shrinks the heap. */
  static final int TRIM_SECONDS = 12;

  private static final int TRIM_INTERVAL_MILLIS = 500;

  /** Space for the young generation, and for the log entries that die between two markings. */
  private static final long FREE_BYTES = 56 << 20;

  /** The launcher lets a marking begin just below this share. With less, G1 would always mark. */
  private static final int LEAST_FREE_PERCENT = 30;

  /** From this size a marking costs so much that it is worth memory to mark less often. */
  private static final long LARGE_HEAP_BYTES = 384 << 20;

  /**
   * With a larger copy of vectors, the heap counts as large. Otherwise the copy would keep the heap
   * at the occupancy at which G1 marks.
   */
  private static final long LARGE_COPY_BYTES = 16 << 20;

  /** Four fifths of it are the minimum, which leaves room before the next marking begins. */
  private static final int LARGE_HEAP_FREE_PERCENT = 45;

  /** A heap that has grown by less since the last trim is not worth the collections. */
  private static final long MIN_GROWTH_BYTES = 48 << 20;

  private final BiConsumer<String, Integer> setFlag;
  private long trimmedHeapBytes;
  private int trimSecondsLeft;
  private int freePercent;
  private long restSeconds;

  /** The last rest that was too short for its trim. The next trim waits for a longer one. */
  private long shortRestSeconds;

  /** The smallest heap during this trim. A few large reads may grow it again before the end. */
  private long smallestHeapBytes;

  HeapTrimmer(BiConsumer<String, Integer> setFlag) {
    this.setFlag = setFlag;
  }

  /**
   * Trims until the process ends, unless it has another collector or the user has set one of the
   * flags.
   */
  static void start(BooleanSupplier isIdle, LongSupplier vectorCopyBytes) {
    if (!mayTrim(name -> hotSpot().getVMOption(name))) {
      return;
    }
    HotSpotDiagnosticMXBean jvm = hotSpot();
    HeapTrimmer trimmer = new HeapTrimmer((name, value) -> jvm.setVMOption(name, value.toString()));
    Runtime heap = Runtime.getRuntime();
    Executors.newSingleThreadScheduledExecutor(Daemons.named("heap-trimmer"))
        .scheduleWithFixedDelay(
            () ->
                trimmer.tick(
                    isIdle.getAsBoolean(),
                    heap.totalMemory(),
                    heap.freeMemory(),
                    vectorCopyBytes.getAsLong()),
            1,
            1,
            TimeUnit.SECONDS);
  }

  private static HotSpotDiagnosticMXBean hotSpot() {
    return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  }

  static boolean mayTrim(Function<String, VMOption> flags) {
    try {
      return Boolean.parseBoolean(flags.apply("UseG1GC").getValue())
          && Stream.of(MIN_FREE, MAX_FREE, INTERVAL, "G1PeriodicGCInvokesConcurrent")
              .allMatch(name -> flags.apply(name).getOrigin() == VMOption.Origin.DEFAULT);
    } catch (RuntimeException | LinkageError e) {
      return false; // This JVM lacks one of the flags, or is not HotSpot.
    }
  }

  /** Called once a second. */
  void tick(boolean isIdle, long heapBytes, long freeBytes, long vectorCopyBytes) {
    trimmedHeapBytes = Math.min(trimmedHeapBytes, heapBytes);
    smallestHeapBytes = trimSecondsLeft == 0 ? heapBytes : Math.min(smallestHeapBytes, heapBytes);
    if (!isIdle) {
      // A long rest may end during a trim by chance, and must not delay the next one for long.
      if (trimSecondsLeft > 0) {
        shortRestSeconds = Math.min(restSeconds, shortRestSeconds + TRIM_SECONDS);
      }
      trimSecondsLeft = 0;
    } else if (trimSecondsLeft == 0) {
      boolean hasGrown = heapBytes - trimmedHeapBytes > MIN_GROWTH_BYTES;
      trimSecondsLeft = hasGrown && restSeconds >= shortRestSeconds ? TRIM_SECONDS : 0;
    } else if (--trimSecondsLeft == 0) {
      trimmedHeapBytes = smallestHeapBytes;
      shortRestSeconds = 0;
    }
    restSeconds = isIdle ? restSeconds + 1 : 0;
    setFlag.accept(INTERVAL, trimSecondsLeft > 0 ? TRIM_INTERVAL_MILLIS : 0);
    long usedBytes = Math.max(1, heapBytes - freeBytes);
    int wantedPercent = isIdle ? 0 : (int) (100 * FREE_BYTES / (usedBytes + FREE_BYTES));
    boolean isLargeAndBusy =
        !isIdle && (usedBytes > LARGE_HEAP_BYTES || vectorCopyBytes > LARGE_COPY_BYTES);
    setFreePercent(
        Math.max(isLargeAndBusy ? LARGE_HEAP_FREE_PERCENT : LEAST_FREE_PERCENT, wantedPercent));
  }

  private void setFreePercent(int most) {
    if (most == freePercent) {
      return;
    }
    freePercent = most;
    setFlag.accept(MIN_FREE, 0); // The JVM refuses a maximum below the minimum.
    setFlag.accept(MAX_FREE, most);
    setFlag.accept(MIN_FREE, most * 4 / 5);
  }
}
