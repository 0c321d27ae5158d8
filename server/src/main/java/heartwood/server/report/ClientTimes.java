package heartwood.server.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.Caller;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.stream.Collectors;

/**
 * The execution time of each client's commands, including those that a follower has forwarded. It
 * counts only for some seconds after each report, so that it costs nothing otherwise. Connections
 * with the same host, name and user are one client. Thread-safe.
 */
public final class ClientTimes {
  private static final long COUNTING_MILLIS = 5000;

  private final Clock clock;
  private final HeavyKeys sums = new HeavyKeys();
  private long reportMillis;
  private volatile boolean isCounting;

  ClientTimes(Clock clock) {
    this.clock = clock;
  }

  boolean isCounting() {
    return isCounting;
  }

  /** A command that outlasts the period still counts, because it matters most. */
  synchronized void ran(Caller caller, long nanos) {
    String name = caller.name();
    String client =
        "host="
            + caller.host()
            + " name="
            + name.substring(0, Math.min(name.length(), 128))
            + " user="
            + caller.user();
    sums.add(ByteBuffer.wrap(client.getBytes(ISO_8859_1)), nanos);
    isCounting = Math.abs(clock.millis() - reportMillis) < COUNTING_MILLIS;
  }

  /** A line for each client, with its sum over all periods. Begins another period. */
  public synchronized String report() {
    reportMillis = clock.millis();
    isCounting = true;
    return sums.top(Integer.MAX_VALUE).stream()
        .map(sum -> ISO_8859_1.decode(sum.key()) + " usec=" + sum.weight() / 1000 + "\n")
        .collect(Collectors.joining());
  }
}
