package heartwood.server.report;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.once.UsedSlots;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Stores the latest slow commands, up to {@code slowlog-max-len} of them. Thread-safe. One lock is
 * enough, because only slow commands are stored.
 */
public final class SlowLog {
  private static final int MAX_ARGUMENTS = 32;
  private static final int MAX_ARGUMENT_BYTES = 128;

  /** A slow command. Long arguments are cut, surplus ones are dropped, and secrets are hidden. */
  public record Entry(
      long id,
      long unixSeconds,
      long micros,
      List<byte[]> arguments,
      String address,
      String name,
      String user,
      Set<Integer> slots) {}

  private final Clock clock;
  private final Deque<Entry> newestFirst = new ArrayDeque<>();
  private volatile long thresholdNanos;
  private volatile int maxEntries;
  private long nextId;

  public SlowLog(LiveConfig config, Clock clock) {
    this.clock = clock;
    config.onChange(this::configure);
    configure(config.current());
  }

  private void configure(ServerConfig config) {
    long micros = config.get(Directives.SLOWLOG_LOG_SLOWER_THAN);
    thresholdNanos = micros < 0 ? Long.MAX_VALUE : TimeUnit.MICROSECONDS.toNanos(micros);
    maxEntries = config.get(Directives.SLOWLOG_MAX_LEN);
  }

  Clock clock() {
    return clock;
  }

  /** Stores a command if it took at least {@code slowlog-log-slower-than}. */
  public void ran(CommandSpec command, Arguments args, Caller caller, long nanos) {
    if (nanos < thresholdNanos || command.has(CommandFlag.SKIP_SLOWLOG)) {
      return;
    }
    long seconds = TimeUnit.MILLISECONDS.toSeconds(clock.millis());
    List<byte[]> arguments = shortened(command, args);
    Set<Integer> slots = UsedSlots.of(command, args);
    synchronized (this) {
      newestFirst.addFirst(
          new Entry(
              nextId++,
              seconds,
              TimeUnit.NANOSECONDS.toMicros(nanos),
              arguments,
              caller.address(),
              shortenedName(caller),
              caller.user(),
              slots));
      while (newestFirst.size() > maxEntries) {
        newestFirst.removeLast();
      }
    }
  }

  /** The latest entries, with the newest first. */
  public synchronized List<Entry> latest(int maxCount) {
    List<Entry> entries = new ArrayList<>();
    Iterator<Entry> all = newestFirst.iterator();
    while (all.hasNext() && entries.size() < maxCount) {
      entries.add(all.next());
    }
    return entries;
  }

  public synchronized int count() {
    return newestFirst.size();
  }

  /** Removes the commands that may hold a value of a purged hash slot. */
  public void purge(Predicate<Integer> isPurged) {
    // The test may read the disk, so it runs outside the lock that event loops take.
    Set<Long> ids =
        latest(Integer.MAX_VALUE).stream()
            .filter(entry -> entry.slots().stream().anyMatch(isPurged))
            .map(Entry::id)
            .collect(Collectors.toSet());
    synchronized (this) {
      newestFirst.removeIf(entry -> ids.contains(entry.id()));
    }
  }

  public synchronized void clear() {
    newestFirst.clear();
  }

  /** Returns the arguments, truncated to the limits and with secrets redacted. */
  static List<byte[]> shortened(CommandSpec command, Arguments args) {
    List<byte[]> arguments = new ArrayList<>();
    int shown = Math.min(args.count(), MAX_ARGUMENTS);
    for (int i = 0; i < shown; i++) {
      if (i == MAX_ARGUMENTS - 1 && args.count() > MAX_ARGUMENTS) {
        arguments.add(RedisText.ascii("... (" + (args.count() - i) + " more arguments)"));
      } else if (i > 0 && Secrets.isSecret(command, args, i)) {
        arguments.add(RedisText.ascii("(redacted)"));
      } else if (args.length(i) > MAX_ARGUMENT_BYTES) {
        arguments.add(cut(args, i));
      } else {
        arguments.add(args.bytes(i));
      }
    }
    return arguments;
  }

  /** The client's name, truncated like an argument. Names are ASCII. */
  static String shortenedName(Caller caller) {
    String name = caller.name();
    return name.length() <= MAX_ARGUMENT_BYTES
        ? name
        : name.substring(0, MAX_ARGUMENT_BYTES) + restNote(name.length());
  }

  private static String restNote(int wholeBytes) {
    return "... (" + (wholeBytes - MAX_ARGUMENT_BYTES) + " more bytes)";
  }

  private static byte[] cut(Arguments args, int argument) {
    byte[] note = RedisText.ascii(restNote(args.length(argument)));
    byte[] text = new byte[MAX_ARGUMENT_BYTES + note.length];
    System.arraycopy(args.array(), args.offset(argument), text, 0, MAX_ARGUMENT_BYTES);
    System.arraycopy(note, 0, text, MAX_ARGUMENT_BYTES, note.length);
    return text;
  }
}
