package heartwood.tests.rig;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A client that sets and gets one key, command after command. A thread of its own. */
public final class WaitProbe implements AutoCloseable {
  private static final long END_MILLIS = 120_000;

  private final RawConnection connection;
  private final Thread thread;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile boolean isStopped;
  private final AtomicLong count = new AtomicLong();

  private WaitProbe(RawConnection connection) {
    this.connection = connection;
    this.thread = new Thread(this::run, "wait-probe");
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((t, e) -> failure.compareAndSet(null, e));
  }

  /** Takes the connection over. */
  public static WaitProbe start(RawConnection connection) {
    WaitProbe probe = new WaitProbe(connection);
    probe.thread.start();
    return probe;
  }

  private void run() {
    try {
      for (int i = 0; !isStopped; i++) {
        String value = "" + i;
        assertThat(call("SET", "probe", value)).isEqualTo(new Reply.SimpleString("OK"));
        assertThat(call("GET", "probe")).isIn(Reply.BulkString.utf8(value), Reply.Null.BULK);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Reply call(String... words) throws IOException {
    Reply reply = connection.call(words);
    count.incrementAndGet();
    return reply;
  }

  public long count() {
    return count.get();
  }

  @Override
  public void close() {
    isStopped = true;
    try {
      thread.join(END_MILLIS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    connection.close();
    Throwable cause = failure.get();
    if (cause != null) {
      throw new AssertionError("the probe failed: " + cause.getMessage(), cause);
    }
  }
}
