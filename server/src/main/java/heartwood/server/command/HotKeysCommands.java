package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.name.Slots;
import heartwood.resp.ReplySink;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.HeavyKeys;
import heartwood.server.report.HotKeys;
import heartwood.server.report.HotKeys.Cost;
import heartwood.server.report.HotKeys.Options;
import heartwood.server.report.HotKeys.Result;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** HOTKEYS: starts, stops and shows this node's measurement of the most expensive keys. */
final class HotKeysCommands {
  private static final int DEFAULT_COUNT = 10;

  private final NodeServices node;
  private final CommandObserver observer;

  HotKeysCommands(NodeServices node) {
    this.node = node;
    this.observer = node.controls().observer();
  }

  void register(CommandTable table) {
    table.connection("hotkeys|start", this::start);
    table.connection("hotkeys|stop", this::stop);
    table.connection("hotkeys|reset", this::reset);
    table.connection("hotkeys|get", this::get);
  }

  private @Nullable HotKeys active() {
    HotKeys last = observer.hotKeys();
    return last != null && last.isActive() ? last : null;
  }

  /**
   * HOTKEYS START METRICS count [CPU] [NET] [CALLS] [COUNT k] [DURATION seconds] [SAMPLE ratio]
   * [SLOTS count slot ...].
   */
  private synchronized void start(Arguments args, Connection connection, ReplySink reply) {
    if (active() != null) {
      throw new CommandException("ERR hotkey tracking session already in progress");
    }
    observer.hotKeys(new HotKeys(options(args, connection), node.clock(), node.statistics()::cpu));
    reply.ok();
  }

  private static Options options(Arguments args, Connection connection) {
    Errors.require(args.count() >= 4 && args.is(2, "metrics"), "ERR METRICS parameter is required");
    int end =
        4 + (int) Numbers.requireBetween(args, 3, 1, 2, "ERR METRICS count must be > 0 and <= 2");
    if (end > args.count()) {
      throw new CommandException(
          "ERR METRICS count does not match number of metric types provided");
    }
    boolean byCpu = hasMetric(args, end, "CPU");
    boolean byNet = hasMetric(args, end, "NET");
    boolean byCalls = hasMetric(args, end, "CALLS"); // Redis has no such metric.
    if (!byCpu && !byNet && !byCalls) {
      throw new CommandException("ERR METRICS no valid metrics passed. Supported: CPU|NET");
    }
    int count = DEFAULT_COUNT;
    long seconds = 0;
    int ratio = 1;
    BitSet slots = new BitSet();
    for (OptionCursor words = new OptionCursor(args, end); words.hasNext(); ) {
      if (words.tryTake("count", 1)) {
        count = (int) words.takeLong(1, 64, "ERR COUNT must be between 1 and 64");
      } else if (words.tryTake("duration", 1)) {
        seconds = words.takeLong(1, 1_000_000, "ERR DURATION must be between 1 and 1000000");
      } else if (words.tryTake("sample", 1)) {
        ratio = (int) words.takeLong(1, Integer.MAX_VALUE, "ERR SAMPLE ratio must be positive");
      } else if (words.tryTake("slots", 1)) {
        if (connection.portKind().isProxied()) {
          throw new CommandException("ERR SLOTS parameter cannot be used in non-cluster mode");
        }
        takeSlots(words, slots);
      } else {
        throw Errors.syntax();
      }
    }
    return new Options(byCpu, byNet, byCalls, count, seconds * 1000, ratio, slots);
  }

  private static boolean hasMetric(Arguments args, int end, String name) {
    long count = IntStream.range(4, end).filter(i -> args.text(i).equalsIgnoreCase(name)).count();
    if (count > 1) {
      throw new CommandException("ERR METRICS " + name + " defined more than once!");
    }
    return count == 1;
  }

  private static void takeSlots(OptionCursor words, BitSet slots) {
    Errors.require(slots.isEmpty(), "ERR SLOTS parameter already specified");
    long count = words.takeLong(1, Slots.COUNT, "ERR SLOTS count must be between 1 and 16384");
    Errors.require(count <= words.remaining(), "ERR not enough slot numbers provided");
    for (int i = 0; i < count; i++) {
      int slot = (int) words.takeLong(0, Slots.COUNT - 1, "ERR Invalid or out of range slot");
      Errors.require(!slots.get(slot), "ERR duplicate slot number");
      slots.set(slot);
    }
  }

