package heartwood.server.net;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.server.net.socket.Sockets;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.StandingWarnings;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.TimeUnit;

/**
 * Suggests {@code io-threads auto} when the one loop that reads all clients is the bottleneck.
 * Confined to that loop.
 */
public final class ClientLoopLoad {
  private static final String NOTICE = "ClientLoopBusy";
  private static final int BUSY_PERCENT = 85;

  /** An operator may look only after the peak. */
  private static final long NOTICE_NANOS = TimeUnit.HOURS.toNanos(1);

  private final StandingWarnings warnings;
  private long lastWorkNanos;
  private long lastNanos;
  private long lastBusyNanos;

  ClientLoopLoad(StandingWarnings warnings, long nowNanos) {
    this.warnings = warnings;
    lastNanos = nowNanos;
    lastBusyNanos = nowNanos;
  }

  /** Measures the loop until it stops, unless the operator has chosen, or auto would add none. */
  public static void maybeWatch(
      EventLoopGroup clients, ServerConfig config, StandingWarnings warnings) {
    if (config.get(Directives.IO_THREADS) == 0 && Sizing.of(config).hasProcessorsForLoops()) {
      ClientLoopLoad load = new ClientLoopLoad(warnings, System.nanoTime());
      Runnable sample = () -> load.sample(Sockets.workNanos(clients), System.nanoTime());
      clients.scheduleWithFixedDelay(sample, 1, 1, TimeUnit.MINUTES);
    }
  }

  /**
   * To be called once a minute.
   *
   * @param workNanos the loop's CPU time so far, without its polling
   */
  void sample(long workNanos, long nowNanos) {
    if (100 * (workNanos - lastWorkNanos) >= BUSY_PERCENT * (nowNanos - lastNanos)) {
      lastBusyNanos = nowNanos;
      warnings.put(
          NOTICE,
          Severity.NOTICE,
          "The one event loop for clients has limited this node's throughput in the last hour.",
          "Use pipelines, or restart the node with io-threads auto. As with Redis' io-threads, a"
              + " write that has timed out can then overtake a later write of another client.");
    } else if (nowNanos - lastBusyNanos >= NOTICE_NANOS) {
      warnings.remove(NOTICE);
    }
    lastWorkNanos = workNanos;
    lastNanos = nowNanos;
  }
}
