package heartwood.tests.chaos;

import heartwood.server.threads.Daemons;
import heartwood.server.threads.Stall;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A client that stays on one connection and is patient, so only the cluster can end its wait. It
 * uses a database of its own. Thread-safe.
 */
final class LatencyProbe implements AutoCloseable {
  record Call(long beginMillis, long endMillis, boolean isOk) {
    long millis() {
      return endMillis - beginMillis;
    }
  }

  private final RawConnection connection;
  private final LongSupplier clockMillis;
  private final List<Call> calls = new ArrayList<>();
  private long lastBeginMillis;

  /** Starts to send commands that give the place work: rows to checkpoint, or audit lines. */
  LatencyProbe(RawConnection connection, Stall place, LongSupplier clockMillis) {
    this.connection = connection;
    this.clockMillis = clockMillis;
    lastBeginMillis = clockMillis.getAsLong();
    Daemons.start("probe", () -> run(place));
  }

  private void run(Stall place) {
    String value = "x".repeat(place == Stall.STATE ? 32 << 10 : 10);
    try {
      call("SELECT", "9");
      for (long round = 0; ; round++) {
        call("SET", "probe" + round % 100, value + round);
        call("EXISTS", "probe0");
        if (place == Stall.OUTPUT) {
          call("FLUSHDB");
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
    } catch (IOException e) {
      // The probe was closed. If the node did that, the last command stays without a reply.
    }
  }

  private void call(String... words) throws IOException {
    long begin = clockMillis.getAsLong();
    boolean isOk = RawConnection.errorOf(connection.call(words)) == null;
    synchronized (this) {
      lastBeginMillis = clockMillis.getAsLong();
      calls.add(new Call(begin, lastBeginMillis, isOk));
    }
  }

  /** The commands so far. The pending one counts as if it had succeeded now. */
  synchronized List<Call> calls() {
    List<Call> all = new ArrayList<>(calls);
    all.add(new Call(lastBeginMillis, clockMillis.getAsLong(), true));
    return all;
  }

  @Override
  public void close() {
    connection.close();
  }
}
