package heartwood.server.command;

import heartwood.engine.command.PortKind;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.SentinelView;

/**
 * A master, a replica or another Sentinel, as this node's Sentinel port sees it. Replies and events
 * both come from this record, so a client that asks after an event finds that change. Immutable.
 *
 * @param kind Redis' word: {@code master}, {@code slave} or {@code sentinel}
 */
record SentinelInstance(String kind, String name, String host, int port, boolean isUp) {
  static SentinelInstance master(String name, ClusterMember member, SentinelView view) {
    return new SentinelInstance(
        "master", name, member.host(), member.port(PortKind.PROXY), serves(member, view));
  }

  static SentinelInstance replica(ClusterMember member, SentinelView view) {
    int replicaPort = view.replicaPort(member.number());
    int port = replicaPort == 0 ? member.port(PortKind.PROXY) : replicaPort;
    return new SentinelInstance(
        "slave", member.host() + ":" + port, member.host(), port, serves(member, view));
  }

  static SentinelInstance sentinel(ClusterMember member, SentinelView view) {
    return new SentinelInstance(
        "sentinel", member.id(), member.host(), view.port(member.number()), isReached(member));
  }

  private static boolean serves(ClusterMember member, SentinelView view) {
    return isReached(member) && !view.isSilent(member.number()) && !view.isCutOff();
  }

  static boolean isReached(ClusterMember member) {
    return member.isConnected() && member.health() != ClusterMember.Health.FAILED;
  }

  String flags() {
    return isUp ? kind : "s_down," + kind + ",disconnected";
  }

  /** The host and the port, as two words of an event. */
  String address() {
    return host + " " + port;
  }

  /** The words with which an event names it. */
  String details() {
    return kind + " " + name + " " + address();
  }
}
