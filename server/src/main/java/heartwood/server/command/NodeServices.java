package heartwood.server.command;

import heartwood.engine.command.acl.Logins;
import heartwood.server.config.LiveConfig;
import heartwood.server.report.ClusterView;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.SlowLog;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/**
 * The parts of the node that its commands need. All parts are thread-safe.
 *
 * @param password the password that all nodes share
 * @param clock the node's own clock, for TIME, idle times and uptime, but never for data
 */
public record NodeServices(
    NodeIdentity identity,
    ClusterView cluster,
    NodeStatistics statistics,
    ClientRegistry clients,
    LiveConfig config,
    SlowLog slowLog,
    NodeControls controls,
    Exports exports,
    SharedPassword password,
    Logins logins,
    Supplier<Warnings> warnings,
    Clock clock) {
  /**
   * The warnings for INFO.
   *
   * @param isComplete false if these are only the standing ones
   */
  public record Warnings(List<Warning> shown, boolean isComplete) {}

  /** Returns a copy with another port's client registry. */
  public NodeServices withClients(ClientRegistry others) {
    return new NodeServices(
        identity,
        cluster,
        statistics,
        others,
        config,
        slowLog,
        controls,
        exports,
        password,
        logins,
        warnings,
        clock);
  }
}