  /** HOTKEYS STOP: keeps the result. Replies with null if no measurement is active. */
  private synchronized void stop(Arguments args, Connection connection, ReplySink reply) {
    HotKeys active = active();
    if (active == null) {
      reply.nullBulk();
    } else {
      active.stop();
      reply.ok();
    }
  }

  /** HOTKEYS RESET: drops the result. */
  private synchronized void reset(Arguments args, Connection connection, ReplySink reply) {
    if (active() != null) {
      throw new CommandException("ERR hotkey tracking session in progress, stop tracking first");
    }
    observer.hotKeys(null);
    reply.ok();
  }

  /** HOTKEYS GET: replies with an array of one map, or with null if there is no measurement. */
  private void get(Arguments args, Connection connection, ReplySink reply) {
    HotKeys last = observer.hotKeys();
    if (last == null) {
      reply.nullBulk();
      return;
    }
    Result result = last.result();
    Options options = result.options();
    Map<String, Long> numbers = numbersOf(result);
    reply.array(1);
    reply.map(
        3
            + numbers.size()
            + (options.byCpu() ? 1 : 0)
            + (options.byNet() ? 1 : 0)
            + (options.byCalls() ? 2 : 0));
    field(reply, "tracking-active", result.isActive() ? 1 : 0);
    field(reply, "sample-ratio", options.sampleRatio());
    reply.bulk("selected-slots");
    writeRanges(options.slots(), reply);
    numbers.forEach(
        (name, number) -> {
          reply.bulk(name);
          reply.integer(number);
        });
    if (options.byCpu()) {
      writeKeys("by-cpu-time-us", result.byNanos(), 1000, reply);
    }
    if (options.byNet()) {
      writeKeys("by-net-bytes", result.byBytes(), 1, reply);
    }
    if (options.byCalls()) {
      writeKeys("by-calls", result.byCalls(), 1, reply);
      writeKeys("by-forwarded-calls", result.byForwardedCalls(), 1, reply);
    }
  }

  private static Map<String, Long> numbersOf(Result result) {
    Options options = result.options();
    boolean hasSlots = !options.slots().isEmpty();
    Map<String, Cost> costs = new LinkedHashMap<>();
    if (hasSlots && options.sampleRatio() > 1) {
      costs.put("sampled-commands-selected-slots", result.sampled());
    }
    if (hasSlots) {
      costs.put("all-commands-selected-slots", result.selected());
    }
    costs.put("all-commands-all-slots", result.all());
    Map<String, Long> numbers = new LinkedHashMap<>();
    costs.forEach((name, cost) -> numbers.put(name + "-us", cost.nanos() / 1000));
    costs.forEach((name, cost) -> numbers.put("net-bytes-" + name, cost.bytes()));
    numbers.put("collection-start-time-unix-ms", result.startMillis());
    numbers.put("collection-duration-ms", result.durationMillis());
    if (options.byCpu()) {
      numbers.put("total-cpu-time-user-ms", Math.round(result.cpu().userSeconds() * 1000));
      numbers.put("total-cpu-time-sys-ms", Math.round(result.cpu().systemSeconds() * 1000));
    }
    if (options.byNet()) {
      numbers.put("total-net-bytes", result.sampled().bytes());
    }
    return numbers;
  }

  /**
   * Writes the slots as ranges. Each is an array of its first and last slot, or of its only slot.
   */
  private static void writeRanges(BitSet slots, ReplySink reply) {
    List<List<Integer>> ranges = new ArrayList<>();
    for (int first = slots.nextSetBit(0); first >= 0; ) {
      int last = slots.nextClearBit(first) - 1;
      ranges.add(first == last ? List.of(first) : List.of(first, last));
      first = slots.nextSetBit(last + 1);
    }
    if (ranges.isEmpty()) {
      ranges.add(List.of(0, Slots.COUNT - 1));
    }
    reply.array(ranges.size());
    for (List<Integer> range : ranges) {
      reply.array(range.size());
      range.forEach(reply::integer);
    }
  }

  private static void writeKeys(String name, List<HeavyKeys.Sum> keys, long unit, ReplySink reply) {
    reply.bulk(name);
    reply.array(2 * keys.size());
    for (HeavyKeys.Sum each : keys) {
      reply.bulk(each.key().duplicate());
      reply.integer(each.weight() / unit);
    }
  }
}
