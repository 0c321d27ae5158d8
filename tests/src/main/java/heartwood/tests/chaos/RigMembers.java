package heartwood.tests.chaos;

import static heartwood.testsupport.Await.BOUND;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.tools.client.Member;
import java.io.IOException;
import java.util.List;

/** Adds and removes members of a cluster, as an operator does. Confined to one thread. */
public final class RigMembers {

  private final LocalCluster cluster;

  public RigMembers(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /** Adds a node that is waiting to join. Returns when it is a voter. */
  public void join(int node) {
    Await.until(
        () -> "n" + node + " is taken in\n" + cluster.describe(),
        BOUND,
        () -> {
          String answer = change("RAFT", "ADD", cluster.address(node).toString());
          return answer.equals("OK") || answer.endsWith("is already a member");
        });
    Await.until(
        () -> "n" + node + " votes\n" + cluster.describe(),
        BOUND,
        () -> voters().contains("n" + node));
  }

  /** Removes a member and stops it. */
  public void leave(int node) {
    Await.until(
        () -> "n" + node + " is taken out\n" + cluster.describe(),
        BOUND,
        () -> {
          String answer = change("RAFT", "REMOVE", "" + node);
          return answer.equals("OK") || answer.endsWith("is not a member");
        });
    cluster.retire(node);
  }

  /** The leader's reply to a change: OK, or an error. */
  public String change(String... command) {
    try (RawConnection connection = cluster.connectRedirect(cluster.awaitLeader())) {
      Reply reply = connection.call(command);
      String error = RawConnection.errorOf(reply);
      return error == null ? "OK" : error;
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** The voters according to the leader; empty if the node is no longer the leader. */
  public List<String> voters() {
    try (RawConnection connection = cluster.connectRedirect(cluster.awaitLeader())) {
      return connection.call("RAFT", "MEMBERS") instanceof Reply.Array members
          ? Member.allOf(members).stream().filter(Member::isVoter).map(Member::node).toList()
          : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }
}
