package heartwood.server;

import heartwood.server.admin.fault.Faults;
import heartwood.server.admin.http.AdminServer;
import heartwood.server.admin.status.ClusterState;
import heartwood.server.admin.status.NodeCounters;
import heartwood.server.admin.status.NodeParts;
import heartwood.server.admin.status.OwnAddress;
import heartwood.server.admin.status.StatusCollector;
import heartwood.server.command.NodeControls;
import heartwood.server.command.NodeIdentity;
import heartwood.server.command.NodeServices;
import heartwood.server.command.SharedPassword;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.NodeNetwork;
import heartwood.server.net.ProxyCaller;
import heartwood.server.report.BuildInfo;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.OpenFlush;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * What a node reports about itself: INFO and its relatives, metrics, the dashboard. Thread-safe.
 */
final class Observability {
  final ClusterState clusterState;
  final Faults faults;
  final StatusCollector status;
  final AdminServer admin;

  private final NodeCore core;
  private final NodeCounters counters;

  Observability(NodeCore core) {
    this.core = core;
    ServerConfig config = core.config.current();
    NodeNetwork network = core.network;
    NodeParts parts = core.parts();
    String name = core.self.id().toString();
    OwnAddress address =
        new OwnAddress(config, core.self, network::redirectPort, network::proxyPort);
    clusterState =
        new ClusterState(
            parts, core.data.identity().clusterId(), address, NodeSettings.TICK_MILLIS);
    counters =
        new NodeCounters(
            parts,
            network,
            core.observer,
            core.data::stateBytes,
            core.engine.state().spaceLimiter()::dataBytes,
            core.disk.checkpoints::logLimitBytes,
            () -> core.disk.logFileBytes,
            core.disk.space::disk,
            core.disk.scrub::present,
            core.disk.repairs,
            core.disk.defrag::present,
            core.backups::status,
            this::openFlushes);
    faults = new Faults(config.get(Directives.DEV), name, network.faults(), core::askForVotes);
    status =
        new StatusCollector(
            parts,
            BuildInfo.CURRENT.version(),
            clusterState,
            counters,
            faults,
            core.observer,
            core.data.directory(),
            core.data.warnings(),
            network.clients()::count,
            this::adminPort);
    core.observer.incidents().attachTo(name, status::onEvent);
    core.observer.incidents().blockage().warnIn(core.data.warnings());
    core.observer.incidents().scripts().warnIn(core.data.warnings());
    if (core.data.wasInterrupted()) {
      core.observer.incidents().onStartAfterCrash();
    }
    ProxyCaller caller =
        new ProxyCaller(core.sockets, network.tls(), config, network::plainPort, core.replies);
    admin =
        new AdminServer(
            name,
            core.config,
            core.sockets,
            network.tls(),
            status,
            clusterState,
            counters,
            faults,
            caller,
            core.engine.logins());
  }

  private List<OpenFlush> openFlushes() {
    return status.openFlushes();
  }

  private int adminPort() {
    return admin.port();
  }

  /** What the commands about this node need. */
  NodeServices services(SharedPassword password, BiConsumer<String, Set<String>> shutdown) {
    long clusterId = core.data.identity().clusterId();
    NodeIdentity identity =
        new NodeIdentity(
            ClusterState.redisId(clusterId, core.self.id().toString()),
            clusterState.shardId(),
            UUID.randomUUID().toString().replace("-", "") + "00000000",
            BuildInfo.CURRENT.version(),
            core.clock.millis());
    return new NodeServices(
        identity,
        clusterState,
        counters,
        core.network.clients(),
        core.config,
        core.slowLog,
        new NodeControls(core.observer, core.engine.pause(), core.engine.drain()::begin, shutdown),
        core.dumps == null ? core.exports : core.dumps,
        password,
        core.engine.logins(),
        this::warnings,
        core.clock);
  }

  /**
   * The warnings for INFO. They include the status page's urgent warnings if there is no admin
   * port, or if it serves the dashboard, which may admit no user.
   */
  private NodeServices.Warnings warnings() {
    List<Warning> all =
        adminPort() == 0 || core.config.get(Directives.DASHBOARD) ? status.urgentWarnings() : null;
    Stream<Warning> shown =
        Stream.concat(core.data.warnings().stream(), Stream.ofNullable(all).flatMap(List::stream));
    return new NodeServices.Warnings(shown.distinct().toList(), all != null);
  }

  /** Called by one thread, once a second. */
  void sample() {
    counters.sample();
    core.engine.sample();
    core.observer.incidents().tick();
    if (core.dumps != null) {
      core.dumps.tick();
    }
  }
}
