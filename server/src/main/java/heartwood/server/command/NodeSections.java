package heartwood.server.command;

import heartwood.engine.command.ClientPause;
import heartwood.engine.command.Connection;
import heartwood.engine.command.PortKind;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.server.report.ClientDetails;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeStatistics.Blocking;
import heartwood.server.report.NodeStatistics.Listeners;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** The sections of INFO about the process and its clients. */
final class NodeSections {
  private static final long SECONDS_PER_DAY = 86_400;
  private static final String EXECUTABLE = Path.of(property("java.home"), "bin", "java").toString();

  private final NodeServices node;

  NodeSections(NodeServices node) {
    this.node = node;
  }

  void server(Connection connection, InfoLines lines) {
    PortKind portKind = connection.portKind();
    NodeIdentity identity = node.identity();
    Instant now = node.clock().instant();
    long uptimeSeconds = (now.toEpochMilli() - identity.startedMillis()) / 1000;
    Path file = node.config().file();
    lines.put("redis_version", InfoCommand.REDIS_VERSION);
    lines.put("heartwood_version", identity.version());
    lines.put("redis_git_sha1", "00000000");
    lines.put("redis_git_dirty", 0);
    lines.put("redis_mode", portKind.mode());
    lines.put("os", property("os.name") + " " + property("os.version") + " " + property("os.arch"));
    lines.put("arch_bits", 64);
    lines.put("java_version", property("java.version"));
    lines.put("process_id", ProcessHandle.current().pid());
    lines.put("run_id", identity.runId());
    ClusterMember own = node.cluster().topology(connection).own();
    lines.put("tcp_port", port(connection, own));
    lines.put("admin_port", node.config().get(Directives.ADMIN_PORT));
    ServerConfig config = node.config().current();
    lines.put(
        "plain_port",
        ListenAddress.plainPort(config, own.peerPort() == 0, own.redirectPort(), own.proxyPort()));
    lines.put("sentinel_port", config.get(Directives.SENTINEL_PORT));
    lines.put("sentinel_master_name", config.get(Directives.SENTINEL_MASTER_NAME));
    lines.put("server_time_usec", now.getEpochSecond() * 1_000_000 + now.getNano() / 1000);
    lines.put("uptime_in_seconds", uptimeSeconds);
    lines.put("uptime_in_days", uptimeSeconds / SECONDS_PER_DAY);
    lines.put("executable", EXECUTABLE);
    lines.put("config_file", file == null ? "" : file);
    lines.put("io_threads_active", true);
    Sizing sizing = Sizing.of(node.config().current());
    lines.put("sizing_memory", sizing.memoryBytes());
    lines.put("sizing_memory_source", sizing.memorySource());
    lines.put("sizing_heap", sizing.heapBytes());
    lines.put("sizing_direct_memory", sizing.directBytes());
    lines.put("sizing_processors", sizing.processors());
    lines.put("sizing_io_threads", sizing.clientLoops());
    lines.put("sizing_busy_poll_us", sizing.pollMicros());
    // For a node without an admin port. Clients would parse a value with "=" as a list of fields.
    NodeServices.Warnings warnings = node.warnings().get();
    for (Warning each : warnings.shown()) {
      boolean showsClients =
          node.logins().users().rightsOf(connection.userNumber(), null).maySeeAddresses();
      String text = showsClients ? each.text() : ClientDetails.removeFrom(each.text());
      lines.put("warning_" + each.name(), (text + " " + each.remedy()).replace('=', ' '));
    }
    List<String> critical =
        warnings.shown().stream()
            .filter(each -> each.severity() == Warning.Severity.CRITICAL)
            .map(Warning::name)
            .toList();
    if (warnings.isComplete()) {
      lines.put("warnings_complete", true);
    }
    if (!critical.isEmpty()) {
      lines.put("critical_warnings", String.join(" ", critical));
    }
  }

  private int port(Connection connection, ClusterMember own) {
    String address = connection.localAddress();
    int local = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    if (connection.portKind() == PortKind.SENTINEL || connection.portKind() == PortKind.REPLICA) {
      return local;
    }
    // With cluster-enabled no, a node can have two proxy ports.
    boolean isSecond =
        connection.isUnixSocket()
            || (!node.config().get(Directives.CLUSTER_ENABLED)
                && local != node.config().get(Directives.PROXY_PORT));
    return isSecond ? own.redirectPort() : own.port(connection.portKind());
  }

  private static String property(String name) {
    return System.getProperty(name, "");
  }

  void clients(Connection connection, InfoLines lines) {
    Listeners listeners = node.statistics().listeners();
    lines.put("connected_clients", node.clients().count());
    lines.put("cluster_connections", node.cluster().topology().members().size() - 1);
    lines.put("maxclients", node.config().get(Directives.MAXCLIENTS));
    Blocking blocking = node.statistics().blocking();
    lines.put("blocked_clients", blocking.clients());
    lines.put("total_blocking_keys", blocking.keys());
    lines.put("total_blocking_keys_on_nokey", blocking.groupKeys());
    lines.put("tracking_clients", listeners.tracking());
    lines.put("pubsub_clients", listeners.subscribers());
    lines.put("watching_clients", listeners.watching());
    ClientRegistry.Totals totals = node.clients().totals();
    lines.put("total_watched_keys", totals.watchedKeys());
    lines.put("client_recent_max_input_buffer", totals.maxQueryBytes());
    lines.put("client_recent_max_output_buffer", totals.maxReplyBytes());
    ClientPause pause = node.controls().pause(); // The two fields are Valkey's.
    lines.put("paused_actions", pause.mode().name().toLowerCase(Locale.ROOT));
    lines.put("paused_timeout_milliseconds", pause.remainingMillis());
  }
}
