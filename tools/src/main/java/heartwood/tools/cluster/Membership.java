package heartwood.tools.cluster;

import heartwood.resp.Reply;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.Member;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks the leader of a local cluster to change its members. Confined to one thread. */
final class Membership {
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);

  private final ClusterFiles files;
  private String lastError = "there is no leader";

  Membership(ClusterFiles files) {
    this.files = files;
  }

  String lastError() {
    return lastError;
  }

  /**
   * Asks the leader to change a member. Returns false if the caller should try again. A final
   * refusal counts as success if the node is already in the requested state. In that case an
   * earlier, interrupted attempt made the change, because a leader refuses in this way only when no
   * other change is in progress.
   *
   * @param isMember whether the node is a member after the change
   */
  boolean tryChange(int number, boolean isMember, String... command) {
    Reply reply = call(command);
    if (reply == null) {
      return false;
    }
    if (!(reply instanceof Reply.SimpleError error)) {
      return true;
    }
    lastError = error.message();
    if (ServerError.of(lastError).isTemporary()) {
      return false;
    }
    String refusal = lastError;
    List<Member> members = members();
    if (members.isEmpty()) {
      return false;
    }
    boolean isThere = members.stream().anyMatch(each -> each.node().equals("n" + number));
    if (isThere != isMember) {
      throw Failure.failed(refusal);
    }
    return true;
  }

  /**
   * Whether a node is a voter, and a majority knows it. Only then may another node die: otherwise
   * the others could still need the votes of the previous voters.
   */
  boolean isVoterForGood(int number) {
    List<Member> members = members();
    if (!isVoter(number, members)) {
      return false;
    }
    int others = members.size() / 2;
    Reply reached = call("WAIT", Integer.toString(others), "1000");
    return reached instanceof Reply.IntegerReply count && count.value() >= others;
  }

  private static boolean isVoter(int number, List<Member> members) {
    return members.stream().anyMatch(each -> each.node().equals("n" + number) && each.isVoter());
  }

  /** Empty if the leader does not answer. */
  List<Member> members() {
    return call("RAFT", "MEMBERS") instanceof Reply.Array reply ? Member.allOf(reply) : List.of();
  }

  private @Nullable Reply call(String... command) {
    MemberStatus leader = ClusterStatus.of(files).requireLogin().leader();
    if (leader == null) {
      lastError = "there is no leader";
      return null;
    }
    ClientOptions options =
        files.clients().get(0).at(leader.host(), leader.port()).withTimeout(CHANGE_TIMEOUT);
    try (RedisClient client = new RedisClient(options)) {
      return client.call(command);
    } catch (IOException e) {
      lastError = FileFault.describe(e);
      return null;
    }
  }
}
