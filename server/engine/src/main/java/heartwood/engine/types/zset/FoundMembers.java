package heartwood.engine.types.zset;

import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Collects members of sorted sets for a reply or for another key. Confined to one command. */
public final class FoundMembers {
  /** The order of a sorted set. */
  private static final Comparator<ScoredMember> ORDER =
      Comparator.comparingDouble(ScoredMember::score)
          .thenComparing(ScoredMember::member, Arrays::compareUnsigned);

  /** The memory that a member needs besides its bytes. */
  public static final int MEMBER_BYTES = 64;

  /** The least memory for the row of a stored member, with its score. */
  public static final long ROW_BYTES = EarlyRefusal.MEMBER_ROW_BYTES + Double.BYTES;

  private final List<ScoredMember> members = new ArrayList<>();
  private final FoundBytes bytes;

  public FoundMembers(Keyspace keyspace) {
    this.bytes = new FoundBytes(keyspace);
  }

  public void add(ScoredMember member) {
    members.add(member);
    count(member.member());
  }

  /** Counts a member that the caller keeps. */
  public void count(byte[] member) {
    bytes.add(member.length + MEMBER_BYTES);
  }

  public List<ScoredMember> members() {
    return Collections.unmodifiableList(members);
  }

  public void sort() {
    members.sort(ORDER);
  }

  /** Replies with the members, and with their scores on request: in pairs for RESP3. */
  public void reply(ReplySink reply, boolean withScores) {
    if (!withScores) {
      reply.array(members.size());
      members.forEach(each -> reply.bulk(each.member()));
    } else if (reply.version() == RespVersion.RESP3) {
      replyPairs(reply);
    } else {
      replyFlat(reply);
    }
  }

  /** Replies with one array of all members and scores, whatever the protocol. */
  void replyFlat(ReplySink reply) {
    reply.array(2 * members.size());
    members.forEach(each -> replyScored(each, reply));
  }

  /** Replies with an array of [member, score] pairs, in both protocol versions. */
  void replyPairs(ReplySink reply) {
    reply.array(members.size());
    for (ScoredMember each : members) {
      reply.array(2);
      replyScored(each, reply);
    }
  }

  private static void replyScored(ScoredMember member, ReplySink reply) {
    reply.bulk(member.member());
    reply.doubleValue(member.score());
  }
}
