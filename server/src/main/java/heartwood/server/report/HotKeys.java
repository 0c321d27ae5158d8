package heartwood.server.report;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.name.Slots;
import heartwood.server.report.NodeStatistics.Cpu;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One measurement of HOTKEYS: which keys take the most execution time, network bytes and calls. As
 * in Redis, the keys of a command share its cost equally. A call counts for each of its keys.
 * Thread-safe; commands take its lock while it is active.
 */
public final class HotKeys {
  /** Longer keys count under their first bytes, which bounds the memory. */
  private static final int MAX_KEY_BYTES = 512;

  /**
   * @param count how many keys are reported
   * @param maxMillis when the measurement stops by itself; 0: never
   * @param sampleRatio the keys of one command in so many are counted
   * @param slots the slots whose keys are counted; empty: all
   */
  public record Options(
      boolean byCpu,
      boolean byNet,
      boolean byCalls,
      int count,
      long maxMillis,
      int sampleRatio,
      BitSet slots) {}

  /** The cost of some commands. */
  public record Cost(long nanos, long bytes) {
    static final Cost NONE = new Cost(0, 0);

    Cost plus(long moreNanos, long moreBytes) {
      return new Cost(nanos + moreNanos, bytes + moreBytes);
    }
  }

  /**
   * @param selected the commands in the chosen slots
   * @param sampled those of {@code selected} whose keys were counted
   * @param cpu the CPU time of the process during the measurement
   * @param byNanos the keys by execution time
   * @param byCalls the keys by the calls that this node has run
   * @param byForwardedCalls the keys by the calls that it has passed on to the leader
   */
  public record Result(
      boolean isActive,
      Options options,
      long startMillis,
      long durationMillis,
      Cost all,
      Cost selected,
      Cost sampled,
      Cpu cpu,
      List<HeavyKeys.Sum> byNanos,
      List<HeavyKeys.Sum> byBytes,
      List<HeavyKeys.Sum> byCalls,
      List<HeavyKeys.Sum> byForwardedCalls) {}

  private final Options options;
  private final Clock clock;
  private final Supplier<Cpu> processCpu;
  private final long startMillis;
  private final Cpu startCpu;

  private final HeavyKeys byNanos = new HeavyKeys();
  private final HeavyKeys byBytes = new HeavyKeys();
  private final HeavyKeys byCalls = new HeavyKeys();
  private final HeavyKeys byForwardedCalls = new HeavyKeys();
  private Cost all = Cost.NONE;
  private Cost selected = Cost.NONE;
  private Cost sampled = Cost.NONE;

  /** The final result; null while the measurement is active. */
  private volatile @Nullable Result stopped;

  /** Starts a measurement. */
  public HotKeys(Options options, Clock clock, Supplier<Cpu> processCpu) {
    this.options = options;
    this.clock = clock;
    this.processCpu = processCpu;
    startMillis = clock.millis();
    startCpu = processCpu.get();
  }

  /** Whether commands are counted. Ends a measurement whose time is over. */
  public boolean isActive() {
    if (stopped == null && options.maxMillis > 0 && elapsedMillis() >= options.maxMillis) {
      stop();
    }
    return stopped == null;
  }

  private long elapsedMillis() {
    long millis = Math.max(0, clock.millis() - startMillis);
    return options.maxMillis > 0 ? Math.min(millis, options.maxMillis) : millis;
  }

  public synchronized void stop() {
    if (stopped == null) {
      stopped = measured(false);
    }
  }

  public synchronized Result result() {
    return isActive() ? measured(true) : requireNonNull(stopped);
  }

  private Result measured(boolean isActive) {
    Cpu now = processCpu.get();
    return new Result(
        isActive,
        options,
        startMillis,
        elapsedMillis(),
        all,
        selected,
        sampled,
        new Cpu(
            now.userSeconds() - startCpu.userSeconds(),
            now.systemSeconds() - startCpu.systemSeconds()),
        byNanos.top(options.count),
        byBytes.top(options.count),
        byCalls.top(options.count),
        byForwardedCalls.top(options.count));
  }

  /** Counts a command that has ended. */
  synchronized void ran(
      CommandSpec spec, Arguments args, long nanos, int replyBytes, boolean isForwarded) {
    if (spec.carried() != null) { // The commands inside it are counted, without their replies.
      all = all.plus(0, replyBytes);
      return;
    }
    long bytes = requestBytes(args) + replyBytes;
    all = all.plus(nanos, bytes);
    KeyPositions keys = new KeyPositions();
    int keyCount = spec.hasKeys() && spec.findKeys(args, keys) ? keys.count() : 0;
    if (!options.slots.isEmpty() && (keyCount == 0 || !isInSlots(args, keys.position(0)))) {
      return;
    }
    selected = selected.plus(nanos, bytes);
    if (ThreadLocalRandom.current().nextInt(options.sampleRatio) != 0) {
      return;
    }
    sampled = sampled.plus(nanos, bytes);
    for (int i = 0; i < keyCount; i++) {
      int from = args.offset(keys.position(i));
      int length = Math.min(args.length(keys.position(i)), MAX_KEY_BYTES);
      ByteBuffer key = ByteBuffer.wrap(Arrays.copyOfRange(args.array(), from, from + length));
      if (options.byCpu && nanos > 0) { // A forwarded command has no time.
        byNanos.add(key, nanos / keyCount);
      }
      if (options.byNet) {
        byBytes.add(key, bytes / keyCount);
      }
      if (options.byCalls) {
        (isForwarded ? byForwardedCalls : byCalls).add(key, 1);
      }
    }
  }

  private boolean isInSlots(Arguments args, int key) {
    return options.slots.get(Slots.slotOf(args.array(), args.offset(key), args.length(key)));
  }

  /** The length of a request in RESP. */
  private static long requestBytes(Arguments args) {
    long bytes = headerBytes(args.count());
    for (int i = 0; i < args.count(); i++) {
      bytes += headerBytes(args.length(i)) + args.length(i) + 2L;
    }
    return bytes;
  }

  private static int headerBytes(int number) {
    return Integer.toString(number).length() + 3;
  }
}
