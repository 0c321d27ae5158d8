package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.server.threads.Daemons;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a {@link CheckedLoad}. It repeats a round of commands, and moves to another node when
 * its connection breaks. Only its rounds may use its connection.
 */
public final class LoopingClient {
  private static final Duration REPLY = Duration.ofMinutes(1);
  private static final Duration END = Duration.ofMinutes(2);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Sends commands and checks their replies. Any exception but an IOException fails the load. */
  public interface Round {
    void run(LoopingClient client) throws IOException;
  }

  /** Sends a request that is safe to repeat, and returns its last reply. */
  interface Attempt {
    Reply send(RawConnection connection) throws IOException;
  }

  private final CheckedLoad load;
  private final boolean isProxied;
  private final AtomicLong successes = new AtomicLong();
  private final Thread thread;
  private volatile @Nullable Throwable failure;
  private volatile boolean isStopped;
  private @Nullable RawConnection connection;
  private int port;

  LoopingClient(CheckedLoad load, int node, boolean isProxied, Round round) {
    this.load = load;
    this.isProxied = isProxied;
    port = portOf(node);
    thread = Daemons.of(load.name() + "-n" + node, () -> run(round));
    thread.start();
  }

  private void run(Round round) {
    try {
      while (goesOn()) {
        try {
          round.run(this);
        } catch (IOException e) {
          moveOn();
        }
      }
    } catch (RuntimeException | Error e) {
      failure = e;
    } finally {
      moveTo(port);
    }
  }

  /** Rests, and returns whether another round is wanted. */
  public boolean goesOn() {
    LockSupport.parkNanos(load.restNanos());
    return !isStopped;
  }

  public RawConnection connection() throws IOException {
    if (connection == null) {
      connection = RawConnection.open(port, REPLY);
    }
    return connection;
  }

  /** Reconnects if one of these replies is a redirect. */
  public void follow(List<Reply> replies) {
    for (Reply reply : replies) {
      String error = RawConnection.errorOf(reply);
      if (error != null && error.startsWith("MOVED ")) {
        moveTo(Integer.parseInt(error.substring(error.lastIndexOf(':') + 1)));
      }
    }
  }

  /** Tries one node after another until the reply is no error. Each error must match a pattern. */
  Reply untilAnswered(String allowedErrors, Attempt attempt) {
    for (; !thread.isInterrupted(); moveOn()) {
      try {
        Reply reply = attempt.send(connection());
        String error = RawConnection.errorOf(reply);
        if (error == null) {
          return reply;
        }
        CheckedLoad.require(error.matches(allowedErrors), "no fault explains: " + error);
      } catch (IOException e) {
        // The node is down.
      }
    }
    throw new AssertionError("interrupted");
  }

  /** Gives the next request a new connection, to any member. */
  void moveOn() {
    List<Integer> members = load.cluster.members();
    moveTo(portOf(members.get(ThreadLocalRandom.current().nextInt(members.size()))));
    LockSupport.parkNanos(RETRY_NANOS);
  }

  private void moveTo(int newPort) {
    port = newPort;
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  private int portOf(int node) {
    MemberAddress address = load.cluster.address(node);
    return isProxied ? address.proxyPort() : address.redirectPort();
  }

  /** Counts one step of progress. */
  public void succeed() {
    successes.incrementAndGet();
  }

  /** The steps so far. Throws if a round has failed. */
  public long successes() {
    Throwable cause = failure;
    if (cause != null) {
      throw new AssertionError(thread.getName() + ": " + cause, cause);
    }
    return successes.get();
  }

  boolean isStopped() {
    return isStopped;
  }

  /** Lets these clients finish their rounds. Throws if one has failed or hangs. */
  static void stopAll(List<LoopingClient> clients) {
    clients.forEach(client -> client.isStopped = true);
    try {
      for (LoopingClient client : clients) {
        Await.until(client.thread.getName() + " ends", END, () -> !client.thread.isAlive());
        client.successes();
      }
    } finally {
      clients.forEach(client -> client.thread.interrupt());
    }
  }
}
