package heartwood.tools.client;

import heartwood.resp.Reply;
import java.util.List;

/**
 * A member of a cluster, as RAFT MEMBERS describes it. Immutable.
 *
 * @param node its name, such as n1
 * @param proxyPort 0 if it has none
 */
public record Member(String node, String vote, String host, int redirectPort, int proxyPort) {
  /** Reads the reply to RAFT MEMBERS, which must not be an error. */
  public static List<Member> allOf(Reply reply) {
    return Words.list(reply).stream().map(Member::of).toList();
  }

  private static Member of(Reply fields) {
    return new Member(
        Words.text(Words.field(fields, "node")),
        Words.text(Words.field(fields, "vote")),
        Words.text(Words.field(fields, "host")),
        (int) Words.number(Words.field(fields, "redirect-port")),
        (int) Words.number(Words.field(fields, "proxy-port")));
  }

  public boolean isVoter() {
    return vote.equals("voter");
  }

  /** The port that needs the fewest redirects. */
  int clientPort() {
    return proxyPort > 0 ? proxyPort : redirectPort;
  }
}
