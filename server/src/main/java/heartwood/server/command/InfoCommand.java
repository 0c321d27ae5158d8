package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.resp.ReplySink;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * INFO: describes the node in {@code name:value} lines, in sections. Monitoring tools rely on it.
 */
final class InfoCommand {
  /** The compatible Redis version. Some frameworks refuse lower ones. */
  static final String REDIS_VERSION = "7.4.0";

  private static final Set<String> EVERYTHING = Set.of("all", "everything");

  // The usual sizes of a reply.
  private static final int WHOLE_BYTES = 12 << 10;
  private static final int SECTION_BYTES = 1 << 10;

  private record NamedSection(
      String name, boolean isDefault, BiConsumer<Connection, InfoLines> section) {}

  private final List<NamedSection> sections;

  private InfoCommand(List<NamedSection> sections) {
    this.sections = sections;
  }

  /** INFO of the port that answers like Redis Sentinel. */
  static InfoCommand ofSentinel(NodeServices node, SentinelCommands sentinel) {
    NodeSections ofNode = new NodeSections(node);
    return new InfoCommand(
        List.of(
            new NamedSection("Server", true, ofNode::server),
            new NamedSection("Clients", true, ofNode::clients),
            new NamedSection("Sentinel", true, sentinel::info)));
  }

  InfoCommand(NodeServices node) {
    NodeSections ofNode = new NodeSections(node);
    ClusterSections ofCluster = new ClusterSections(node);
    StatisticsSections statistics =
        new StatisticsSections(
            node.statistics(),
            node.clients(),
            node.exports(),
            node.logins().users(),
            () -> node.cluster().raft().logBytes(),
            () -> node.clock().millis() / 1000 - node.cluster().leaderLink().seconds());
    ErrorSourcesSection errorSources =
        new ErrorSourcesSection(node.controls().observer().errorSources(), node.logins().users());
    sections =
        List.of(
            new NamedSection("Server", true, ofNode::server),
            new NamedSection("Clients", true, ofNode::clients),
            new NamedSection("Memory", true, statistics::memory),
            new NamedSection("Persistence", true, statistics::persistence),
            new NamedSection("Stats", true, statistics::stats),
            new NamedSection("Replication", true, ofCluster::replication),
            new NamedSection("CPU", true, statistics::cpu),
            new NamedSection("Modules", true, (connection, lines) -> BuiltInModule.info(lines)),
            new NamedSection("Commandstats", false, statistics::commands),
            new NamedSection("Errorstats", true, statistics::errors),
            new NamedSection("Latencystats", false, statistics::latencies),
            new NamedSection("Cluster", true, ofCluster::cluster),
            new NamedSection("Raft", true, ofCluster::raft),
            new NamedSection("History", true, statistics::history),
            new NamedSection("Cache", true, statistics::cache),
            new NamedSection("Errorsources", true, errorSources::write),
            new NamedSection("TLS", true, statistics::tls),
            new NamedSection("Keyspace", true, statistics::keyspace));
  }

  void register(CommandTable table) {
    table.connection("info", this::info);
  }

  /** INFO [section ...]: leaves out unknown sections. */
  private void info(Arguments args, Connection connection, ReplySink reply) {
    Set<String> wanted = new HashSet<>();
    for (int i = 1; i < args.count(); i++) {
      String name = args.text(i).toLowerCase(Locale.ROOT);
      if (name.equals("default") || EVERYTHING.contains(name) || isSection(name)) {
        wanted.add(name);
      }
    }
    boolean wantsAll = wanted.stream().anyMatch(EVERYTHING::contains);
    boolean wantsDefault = args.count() == 1 || wanted.contains("default");
    InfoLines lines = new InfoLines(wantsAll || wantsDefault ? WHOLE_BYTES : SECTION_BYTES);
    for (NamedSection section : sections) {
      boolean isNamed =
          !wanted.isEmpty() && wanted.contains(section.name().toLowerCase(Locale.ROOT));
      if (wantsAll || isNamed || (wantsDefault && section.isDefault())) {
        lines.beginSection(section.name());
        section.section().accept(connection, lines);
      }
    }
    reply.verbatim("txt", lines.toString());
  }

  private boolean isSection(String name) {
    for (NamedSection section : sections) {
      if (section.name().equalsIgnoreCase(name)) {
        return true;
      }
    }
    return false;
  }
}
