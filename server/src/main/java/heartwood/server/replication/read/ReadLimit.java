package heartwood.server.replication.read;

import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.server.replication.Client;
import heartwood.server.report.LongScripts;
import org.jspecify.annotations.Nullable;

/**
 * Ends a long read whose client has disconnected, or that takes too long. Confined to the reading
 * thread, except {@link #end} and {@link #kill}.
 */
final class ReadLimit {
  static final String REPLACED =
      "CLUSTERDOWN The state of this node is being replaced, the command was not executed";

  /** A client that has only closed its sending side, as {@code nc -N} does, gets this much time. */
  private static final int LEAVING_MILLIS = 1000;

  private final Client client;
  private final long sinceNanos;
  private final long maxMillis;
  private @Nullable String error;
  private volatile boolean isEnded;
  private volatile boolean isKilled;

  private final boolean outlivesClient;
  private int runCount;

  ReadLimit(Client client, long maxMillis) {
    this(client, maxMillis, false);
  }

  /**
   * @param outlivesClient whether the read goes on after its client has left
   */
  ReadLimit(Client client, long maxMillis, boolean outlivesClient) {
    this.outlivesClient = outlivesClient;
    this.client = client;
    this.sinceNanos = client.nowNanos();
    this.maxMillis = maxMillis;
  }

  /** Ends the read at one of its next rows, because the store will be closed. Any thread. */
  void end() {
    isEnded = true;
  }

  /** Ends the read at its next check, for SCRIPT KILL. Any thread. */
  void kill() {
    isKilled = true;
  }

  /** Why {@link #check} has thrown, or null. */
  @Nullable String error() {
    return error;
  }

  /**
   * Checks the limits now.
   *
   * @throws CommandException when the read must end
   */
  void check() {
    long millis = (client.nowNanos() - sinceNanos) / 1_000_000;
    if (isEnded) {
      error = REPLACED;
    } else if (isKilled) {
      error = LongScripts.KILLED;
    } else if (millis >= maxMillis) {
      error = "ERR the read took longer than long-read-max-ms: " + maxMillis;
    } else if (!outlivesClient && isAbandoned()) {
      error = "ERR the client has disconnected";
    }
    if (error != null) {
      throw new CommandException(error);
    }
  }

  /** A watch for each row. Reading the clock every time would cost as much as the row itself. */
  Runnable sometimes() {
    return () -> {
      if (++runCount % ReadBudget.WATCH_RUNS_A_CHECK == 0) {
        check();
      }
    };
  }

  /** Any thread. */
  boolean isAbandoned() {
    return client.isGone()
        || (client.isLeaving() && (client.nowNanos() - sinceNanos) / 1_000_000 >= LEAVING_MILLIS);
  }
}
