package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.PortKind;
import heartwood.resp.ReplySink;
import heartwood.server.report.ClusterMember;
import java.util.LinkedHashMap;
import java.util.Map;

/** A node as SENTINEL describes it: names and values, all as texts. Confined to one thread. */
final class SentinelNodeInfo {
  private final Map<String, String> facts = new LinkedHashMap<>();

  SentinelNodeInfo with(String name, Object value) {
    facts.put(name, String.valueOf(value));
    return this;
  }

  void writeTo(ReplySink reply) {
    reply.map(facts.size());
    facts.forEach((name, value) -> field(reply, name, value));
  }

  /** The port of a member for plain clients. */
  static int port(ClusterMember member) {
    return member.port(PortKind.PROXY);
  }

  /** The address of a member for plain clients. */
  static String address(ClusterMember member) {
    return member.host() + ":" + port(member);
  }
}
