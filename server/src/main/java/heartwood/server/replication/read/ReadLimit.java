package heartwood.server.replication.read;

import heartwood.server.command.CommandException;
import heartwood.server.replication.Client;

/**
 * Ends a long read whose client has disconnected, or that takes too long. The read calls {@link
 * #run} for every row, and regularly during other work. Confined to the reading thread, except
 * {@link #end}.
 */
final class ReadLimit implements Runnable {
  static final String REPLACED =
      "CLUSTERDOWN The state of this node is being replaced, the command was not executed";

  /** Reading the clock for each row would cost as much as the row itself. */
  private static final int ROWS_PER_CHECK = 256;

  private final Client client;
  private final long sinceNanos;
  private final long maxMillis;
  private int rows;
  private volatile boolean isEnded;

  /**
   * @param sinceNanos when the request arrived, by {@link System#nanoTime}
   */
  ReadLimit(Client client, long sinceNanos, long maxMillis) {
    this.client = client;
    this.sinceNanos = sinceNanos;
    this.maxMillis = maxMillis;
  }

  /** Ends the read at one of its next rows, because the store will be closed. Any thread. */
  void end() {
    isEnded = true;
  }

  @Override
  public void run() {
    if (++rows % ROWS_PER_CHECK == 0) {
      check();
    }
  }

  /**
   * Checks the limits now.
   *
   * @throws CommandException when the read must end
   */
  void check() {
    if (isEnded) {
      throw new CommandException(REPLACED);
    }
    if ((System.nanoTime() - sinceNanos) / 1_000_000 >= maxMillis) {
      throw new CommandException("ERR the read took longer than long-read-max-ms: " + maxMillis);
    }
    if (client.isGone()) {
      throw new CommandException("ERR the client has disconnected");
    }
  }
}
